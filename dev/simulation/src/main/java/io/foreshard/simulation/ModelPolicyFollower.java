package io.foreshard.simulation;

import static io.foreshard.simulation.ModelPolicyServers.READ_LEASE_STEPS;
import static io.foreshard.simulation.ModelSnapshotStore.PARTITION;

import io.foreshard.core.policy.PolicyKnowledge;
import io.foreshard.core.policy.PolicyKnowledge.SnapshotUse;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.PublishedPolicies;
import io.foreshard.core.policy.ReadLeaseProtocol;
import io.foreshard.core.policy.SnapshotEffect;
import io.foreshard.core.policy.SnapshotSignal;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.core.recovery.PolicySnapshotHead;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * One life of a sidecar or an executor. Its tasks report the answers of etcd, the topic and the store to the shipped {@link PolicyKnowledge}, and perform the
 * shipped {@link ReadLeaseProtocol}. Each link to a server fails and returns by itself. Mutable; belongs to one thread.
 */
final class ModelPolicyFollower {

    private final ModelPolicyServers servers;
    private final ModelSnapshotStore store;
    private final World world;
    private final Dice dice;
    private final boolean isExecutor;
    private final List<Stepper> tasks;
    private PolicyKnowledge knowledge;
    private boolean reachesEtcd;
    private boolean reachesTopic;
    private long readLeaseValidUntil;

    // The invariants go by the following record of what has happened, so that they do not depend on the knowledge that
    // they check.
    private boolean hasHeardTopic;
    private boolean hasHeardEtcd;
    private Optional<PolicySnapshotHead> obeyedSnapshot = Optional.empty();
    private long readLeaseRoundCoversUntil;

    ModelPolicyFollower(ModelPolicyServers servers, ModelSnapshotStore store) {
        this.servers = servers;
        this.store = store;
        this.world = servers.world;
        this.dice = servers.dice;
        this.isExecutor = dice.chance(0.1);
        this.knowledge = isExecutor ? PolicyKnowledge.ofExecutor() : PolicyKnowledge.ofSidecar();
        this.reachesEtcd = dice.chance(0.3);
        this.reachesTopic = dice.chance(0.3);
        this.tasks = isExecutor
                ? List.of(new EtcdTask(), new TopicTask())
                : List.of(new EtcdTask(), new TopicTask(), new SnapshotTask());
        servers.log(() -> (isExecutor ? "an executor" : "a sidecar") + " starts");
    }

    void step() {
        reachesEtcd ^= dice.chance(reachesEtcd ? 0.03 : 0.003);
        reachesTopic ^= dice.chance(reachesTopic ? 0.01 : 0.002);
        // The store is near, so it answers more often than the other servers.
        (dice.chance(0.5) ? tasks.getLast() : dice.pick(tasks)).step();
    }

    /** Returns the policies by which the process places data at present. */
    Optional<PolicyVersions> trustedPolicies() {
        return knowledge.isTrusted(this::hasValidReadLease) ? knowledge.policies() : Optional.empty();
    }

    /**
     * Returns whether a change has to wait for this process. One that has heard a server and has no acknowledgement is exempt, but only while its task for the read lease fails
     * or stalls.
     */
    boolean mustObeyChanges() {
        boolean hasHeardServer = hasHeardTopic || hasHeardEtcd;
        return servers.processAck.isPresent() || !hasHeardServer || servers.now < readLeaseRoundCoversUntil;
    }

    /** Returns the snapshot on which the process relies under a read lease. */
    Optional<PolicySnapshotHead> leasedSnapshot() {
        return obeyedSnapshot.filter(head -> hasValidReadLease());
    }

    private boolean hasValidReadLease() {
        return servers.now < readLeaseValidUntil;
    }

    private final class EtcdTask extends Stepper {

        EtcdTask() {
            super(ModelPolicyFollower.this.servers);
        }

        @Override
        void begin() {
            call(() -> {
                take(servers.stored);
                then(this::passOn);
            });
        }

        private void passOn() {
            call(() -> {
                take(servers.store(knowledge.fromServers(), knowledge.hasReadTopic()));
                knowledge.revisionToSign().ifPresent(revision -> then(() -> call(() -> acknowledge(revision))));
            });
        }

        private void acknowledge(long revision) {
            if (revision == servers.stored.revision() && !servers.processAck.equals(OptionalLong.of(revision))) {
                servers.log(() -> "the process confirms revision " + revision);

                servers.processAck = OptionalLong.of(revision);
                knowledge = knowledge.afterSigning();
            }
        }

        private void call(Runnable request) {
            if (reachesEtcd) {
                request.run();
            } else {
                knowledge = knowledge.afterEtcdFailure();
            }
        }

        private void take(StoredPolicies read) {
            if (!hasHeardEtcd) {
                servers.log(() -> "the process reaches etcd");
            }
            hasHeardEtcd = true;
            knowledge = knowledge.afterEtcdRead(read);
            if (world.has(Bug.LOAN_ENDS_BEFORE_RECEIPT)) {
                knowledge = knowledge.afterSigning();
            }
        }
    }

    private final class TopicTask extends Stepper {

        TopicTask() {
            super(ModelPolicyFollower.this.servers);
        }

        @Override
        void begin() {
            if (!reachesTopic) {
                knowledge = knowledge.afterTopicFailure();
                return;
            }
            PublishedPolicies content = servers.readTopic();
            PolicyVersions imported = knowledge.fromServers().importing(content);
            then(() -> {
                if (!hasHeardTopic) {
                    servers.log(() -> "the process reaches the topic");
                }
                hasHeardTopic = true;
                knowledge = knowledge.afterTopicRead(imported);
                if (isExecutor) {
                    servers.publish(content.lacking(imported));
                }
            });
        }
    }

    private final class SnapshotTask extends Stepper {

        private Optional<SnapshotUse> use = Optional.empty();
        private Optional<PolicySnapshotHead> head = Optional.empty();
        private PolicyVersions body = PolicyVersions.NONE;
        private long requestedAt;

        SnapshotTask() {
            super(ModelPolicyFollower.this.servers);
            sleep(dice.between(0, READ_LEASE_STEPS / 3));
        }

        @Override
        void begin() {
            if (use.isEmpty()) {
                use = Optional.of(knowledge.neededSnapshotUse());
                if (use.get() == SnapshotUse.STAND_IN) {
                    proceed(ReadLeaseProtocol.read(PARTITION), this::obey);
                }
            } else if (use.get() == SnapshotUse.READ_LEASE) {
                renewIfNeeded(servers.now + READ_LEASE_STEPS);
            }
        }

        private void renewIfNeeded(long roundCoversUntil) {
            if (!knowledge.needsReadLease()) {
                readLeaseRoundCoversUntil = roundCoversUntil;
                return;
            }
            proceed(ReadLeaseProtocol.lease(PARTITION), borrowed -> {
                knowledge = knowledge.relyingOnReadLease();
                obey(borrowed);
                readLeaseValidUntil = world.has(Bug.LOAN_NEVER_ENDS) ? Long.MAX_VALUE : requestedAt + READ_LEASE_STEPS;
                readLeaseRoundCoversUntil = roundCoversUntil;
            });
        }

        private void obey(PolicySnapshotHead snapshot) {
            servers.log(() -> "the sidecar goes by " + snapshot + " as " + use.orElseThrow());
            knowledge = knowledge.afterSnapshotRead(body);
            obeyedSnapshot = Optional.of(snapshot);
        }

        private void proceed(ReadLeaseProtocol.Reading reading, Consumer<PolicySnapshotHead> onSuccess) {
            perform(reading.effect().orElseThrow())
                    .map(signal -> ReadLeaseProtocol.step(reading, signal))
                    .filter(next -> next.objection().isEmpty())
                    .ifPresent(next -> then(
                            next.effect().isPresent()
                                    ? () -> proceed(next, onSuccess)
                                    : () -> onSuccess.accept(head.orElseThrow())));
        }

        /** Returns empty if the call fails. */
        private Optional<SnapshotSignal> perform(SnapshotEffect effect) {
            if (effect instanceof SnapshotEffect.ReadHead) {
                return Optional.of(new SnapshotSignal.HeadRead(shownHead()));
            }
            if (effect instanceof SnapshotEffect.ReadBody read) {
                head = shownHead();
                body = store.body();
                return Optional.of(SnapshotSignal.doneIf(head.equals(Optional.of(read.head()))));
            }
            if (effect instanceof SnapshotEffect.ExtendLease) {
                requestedAt = servers.now;
            }
            return store.perform(effect);
        }

        private Optional<PolicySnapshotHead> shownHead() {
            return world.has(Bug.RESTORED_SNAPSHOT_USED)
                    ? store.head()
                            .map(held -> new PolicySnapshotHead(
                                    held.serial(), store.server(), held.policies(), held.keyRules()))
                    : store.head();
        }
    }
}
