package io.foreshard.simulation;

import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.PublishedPolicies;
import io.foreshard.core.policy.ReadLeaseProtocol;
import io.foreshard.core.policy.SnapshotEffect;
import io.foreshard.core.policy.SnapshotSignal;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.core.recovery.SnapshotAck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What etcd and the topic hold of the policies in one run of {@link ModelSnapshots}, with that run's time and chance. Mutable; belongs to one thread. */
final class ModelPolicyServers {

    static final Duration STEP = Duration.ofMillis(100);
    static final long READ_LEASE_STEPS = ReadLeaseProtocol.PERIOD.dividedBy(STEP);

    private static final List<KeyRules> KEY_RULES =
            List.of(KeyRules.NONE, new KeyRules(List.of(KeyRule.parse("sess:{customer}"))));
    private static final List<String> FINGERPRINTS =
            KEY_RULES.stream().map(KeyRules::fingerprint).toList();

    final World world;
    final Dice dice;
    long now;

    StoredPolicies stored = StoredPolicies.NOTHING;
    long keyRuleRevision = 1;
    Optional<SnapshotAck> storeAck = Optional.empty();
    long highestStoreAck;

    /** The revision that the following process has confirmed. */
    OptionalLong processAck = OptionalLong.empty();

    private final List<Consumer<PublishedPolicies>> topic = new ArrayList<>();

    ModelPolicyServers(World world, Dice dice) {
        this.world = world;
        this.dice = dice;
    }

    KeyRules keyRules() {
        return KEY_RULES.get((int) (keyRuleRevision % 2));
    }

    String keyRuleFingerprint() {
        return FINGERPRINTS.get((int) (keyRuleRevision % 2));
    }

    /** Gives etcd the versions that it lacks, and returns what it holds then. */
    StoredPolicies store(PolicyVersions versions, boolean complete) {
        List<PolicyVersion> newer = versions.newerThan(stored.versions());
        if (!newer.isEmpty() || (complete && !stored.complete())) {
            stored = new StoredPolicies(
                    stored.versions().with(newer), stored.revision() + 1, complete || stored.complete(), false);
            log(() -> "etcd has revision " + stored.revision() + " with " + newer);
        }
        return stored;
    }

    SnapshotSignal acknowledge(SnapshotEffect.Acknowledge acknowledge) {
        boolean isLatest =
                acknowledge.policyRevision() == stored.revision() && acknowledge.keyRuleRevision() == keyRuleRevision;
        if (isLatest) {
            storeAck = Optional.of(acknowledge.ack());
            highestStoreAck = Math.max(highestStoreAck, acknowledge.ack().revision());
            log(() -> "etcd has " + acknowledge.ack());
        }
        return SnapshotSignal.doneIf(isLatest);
    }

    PublishedPolicies readTopic() {
        PublishedPolicies content = new PublishedPolicies();
        topic.forEach(record -> record.accept(content));
        return content;
    }

    void publish(List<PolicyVersion> versions) {
        versions.forEach(version -> topic.add(content -> content.add(version)));
    }

    /** A program publishes a record without a version. */
    void publishAsProgram(String name) {
        var position = new PolicyVersion.Position(topic.size(), millis());
        topic.add(content -> content.add(name, "published", position));
        log(() -> "a program publishes the policy " + name);
    }

    void loseTopic() {
        topic.clear();
        log(() -> "the topic is lost, and created anew");
    }

    long millis() {
        return now * STEP.toMillis();
    }

    void log(Supplier<String> line) {
        world.log(() -> "snapshots, step " + now + ": " + line.get());
    }
}
