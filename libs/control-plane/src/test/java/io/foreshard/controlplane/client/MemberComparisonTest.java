package io.foreshard.controlplane.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.cluster.Member;
import io.foreshard.controlplane.client.MemberReading.Hash;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MemberComparisonTest {

    private static final List<Member> MEMBERS = LongStream.rangeClosed(1, 3)
            .mapToObj(id -> new Member(io.etcd.jetcd.api.Member.newBuilder()
                    .setID(id)
                    .setName("m" + id)
                    .build()))
            .toList();
    private static final Hash SOUND = new Hash(5, 12, 111);
    private static final Hash OTHER = new Hash(5, 12, 222);

    @Test
    void writesBetweenTheReadsAreNoDifference() {
        assertEquals(
                new MemberComparison(3, List.of(), List.of()),
                judge(reading(1, 10, 12, SOUND), reading(2, 11, 14, SOUND), reading(3, 12, 15, SOUND)));
    }

    @Test
    void aMemberWithFurtherRevisionsDiffersAlthoughTheCommonHistoryIsTheSame() {
        assertDifference(
                "member m3 ", judge(reading(1, 12, 12, SOUND), reading(2, 12, 12, SOUND), reading(3, 15, 15, SOUND)));
    }

    @Test
    void aMemberThatLacksRevisionsAfterALinearizableReadDiffers() {
        assertDifference(
                "member m1 ", judge(reading(1, 12, 12, SOUND), reading(2, 15, 15, SOUND), reading(3, 15, 15, SOUND)));
    }

    @Test
    void hashesAfterDifferentCompactionsProveNothing() {
        MemberComparison found =
                judge(reading(1, 12, 12, SOUND), reading(2, 12, 12, SOUND), reading(3, 12, 12, new Hash(9, 12, 222)));

        assertEquals(List.of(), found.differences());
        assertTrue(found.doubts().toString().contains("compacted"), found.toString());
    }

    @Test
    void noMemberIsBlamedWithoutAMajority() {
        String undecided = "its members differ, and no majority";
        assertDifference(undecided, judge(reading(1, 12, 12, SOUND), reading(2, 12, 12, OTHER)));
        assertDifference(
                undecided,
                judge(reading(1, 12, 12, SOUND), reading(2, 12, 12, OTHER), reading(3, 12, 12, new Hash(5, 12, 333))));
        assertDifference(
                undecided, judge(reading(1, 12, 12, SOUND), reading(1, 12, 12, SOUND), reading(2, 12, 12, OTHER)));
    }

    private static void assertDifference(String beginning, MemberComparison found) {
        assertEquals(1, found.differences().size(), found.toString());
        assertTrue(found.differences().get(0).startsWith(beginning), found.toString());
    }

    private static MemberComparison judge(MemberReading... readings) {
        return MemberComparison.judge(MEMBERS, List.of(readings), Map.of());
    }

    private static MemberReading reading(long member, long first, long second, Hash hash) {
        return new MemberReading(URI.create("http://m" + member + ":2379"), member, first, second, Optional.of(hash));
    }
}
