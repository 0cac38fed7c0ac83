package io.foreshard.simulation;

import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.PublishedPolicies;
import io.foreshard.core.policy.StoredPolicies;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * Policies and key rules keep changing while two processes copy them into a store, and a third one starts again and again with whichever servers it reaches.
 * The store is restored and audited, and the topic is lost. Every call to a server is one step, and any task may stall between two steps. Mutable; belongs to
 * one thread.
 */
final class ModelSnapshots {

    /** A deployment gets its first snapshot only once, so a seed has several deployments. */
    private static final int RUNS = 4;

    private static final int STEPS = 2_500;
    private static final List<String> NAMES = List.of("first", "second");

    private final World world;
    private final Dice dice;
    private final ModelPolicyServers servers;
    private final ModelSnapshotStore store;
    private ModelPolicyFollower follower;
    private StoredPolicies inForce = StoredPolicies.NOTHING;

    private ModelSnapshots(World world, Dice dice) {
        this.world = world;
        this.dice = dice;
        this.servers = new ModelPolicyServers(world, dice);
        this.store = new ModelSnapshotStore(servers);
        this.follower = new ModelPolicyFollower(servers, store);
    }

    /** @param dice are not those of the world, so that the rest of the seed stays the same */
    static void run(World world, Dice dice) {
        for (int run = 0; run < RUNS; run++) {
            world.log(() -> "snapshots: a new deployment");
            new ModelSnapshots(world, dice).runDeployment();
        }
    }

    private void runDeployment() {
        changePolicy();
        List<Stepper> writers = List.of(
                new ModelSnapshotWriter(servers, store, true),
                new ModelSnapshotWriter(servers, store, dice.chance(0.5)));
        for (; servers.now < STEPS; servers.now++) {
            disturb();
            store.disturb();
            if (dice.chance(0.5)) {
                dice.pick(writers).step();
            } else {
                follower.step();
            }
            confirm();
            requirePoliciesObeyed();
            requireSameKeyRules();
        }
    }

    private void disturb() {
        if (dice.chance(0.005)) {
            changePolicy();
        } else if (dice.chance(0.003)) {
            servers.keyRuleRevision++;
            servers.log(() -> "etcd has the key rules " + servers.keyRuleFingerprint());
        } else if (dice.chance(0.0008)) {
            servers.publishAsProgram("program-" + servers.now);
        } else if (dice.chance(0.0005)) {
            servers.loseTopic();
        } else if (dice.chance(0.003)) {
            // The process has stopped in good order, or an operator has had it forgotten.
            servers.processAck = OptionalLong.empty();
            follower = new ModelPolicyFollower(servers, store);
        }
    }

    /** An operator sets or removes a policy. The command writes the topic first, and may end after that. */
    private void changePolicy() {
        PublishedPolicies published = servers.readTopic();
        PolicyVersions before = servers.stored.versions().importing(published);

        PolicyVersion next = before.change(
                dice.pick(NAMES),
                dice.chance(0.8) ? "set at " + servers.now : null,
                Instant.ofEpochMilli(servers.millis()));
        PolicyVersions after = before.with(List.of(next));
        servers.publish(published.lacking(after));
        if (dice.chance(0.9)) {
            var _ = servers.store(after, true);
        }
    }

    /** A revision is in force as soon as no acknowledgement holds it back. */
    private void confirm() {
        long revision = servers.stored.revision();
        boolean awaitsStore =
                servers.storeAck.filter(held -> held.holdsBack(revision)).isPresent()
                        && !world.has(Bug.IN_FORCE_IGNORES_STORES);
        if (revision > inForce.revision() && !awaitsStore && servers.processAck.orElse(revision) == revision) {
            inForce = servers.stored;
            servers.log(() -> "revision " + revision + " is in force");
        }
    }

    private void requirePoliciesObeyed() {
        if (follower.mustObeyChanges()) {
            List<PolicyVersion> ignored = follower.trustedPolicies()
                    .map(inForce.versions()::newerThan)
                    .orElse(List.of());
            if (!ignored.isEmpty()) {
                throw new Violation(
                        "every sidecar obeys a policy that is in force",
                        ignored + " of revision " + inForce.revision());
            }
        }
    }

    private void requireSameKeyRules() {
        follower.leasedSnapshot().ifPresent(head -> {
            if (!head.keyRules().equals(servers.keyRuleFingerprint()) && areKeyRulesInUse()) {
                throw new Violation(
                        "no two sidecars serve with different key rules", head + " with " + servers.storeAck);
            }
        });
    }

    private boolean areKeyRulesInUse() {
        return servers.storeAck
                        .filter(held -> held.holdsBack(servers.keyRules()))
                        .isEmpty()
                || world.has(Bug.KEY_RULES_IGNORE_STORES);
    }
}
