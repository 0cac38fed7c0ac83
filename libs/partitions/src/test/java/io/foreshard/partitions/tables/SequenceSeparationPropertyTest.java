package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Regions are added one by one, from schema migrations or from a dump of another region, and all draw numbers in between. */
class SequenceSeparationPropertyTest {

    private static Sequence sequence(long increment, long last, boolean used) {
        return new Sequence("s", 1, increment, 1, Integer.MAX_VALUE, last, used, last);
    }

    @Test
    void noNumberIsGivenTwiceAndARegionWithRoomChangesNoOther() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Set<Long> given = new HashSet<>();
            Map<PartitionId, Sequence> regions =
                    new LinkedHashMap<>(Map.of(new PartitionId("p0"), sequence(1, 1, false)));
            long step = 1;
            for (int added = 1; added < 7; added++) {
                draw(regions, given, random, seed);
                PartitionId id = new PartitionId("p" + added);
                regions.put(id, sequence(random.nextBoolean() ? 1 : step, 1, false));
                assertTrue(Sequence.collide(regions.values()), "seed " + seed);
                SequenceSeparation plan = SequenceSeparation.of(
                        regions, added == 1 ? OptionalInt.of(2 + random.nextInt(5)) : OptionalInt.empty());
                if (step > added) {
                    assertEquals(Set.of(id), plan.remainders().keySet(), "seed " + seed);
                }
                step = plan.step();
                plan.remainders()
                        .forEach((changed, remainder) -> regions.put(
                                changed,
                                sequence(
                                        plan.step(),
                                        (plan.floor() / plan.step() + 1) * plan.step() + remainder,
                                        true)));
                assertFalse(Sequence.collide(regions.values()), "seed " + seed);
            }
            draw(regions, given, random, seed);
        }
    }

    private static void draw(Map<PartitionId, Sequence> regions, Set<Long> given, Random random, int seed) {
        for (PartitionId id : List.copyOf(regions.keySet())) {
            for (int count = random.nextInt(random.nextInt(8) == 0 ? 5_000 : 50); count > 0; count--) {
                Sequence now = Objects.requireNonNull(regions.get(id));
                long next = now.used() ? now.last() + now.increment() : now.last();
                assertTrue(given.add(next), () -> "seed " + seed + " gives " + next + " twice");
                regions.put(id, sequence(now.increment(), next, true));
            }
        }
    }

    @Test
    void anIntegerThatIsHalfUsedHasFewNumbersLeft() {
        Map<PartitionId, Sequence> regions = Map.of(
                new PartitionId("a"), sequence(1, 1_000_000_000, true), new PartitionId("b"), sequence(1, 1, false));
        SequenceSeparation plan = SequenceSeparation.of(regions, OptionalInt.empty());
        assertEquals(71, plan.numbersLeft() / 1_000_000); // (2^31 - 10^9) / 16
    }
}
