package io.foreshard.benchmarks.pipeline;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.schemas.AccessEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An access log for which the right moves are known. Every customer works in the region of its default partition for three days, which is long enough for
 * models to be fitted. One in ten spends the last two hours in the next region. Immutable.
 */
record Relocations(int customers) {

    /** The date is fixed, so that every run has the same days of the week. */
    static final Instant END = Instant.parse("2026-01-08T12:00:00Z");

    /** An access that comes this long after a window's end closes it, under the default {@code analyzer.lateness}. */
    static final Duration OVERDUE = Duration.ofMinutes(6);

    private static final Instant RELOCATION = END.minus(Duration.ofHours(2));
    private static final int HOURS = 72;
    private static final int ACCESSES_PER_HOUR = 15;
    private static final int CUSTOMERS_PER_RELOCATION = 10;
    private static final long SEED = 1;
    private static final List<PartitionId> PARTITIONS = AccessLoad.REGIONS.stream()
            .map(region -> new PartitionId(PipelineJobs.partitionOf(region)))
            .toList();
    private static final DefaultRule RULE = new DefaultRule(PARTITIONS, 1);

    long accesses() {
        return (long) customers * HOURS * ACCESSES_PER_HOUR;
    }

    /** Writes the log hour by hour. The accesses that close the windows are those of one more customer. */
    void writeTo(LockstepFeed feed) throws Exception {
        LoadShape shape = new LoadShape(accesses(), customers, HOURS);
        long beginMillis = END.toEpochMilli() - shape.lastingMillis();
        AccessLoad load = new AccessLoad(shape, beginMillis, SEED);
        String home = AccessLoad.REGIONS.get(homeIndex(AccessLoad.customerOf(customers)));
        for (int hour = 1; hour <= HOURS; hour++) {
            long endMillis = beginMillis + hour * AccessLoad.WINDOW_MILLIS;
            feed.sendWindow(hour % Topics.PARTITIONS, nextHour(load));
            feed.closeWindow(endMillis, load.access(customers, endMillis + OVERDUE.toMillis(), home));
        }
    }

    private List<AccessEvent> nextHour(AccessLoad load) {
        Set<String> relocating = relocating();
        List<AccessEvent> accesses = new ArrayList<>();
        while (accesses.size() < customers * ACCESSES_PER_HOUR) {
            AccessEvent access = load.next();
            String customer = access.getCustomerId();
            boolean away = access.getTimestamp() >= RELOCATION.toEpochMilli() && relocating.contains(customer);
            String region = AccessLoad.REGIONS.get(away ? targetIndex(customer) : homeIndex(customer));
            accesses.add(AccessEvent.newBuilder(access).setRegion(region).build());
        }
        return accesses;
    }

    Set<String> expectedMoves() {
        return relocating().stream()
                .map(customer -> JobOutput.move(
                        customer, PARTITIONS.get(targetIndex(customer)).name()))
                .collect(Collectors.toSet());
    }

    private Set<String> relocating() {
        return IntStream.range(0, customers)
                .filter(number -> number % CUSTOMERS_PER_RELOCATION == 0)
                .mapToObj(AccessLoad::customerOf)
                .collect(Collectors.toSet());
    }

    private static int homeIndex(String customer) {
        return PARTITIONS.indexOf(RULE.homeOf(customer).partition());
    }

    private static int targetIndex(String customer) {
        return (homeIndex(customer) + 1) % PARTITIONS.size();
    }
}
