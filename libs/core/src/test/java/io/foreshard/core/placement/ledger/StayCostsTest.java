package io.foreshard.core.placement.ledger;

import static io.foreshard.core.placement.Fixture.AP;
import static io.foreshard.core.placement.Fixture.EU;
import static io.foreshard.core.placement.Fixture.START;
import static io.foreshard.core.placement.Fixture.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.placement.Fixture;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.prices.RegionPrices;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StayCostsTest {

    /** A move costs two mean round trips of (80 + 140 + 200) / 3 = 140 ms. */
    private static final double MOVE = 280;

    private final RegionPrices prices = new RegionPrices(new Fixture(Fixture.SETTINGS).topology, 2);

    private StayCosts book = new StayCosts(EU, START);
    private RunObservation.@Nullable PreviousRun previous;

    private static Instant minute(long minute) {
        return START.plus(Duration.ofMinutes(minute));
    }

    /** A run of one access a minute, reported as the analyzer does: at its first access, on the way, and by the next one. */
    private void run(Region region, long from, long length) {
        report(region, from, 1);
        if (length > 3) {
            report(region, from, 3);
        }
        previous = new RunObservation.PreviousRun(region, minute(from), minute(from + length - 1), length);
    }

    private Optional<Stay> report(Region region, long from, long length) {
        Instant now = minute(from + length - 1);
        return book.observe(new RunObservation(region, minute(from), now, length, previous), prices, now);
    }

    @Test
    void aMoveSavesWhatItsAccessesWouldHaveCostBefore() {
        run(EU, 0, 5);
        run(US, 5, 4);
        Stay before = book.move(US, 400, ExpectedDemand.NONE, prices, minute(7));
        assertEquals(8, before.accesses(), "the fourth access from us is not reported yet");
        assertEquals(3 * 80, before.costMillis(), 1e-9);
        assertEquals(0, before.savedMillis(), 0);
        assertFalse(before.moved());
        run(EU, 20, 2);
        run(AP, 30, 1);
        Stay after = book.move(EU, 0, ExpectedDemand.NONE, prices, minute(40));
        assertEquals(4, after.accesses(), "1 from us, 2 from eu, 1 from ap");
        assertEquals(2 * 80 + 200 + MOVE, after.costMillis(), 1e-9);
        assertEquals((80 + 140) - (2 * 80 + 200) - MOVE, after.savedMillis(), 1e-9);
        assertEquals(400, after.predictedMillis(), 0);
        assertEquals(Optional.of(EU), after.previous());
        assertTrue(after.moved() && after.returned());
    }

    /** Three weighted accesses an hour, of which each counts one and a half. */
    @Test
    void whatTheForecastExpectedStandsBesideWhatCame() throws IOException {
        ExpectedDemand demand = new ExpectedDemand(
                START.toEpochMilli(),
                Duration.ofHours(1).toMillis(),
                List.of(EU, US),
                new float[][] {{9, 9}, {3, 3}},
                new float[2],
                new float[] {1, 1.5f});
        Stay before = book.move(US, 0, demand, prices, minute(0));
        assertEquals(Optional.empty(), before.expected());
        run(US, 10, 4);
        run(EU, 30, 1);
        book = copy(book);
        Stay after = book.move(EU, 0, demand, prices, minute(90));
        assertEquals(2 * 1.5, after.expected().orElseThrow(), 1e-6);
        assertEquals(4, after.local());
    }

    @Test
    void aReturnFromAMoveThatPaidIsNoPingPong() {
        var _ = book.move(US, 0, ExpectedDemand.NONE, prices, minute(0));
        run(US, 1, 9);
        report(EU, 11, 1);
        assertFalse(book.move(EU, 0, ExpectedDemand.NONE, prices, minute(12)).returned());
    }

    @Test
    void aLongStayIsToldInPartsThatAddUp() {
        var _ = book.move(US, 77, ExpectedDemand.NONE, prices, minute(0));
        run(US, 1, 4);
        long nextDay = 24 * 60;
        Stay first = report(AP, nextDay, 1).orElseThrow();
        assertEquals(3 * 80 - MOVE, first.savedMillis(), 1e-9, "the fourth access comes with the next run");
        Stay second = book.move(AP, 0, ExpectedDemand.NONE, prices, minute(nextDay + 1));
        assertEquals(80 + 140 - 200, second.savedMillis(), 1e-9);
        assertEquals(0, second.predictedMillis(), 0);
        assertFalse(second.moved());
    }

    @Test
    void repeatedRecordsCountOnce() {
        run(US, 0, 6);
        Optional<Stay> unused = report(US, 0, 3);
        unused = report(EU, 10, 1);
        unused = report(EU, 10, 1);
        assertEquals(
                7, book.move(US, 0, ExpectedDemand.NONE, prices, minute(11)).accesses());
    }

    @Test
    void nobodyPaysLessThanTheBestInHindsightAndABookGoesOnWhereItWas() throws IOException {
        for (long seed = 1; seed <= 200; seed++) {
            Random random = new Random(seed);
            book = new StayCosts(EU, START);
            previous = null;
            long minute = 0;
            for (int step = 0; step < 40; step++) {
                Region region = List.of(EU, US, AP).get(random.nextInt(3));
                int length = 1 + random.nextInt(9);
                run(region, minute, length);
                minute += length + random.nextInt(300);
                if (!region.equals(book.home()) && random.nextBoolean()) {
                    StayCosts copy = copy(book);
                    Stay over = book.move(region, 1, ExpectedDemand.NONE, prices, minute(minute));
                    assertEquals(
                            over, copy.move(region, 1, ExpectedDemand.NONE, prices, minute(minute)), "seed " + seed);
                    assertTrue(over.minMillis() <= over.costMillis() + 1e-9, "seed " + seed + ": " + over);
                }
            }
        }
    }

    private StayCosts copy(StayCosts original) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        original.writeTo(new DataOutputStream(bytes));
        return StayCosts.readFrom(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    }
}
