package io.foreshard.controlplane.client;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * What one member of etcd holds, and the rules for comparing that with other members. Immutable.
 *
 * <p>Both revisions come from linearizable reads, and all members are asked for the first before any is asked for the second. A member that merely lags
 * catches up before it answers such a read, so no second revision of a sound member is below the first revision of another.
 *
 * @param hash empty if the member gave none
 */
record MemberReading(URI endpoint, long memberId, long firstRevision, long secondRevision, Optional<Hash> hash) {

    /** A hash covers the history from the last compaction to a revision, so only hashes with the same two bounds can be compared. */
    record Hash(long compactedRevision, long revision, int value) {

        boolean coversSameHistory(Hash other) {
            return compactedRevision == other.compactedRevision && revision == other.revision;
        }
    }

    boolean contradicts(MemberReading other) {
        return firstRevision > other.secondRevision
                || other.firstRevision > secondRevision
                || (isComparable(other) && !hash.equals(other.hash));
    }

    boolean isComparable(MemberReading other) {
        return hash.isPresent() && other.hash.isPresent() && hash.get().coversSameHistory(other.hash.get());
    }

    /** Returns the members that contradict more than half of a cluster of this size. */
    static List<MemberReading> outvoted(List<MemberReading> readings, int clusterSize) {
        return readings.stream()
                .filter(one -> 2
                                * countMembers(readings.stream()
                                        .filter(one::contradicts)
                                        .toList())
                        > clusterSize)
                .toList();
    }

    /** Several endpoints may lead to one member, which has only one vote. */
    static long countMembers(List<MemberReading> readings) {
        return readings.stream().mapToLong(MemberReading::memberId).distinct().count();
    }

    String describe() {
        return "revision " + secondRevision
                + hash.map(known -> ", hash " + Integer.toUnsignedString(known.value()) + " at " + known.revision())
                        .orElse("");
    }
}
