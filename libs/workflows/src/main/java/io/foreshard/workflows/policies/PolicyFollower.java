package io.foreshard.workflows.policies;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.PolicyReceipts;
import io.foreshard.controlplane.controls.PolicyReceipts.Receipt;
import io.foreshard.controlplane.controls.PolicyReceipts.Signer;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.controls.PolicyRegister.Stored;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an executor or a sidecar on the newest policies that etcd or the topic has shown it, and records that in etcd. It gives etcd the versions that are
 * missing there, and an executor does the same for the topic. That needs no election, because a repeated or late version changes nothing.
 *
 * <p>{@link #followEtcd} and {@link #followTopic} each do one round. They run as two tasks, so that a silent server does not hold up the other one.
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
    private final PolicyReceipts receipts;
    private final SessionLease lease;
    private final PolicyTopic topic;
    private final Signer signer;
    private final Listener listener;
    private final LimitedLog losses = LimitedLog.oncePerOutage(LOG);

    private volatile PolicyVersions known = PolicyVersions.NONE;
    private volatile Stored stored = Stored.NOTHING;
    private volatile Contact withEtcd = Contact.UNTRIED;
    private volatile Contact withTopic = Contact.UNTRIED;
    private volatile @Nullable Set<OperatorPolicy> applied;
    private volatile @Nullable Receipt signed;
    private volatile boolean hasServersWord;
    private volatile boolean lacksPolicies;

    /** Whether the process has once known every policy that etcd names. A later name may precede its record in the topic. */
    private boolean hasMatchedEtcd;

    /** These count until the servers have shown them too. They are not passed on, because their store may not have been compared with etcd. */
    private @Nullable PolicyVersions fromSnapshots;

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

        /** Returns the names of the {@link PolicyFence fences} into which this process has written these policies. */
        default Set<String> fencesWith(Set<OperatorPolicy> policies) {
            return Set.of();
        }
    }

    /** The best result that a server has given since the start. */
    private enum Contact {
        UNTRIED,
        FAILED,
        READ
    }

    /** @param topic is closed with this */
    public PolicyFollower(EtcdClient etcd, SessionLease lease, PolicyTopic topic, Signer signer, Listener listener) {
        this.register = new PolicyRegister(etcd);
        this.receipts = new PolicyReceipts(etcd);
        this.lease = lease;
        this.topic = topic;
        this.signer = signer;
        this.listener = listener;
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
    public synchronized void assume(PolicyVersions snapshot) {
        if (fromSnapshots == null || !snapshot.newerThan(fromSnapshots).isEmpty()) {
            fromSnapshots = fromSnapshots == null ? snapshot : fromSnapshots.with(snapshot);
            apply();
            noteLacking();
        }
    }

    /** Returns whether the policies that were applied include all those of etcd or of the topic, so that they do not rest on a snapshot alone. */
    public boolean hasServersWord() {
        return hasServersWord;
    }

    /** Returns whether etcd names a policy that neither a server nor a snapshot has given since the start. */
    public boolean lacksPolicies() {
        return lacksPolicies;
    }

    /** Returns whether changes wait for this process, which they do from its first receipt on. */
    public boolean hasEverSigned() {
        return signed != null;
    }

    public boolean hasReadEtcd() {
        return withEtcd == Contact.READ;
    }

    Stored stored() {
        return stored;
    }

    /** Returns whether etcd has a receipt under the present lease. Without one, a change may have been confirmed while this process counted as gone. */
    public boolean hasSigned() {
        Receipt receipt = signed;
        return receipt != null && lease.id().equals(OptionalLong.of(receipt.lease()));
    }

    /** @throws ControlPlaneException if etcd fails; the known policies stay in force */
    public void followEtcd() {
        try {
            if (!hasSigned() || register.revision() != stored.revision()) {
                take(register.read());
                afterEtcdHasChanged.run();
            }
        } catch (ControlPlaneException e) {
            if (withEtcd == Contact.UNTRIED) {
                withEtcd = Contact.FAILED;
                learn(PolicyVersions.NONE);
            }
            throw e;
        }
        boolean complete = withTopic == Contact.READ;
        take(register.store(stored, known, complete));
        sign();
    }

    private synchronized void take(Stored read) {
        stored = read;
        withEtcd = Contact.READ;
        learn(read.versions());
    }

    private void sign() {
        Set<OperatorPolicy> policies = applied;
        OptionalLong leaseId = lease.id();
        if (policies == null || lacksPolicies || leaseId.isEmpty()) {
            return;
        }
        Receipt receipt = new Receipt(signer, leaseId.getAsLong(), stored.revision(), listener.fencesWith(policies));
        if (!receipt.equals(signed) && receipts.sign(receipt)) {
            signed = receipt;
        }
    }

    /** @throws KafkaException if the topic cannot be read; the known policies stay in force */
    public void followTopic() {
        try {
            if (!known.equals(comparedWithTopic) || ++skippedReads > MAX_SKIPPED_READS || topic.hasChanged()) {
                readTopic();
                afterTopicWasRead.run();
            } else {
                CurrentTask.reportIdle();
            }
        } catch (KafkaException e) {
            if (withTopic == Contact.UNTRIED) {
                withTopic = Contact.FAILED;
                learn(PolicyVersions.NONE);
            }
            throw e;
        }
        if (mirrorHasFailed) {
            CurrentTask.reportFailure();
        }
    }

    private void readTopic() {
        boolean isFirst = withTopic != Contact.READ;
        PolicyVersions before = known;
        PolicyTopic.Content content = topic.read();
        comparedWithTopic = before.importing(content.policies());
        skippedReads = 0;
        synchronized (this) {
            learn(comparedWithTopic);
            // Only now may the other round take the known versions for complete.
            withTopic = Contact.READ;
            learn(PolicyVersions.NONE);
        }
        content.unreadable().stream()
                .filter(line -> !unreadable.contains(line))
                .forEach(line -> LOG.warn("in the topic of policies, {}", line));
        unreadable = content.unreadable();
        if (signer.isExecutor()) {
            mirror(content.policies().lacking(comparedWithTopic));
            if (isFirst) {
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

    private synchronized void learn(PolicyVersions versions) {
        PolicyVersions before = known;
        known = before.with(versions);
        boolean outgrowsSnapshots = fromSnapshots != null
                && withEtcd == Contact.READ
                && fromSnapshots.newerThan(known).isEmpty();
        if (outgrowsSnapshots) {
            fromSnapshots = null;
        }
        if (applied == null ? knowsAll() : !known.equals(before)) {
            apply();
        }
        hasServersWord = hasServersWord
                || ((stored.complete() || withTopic == Contact.READ)
                        && known.unknownOf(stored.names()).isEmpty());
        noteLacking();
    }

    private void noteLacking() {
        hasMatchedEtcd = hasMatchedEtcd
                || (hasServersWord
                        && hasReadEtcd()
                        && known.unknownOf(stored.names()).isEmpty());
        List<String> lost = hasMatchedEtcd ? List.of() : newest().unknownOf(stored.names());
        lacksPolicies = !lost.isEmpty();
        if (lacksPolicies && withTopic == Contact.READ) {
            losses.warn(
                    "policies {} were set and are neither in etcd nor in the topic, so nothing is created or moved; run"
                            + " 'foreshard policy set' or 'policy remove' for each of them",
                    lost);
        }
    }

    private PolicyVersions newest() {
        return fromSnapshots == null ? known : known.with(fromSnapshots);
    }

    private void apply() {
        Set<OperatorPolicy> policies = PolicyJson.parseAll(newest()).values().stream()
                .map(PoliciesInForce::toPolicy)
                .collect(Collectors.toUnmodifiableSet());
        if (!policies.equals(applied)) {
            listener.apply(policies);
            applied = policies;
        }
    }

    /** Either server may have lost its data, so both are asked first. A sidecar starts with one answer; an executor needs both servers anyway. */
    private boolean knowsAll() {
        if (withEtcd == Contact.UNTRIED || withTopic == Contact.UNTRIED) {
            return false;
        }
        boolean answered = signer.isExecutor()
                ? withEtcd == Contact.READ && withTopic == Contact.READ
                : stored.complete() || withTopic == Contact.READ;
        return answered && known.unknownOf(stored.names()).isEmpty();
    }

    /** The process must have stopped taking requests, since later changes do not wait for it. */
    @Override
    public void close() {
        try (topic) {
            Receipt receipt = signed;
            if (receipt != null && lease.isHeld()) {
                receipts.forget(receipt);
            }
        } catch (ControlPlaneException e) {
            LOG.warn("'foreshard policy set' may report {} as missing: {}", signer.describe(), e.getMessage());
        }
    }
}
