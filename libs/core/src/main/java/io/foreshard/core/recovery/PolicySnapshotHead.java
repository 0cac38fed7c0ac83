package io.foreshard.core.recovery;

import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.KeyLayout;
import io.foreshard.core.keys.KeyRules;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes the snapshot of policies and key rules that a store keeps for sidecars that start without etcd. It is small, however many policies there are.
 * Immutable.
 *
 * @param serial grows with each write, so that a writer which compares the head notices every other writer
 * @param server the {@link StoreProof#server} that was given the snapshot
 * @param policies a digest of the versions of all policies
 * @param keyRules the {@link KeyLayout#fingerprint} of the registered rules
 */
public record PolicySnapshotHead(long serial, String server, String policies, String keyRules) {
    /** A Redis that hides its ids reports this incarnation after every start. */
    private static final String HIDDEN_INCARNATION = "/";

    private static final Pattern TEXT = Pattern.compile("(\\d{1,18}) (\\S+) (\\S+) (.*)");

    /** Returns whether a restore of this store would be noticed without etcd. Other stores get no snapshot. */
    public static boolean canBeKeptBy(StoreProof proof) {
        return proof.partition().isPresent() && !proof.incarnation().equals(HIDDEN_INCARNATION);
    }

    /**
     * Returns why no sidecar may go by this snapshot, as the rest of a sentence that begins with the partition. An audit renews the stamp of a restored store
     * and not its snapshot, so both have to be of the present server.
     */
    public Optional<String> objection(PartitionId partition, StoreProof proof) {
        if (proof.belongsToOtherThan(partition)) {
            return Optional.of("has the store of another partition at its address");
        }
        if (!canBeKeptBy(proof)) {
            return Optional.of("cannot show whether it was restored");
        }
        if (proof.hasChangedServer() || !server.equals(proof.server())) {
            return Optional.of("has restarted or was restored since it got its snapshot");
        }
        return Optional.empty();
    }

    /** Returns the form that the stores keep and compare. */
    public String text() {
        return serial + " " + policies + " " + keyRules + " " + server;
    }

    /** Returns empty for any other text than that of {@link #text}. */
    public static Optional<PolicySnapshotHead> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new PolicySnapshotHead(
                        Long.parseLong(parts.group(1)), parts.group(4), parts.group(2), parts.group(3)))
                : Optional.empty();
    }

    public boolean hasKeyRules(KeyRules rules) {
        return KeyLayout.hasRules(keyRules, rules);
    }

    /** Returns whether the two differ at most in their serial. */
    public boolean saysTheSameAs(PolicySnapshotHead other) {
        return server.equals(other.server) && policies.equals(other.policies) && keyRules.equals(other.keyRules);
    }
}
