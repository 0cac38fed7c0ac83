package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.mobility.Accesses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;

/** The accesses of one item as the shippers of its regions deliver them. Times are milliseconds from {@link Fixture#START}. */
final class ShippedLog {

    record Line(Region region, long millis) {}

    /** Accesses that reach the analyzer together. */
    record Delivery(long arrivalMillis, Accesses accesses) {}

    /**
     * @param flushMillis how long it collects lines; 1 for none
     * @param phaseMillis when it flushes first
     * @param delayMillis from a flush to its arrival
     * @param repeatShare of the batches, which arrive again with the next flush
     */
    record Shipper(long flushMillis, long phaseMillis, long delayMillis, double repeatShare) {

        static final Shipper PUNCTUAL = new Shipper(1, 0, 0, 0);

        static Shipper random(SplittableRandom random, long maxFlushMillis) {
            long flushMillis = 1 + random.nextLong(maxFlushMillis);
            return new Shipper(
                    flushMillis, random.nextLong(flushMillis), random.nextLong(3000), random.nextDouble(0.1));
        }

        long arrivalOf(long millis) {
            return millis + Math.floorMod(phaseMillis - millis, flushMillis) + delayMillis;
        }
    }

    private ShippedLog() {}

    static List<Delivery> sorted(List<Line> lines) {
        return lines.stream().map(line -> delivery(line.millis(), line)).toList();
    }

    static List<Delivery> shipped(List<Line> lines, Map<Region, Shipper> shippers, long seed) {
        List<Delivery> deliveries = new ArrayList<>();
        List<Delivery> repeated = new ArrayList<>();
        for (Line line : lines) {
            Shipper shipper = Objects.requireNonNull(shippers.get(line.region()));
            long arrival = shipper.arrivalOf(line.millis());
            deliveries.add(delivery(arrival, line));
            if (new SplittableRandom(seed ^ arrival).nextDouble() < shipper.repeatShare()) {
                repeated.add(delivery(arrival + shipper.flushMillis(), line));
            }
        }
        deliveries.addAll(0, repeated);
        deliveries.sort(Comparator.comparingLong(Delivery::arrivalMillis)
                .thenComparing(delivery -> delivery.accesses().region()));
        return deliveries;
    }

    /** Counts the successive lines of a batch together, as the job does, so that only their first and last time remain. */
    static List<Delivery> countedTogether(List<Delivery> deliveries) {
        List<Delivery> together = new ArrayList<>();
        for (Delivery next : deliveries) {
            Accesses more = next.accesses();
            int end = together.size() - 1;
            Accesses before = end < 0 ? more : together.get(end).accesses();
            if (end >= 0
                    && together.get(end).arrivalMillis() == next.arrivalMillis()
                    && before.region().equals(more.region())
                    && before.lastMillis() <= more.firstMillis()) {
                Accesses both =
                        new Accesses(more.region(), before.firstMillis(), more.lastMillis(), before.reads() + 1, 0);
                together.set(end, new Delivery(next.arrivalMillis(), both));
            } else {
                together.add(next);
            }
        }
        return together;
    }

    static Delivery delivery(long arrivalMillis, Line line) {
        long eventMillis = Fixture.START.toEpochMilli() + line.millis();
        return new Delivery(arrivalMillis, new Accesses(line.region(), eventMillis, eventMillis, 1, 0));
    }
}
