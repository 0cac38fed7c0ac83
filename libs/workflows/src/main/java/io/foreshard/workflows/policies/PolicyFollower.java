package io.foreshard.workflows.policies;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.PolicyAcks;
import io.foreshard.controlplane.controls.PolicyAcks.Ack;
import io.foreshard.controlplane.controls.PolicyAcks.Participant;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicyKnowledge;
import io.foreshard.core.policy.PolicyKnowledge.SnapshotUse;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an executor or a sidecar on the newest policies that etcd or the topic has shown it, and records that in etcd. It gives etcd the versions that are
 * missing there, and an executor does the same for the topic. That needs no election, because a repeated or late version changes nothing.
 * {@link PolicyKnowledge} decides what follows from the answers.
 *
 * <p>{@link #followEtcd} and {@link #followTopic} each do one round. They run as two tasks, so that a silent server does not hold up the other one.
 *
 * <p>The task for the topic backs off while it finds nothing. A change in etcd wakes it, and so does {@code policies-watch}, which keeps a long poll open
 * at Kafka.
 */
public final class PolicyFollower implements AutoCloseable {

    /** Each round makes one small request while nothing changes. A change in the topic begins the next round immediately. */
    private static final Duration ETCD_EVERY = Duration.ofSeconds(1);

    /** A program that publishes a policy gets no confirmation, and relies on its taking effect within a second. */
    private static final Duration TOPIC_EVERY = Duration.ofMillis(250);

    /** A new record ends this pause, and so does a version that etcd has shown first. */
    private static final Duration MAX_TOPIC_PAUSE = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(PolicyFollower.class);

    /** A topic that was created anew can end at the same offset, so it is read after this many rounds in any case. */
    private static final int MAX_SKIPPED_READS = 15;

    private final PolicyRegister register;
    private final PolicyAcks acks;
    private final SessionLease lease;
    private final PolicyTopic topic;
    private final Participant participant;
    private final Listener listener;
    private final LimitedLog losses = LimitedLog.oncePerOutage(LOG);

    private volatile PolicyKnowledge knowledge;
    private volatile StoredPolicies stored = StoredPolicies.NOTHING;
    private volatile @Nullable Set<OperatorPolicy> applied;
    private volatile @Nullable Ack acknowledged;

    private PolicyVersions comparedWithTopic = PolicyVersions.NONE;
    private List<String> unreadable = List.of();
    private int skippedReads;
    private boolean mirrorHasFailed;
    private Runnable afterTopicWasRead = () -> {};
    private volatile Runnable afterEtcdHasChanged = () -> {};

    /** Applies the policies in a process. */
    @FunctionalInterface
    public interface Listener {

        /** Gets all policies after each change. The process obeys them when the call returns. */
        void apply(Set<OperatorPolicy> policies);

        /** Returns the names of the {@link TableGroupFence fences} into which this process has written these policies. */
        default Set<String> fencesWith(Set<OperatorPolicy> policies) {
            return Set.of();
        }
    }

    /** @param topic is closed with this */
    public PolicyFollower(
            EtcdClient etcd, SessionLease lease, PolicyTopic topic, Participant participant, Listener listener) {
        this.register = new PolicyRegister(etcd);
        this.acks = new PolicyAcks(etcd);
        this.lease = lease;
        this.topic = topic;
        this.participant = participant;
        this.listener = listener;
        this.knowledge = participant.isExecutor() ? PolicyKnowledge.ofExecutor() : PolicyKnowledge.ofSidecar();
    }

    public void start(Supervisor supervisor) {
        RunningTask confirming = supervisor.start(Task.every("policies-etcd", ETCD_EVERY, this::followEtcd)
                .failureMeans("changes of the policies are not confirmed at present"));
        afterTopicWasRead = confirming::wake;
        RunningTask reading = supervisor.start(Task.every("policies-topic", TOPIC_EVERY, this::followTopic)
                .idlingUpTo(MAX_TOPIC_PAUSE)
                .failureMeans("the topic of policies cannot be read or completed at present"));
        afterEtcdHasChanged = reading::expectWork;
        supervisor.startLoop("policies-watch", () -> topic.watch(reading::expectWork));
    }

    /** Obeys the policies of a store's snapshot, or newer ones, without waiting for a silent server. */
    public void assume(PolicyVersions snapshot) {
        learn(known -> known.afterSnapshotRead(snapshot));
    }

    /** Makes the trust in the policies depend on the read lease of a snapshot. */
    public void relyOnReadLease() {
        learn(PolicyKnowledge::relyingOnReadLease);
    }

    /** Returns what a starting sidecar needs of the snapshots. It waits for policies that are being applied, since the listener may have woken the caller. */
    public synchronized SnapshotUse neededSnapshotUse() {
        return knowledge.neededSnapshotUse();
    }

    /** Returns what the process knows. It obeys these policies or newer ones. Does not block. */
    public PolicyKnowledge knowledge() {
        return knowledge;
    }

    StoredPolicies stored() {
        return stored;
    }

    /** Returns whether etcd has an acknowledgement under the present lease. Without one, a change may have been confirmed while this process counted as gone. */
    public boolean hasAcknowledged() {
        Ack ack = acknowledged;
        return ack != null && lease.id().equals(OptionalLong.of(ack.lease()));
    }

    /** @throws ControlPlaneException if etcd fails; the known policies stay in force */
    public void followEtcd() {
        try {
            if (!hasAcknowledged() || stored.lacksStep() || register.revision() != stored.revision()) {
                take(register.read());
                afterEtcdHasChanged.run();
            }
        } catch (ControlPlaneException e) {
            learn(PolicyKnowledge::afterEtcdFailure);
            throw e;
        }
        PolicyKnowledge known = knowledge;
        take(register.store(stored, known.fromServers(), known.hasReadTopic()));
        acknowledge();
    }

    private void take(StoredPolicies read) {
        learn(known -> known.afterEtcdRead(read));
        stored = read;
    }

    private void acknowledge() {
        OptionalLong revision = knowledge.revisionToSign();
        OptionalLong leaseId = lease.id();
        if (revision.isEmpty() || leaseId.isEmpty()) {
            return;
        }
        Set<String> fences = listener.fencesWith(Objects.requireNonNull(applied));
        Ack ack = new Ack(participant, leaseId.getAsLong(), revision.getAsLong(), fences);
        if (!ack.equals(acknowledged) && acks.acknowledge(ack)) {
            acknowledged = ack;
            learn(PolicyKnowledge::afterSigning);
        }
    }

    /** @throws KafkaException if the topic cannot be read; the known policies stay in force */
    public void followTopic() {
        try {
            if (!knowledge.fromServers().equals(comparedWithTopic)
                    || ++skippedReads > MAX_SKIPPED_READS
                    || topic.hasChanged()) {
                readTopic();
                afterTopicWasRead.run();
            } else {
                CurrentTask.reportIdle();
            }
        } catch (KafkaException e) {
            learn(PolicyKnowledge::afterTopicFailure);
            throw e;
        }
        if (mirrorHasFailed) {
            CurrentTask.reportFailure();
        }
    }

    private void readTopic() {
        PolicyKnowledge before = knowledge;
        PolicyTopic.Content content = topic.read();
        PolicyVersions imported = before.fromServers().importing(content.policies());
        learn(known -> known.afterTopicRead(imported));
        comparedWithTopic = imported;
        skippedReads = 0;
        content.unreadable().stream()
                .filter(line -> !unreadable.contains(line))
                .forEach(line -> LOG.warn("in the topic of policies, {}", line));
        unreadable = content.unreadable();
        if (participant.isExecutor()) {
            mirror(content.policies().lacking(comparedWithTopic));
            if (!before.hasReadTopic()) {
                topic.reportUnlessCompacted();
            }
        }
    }

    /** An executor without the right to write has to keep reading, so a failure waits for the next whole read. */
    private void mirror(List<PolicyVersion> lacking) {
        mirrorHasFailed = false;
        if (lacking.isEmpty()) {
            return;
        }
        try {
            topic.publish(lacking);
            LOG.warn("the topic lacked {} policies, which were published again", lacking.size());
        } catch (KafkaException e) {
            mirrorHasFailed = true;
            LOG.warn("the topic lacks {} policies; run 'foreshard init': {}", lacking.size(), e.getMessage());
        }
    }

    /** Takes one event. The process obeys the policies of the next state before another thread can see that state. */
    private synchronized void learn(UnaryOperator<PolicyKnowledge> event) {
        PolicyKnowledge next = event.apply(knowledge);
        if (next.equals(knowledge)) {
            return;
        }
        if (!next.policies().equals(knowledge.policies())) {
            apply(next.policies().orElseThrow());
        }
        knowledge = next;
        if (next.lacksPolicies()) {
            losses.warn("etcd lacks a step of this release, so nothing is created or moved; run foreshard init");
        }
    }

    private void apply(PolicyVersions versions) {
        Set<OperatorPolicy> policies = PolicyJson.parseAll(versions).values().stream()
                .map(PoliciesInForce::toPolicy)
                .collect(Collectors.toUnmodifiableSet());
        if (!policies.equals(applied)) {
            listener.apply(policies);
            applied = policies;
        }
    }

    /** The process must have stopped taking requests, since later changes do not wait for it. */
    @Override
    public void close() {
        try (topic) {
            Ack ack = acknowledged;
            if (ack != null && lease.isHeld()) {
                acks.forget(ack);
            }
        } catch (ControlPlaneException e) {
            LOG.warn("'foreshard policy set' may report {} as missing: {}", participant.describe(), e.getMessage());
        }
    }
}
