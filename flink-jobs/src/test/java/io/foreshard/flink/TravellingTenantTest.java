package io.foreshard.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.flink.analyzer.AnalysisHarness;
import io.foreshard.whatif.Access;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A tenant with 100 users, in the operators of both jobs. Each page reads eight settings and writes the key of one user. A move takes two seconds. */
class TravellingTenantTest {

    private static final Region EUROPE = new Region(TestConfiguration.EUROPE);
    private static final Region ASIA = new Region(TestConfiguration.ASIA);
    private static final String TENANT = "tenant";
    private static final long PAGE_MILLIS = 500;

    private final List<Move> moves = new ArrayList<>();
    private long nowMillis = AnalysisHarness.START;

    private record Move(long endMillis, String itemId, Region target) {}

    @Test
    void theTenantFollowsWithinTwentyPagesAndReturnsLikewise() throws Exception {
        try (CoupledJobs jobs = open()) {
            work(jobs, EUROPE, 200);
            for (Region region : List.of(ASIA, EUROPE)) {
                long departure = nowMillis;
                moves.clear();

                work(jobs, region, 200);

                Move last = moves.get(moves.size() - 1);
                assertEquals(new Move(last.endMillis(), "*", region), last, "no key moves alone after its customer");
                assertEquals(1, movesOfCustomer());
                assertTrue(last.endMillis() <= departure + 20 * PAGE_MILLIS, moves::toString);
            }
        }
    }

    /** The offices share no key, and the runs of Europe's keys are too long to be published while Asia begins. */
    @Test
    void aSecondOfficeTakesOnlyItsOwnKeys() throws Exception {
        try (CoupledJobs jobs = open()) {
            for (int page = 0; page < 20 * 90; page++) {
                nowMillis += PAGE_MILLIS;
                access(jobs, "user:" + page % 20, EUROPE, true);
            }
            for (int page = 0; page < 200; page++) {
                nowMillis += PAGE_MILLIS;
                access(jobs, "user:" + (20 + page % 20), ASIA, true);
                access(jobs, "user:" + page % 20, EUROPE, true);
            }

            assertEquals(0, movesOfCustomer());
            assertEquals(20, moves.size(), moves::toString);
        }
    }

    private long movesOfCustomer() {
        return moves.stream().filter(move -> move.itemId().equals("*")).count();
    }

    private CoupledJobs open() throws Exception {
        return new CoupledJobs(
                Map.of("controlGroup.share", 0),
                Duration.ofSeconds(2),
                (time, item, target) -> moves.add(new Move(time, item.itemId(), target)));
    }

    private void work(CoupledJobs jobs, Region region, int pages) throws Exception {
        for (int page = 0; page < pages; page++) {
            nowMillis += PAGE_MILLIS;
            for (int setting = 0; setting < 8; setting++) {
                access(jobs, "setting:" + setting, region, false);
            }
            access(jobs, "user:" + page % 100, region, true);
        }
    }

    private void access(CoupledJobs jobs, String itemId, Region region, boolean isWrite) throws Exception {
        jobs.accept(new Access(nowMillis, new ItemId(TENANT, itemId), region, isWrite));
    }
}
