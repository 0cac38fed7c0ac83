package io.foreshard.operations.status;

import io.foreshard.core.Region;
import io.foreshard.core.migration.Cause;
import io.foreshard.operations.Servers;
import io.foreshard.operations.kafka.TopicTail;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Counts the moves between regions of the last hour, minute by minute. Each call reads only the new events. Thread-safe. */
public final class RecentFlows {

    private static final Duration PERIOD = Duration.ofHours(1);

    /** An hour at 1,000 moves per minute fits into four Kafka partitions. */
    private static final long MAX_RECORDS = 250_000;

    private final Servers servers;
    private final TopicTail tail = new TopicTail(MAX_RECORDS);
    private final TreeMap<Instant, Map<Route, Sum>> byMinute = new TreeMap<>();
    private Instant completeSince = Instant.EPOCH;

    private record Route(String from, String to) {}

    private record Sum(long moves, long bytes) {

        Sum plus(Sum other) {
            return new Sum(moves + other.moves, bytes + other.bytes);
        }
    }

    /** @param flows the largest first */
    public record Flows(Instant since, List<Overview.Flow> flows) {}

    public RecentFlows(Servers servers) {
        this.servers = servers;
    }

    public synchronized Flows read(Instant now) {
        Instant begin = now.minus(PERIOD).truncatedTo(ChronoUnit.MINUTES);
        Map<Integer, Instant> firstRead = new HashMap<>();
        AtomicBoolean skipped = new AtomicBoolean();
        servers.scan(Topic.MIGRATION_EVENTS, events -> {
            var decoder = events.decoding(MigrationEvent.class, this::add, unreadable -> {});
            tail.readNew(
                    events,
                    begin,
                    () -> skipped.set(true),
                    decoder.andThen(record ->
                            firstRead.putIfAbsent(record.partition(), Instant.ofEpochMilli(record.timestamp()))));
        });
        if (skipped.get() && !firstRead.isEmpty()) {
            completeSince = Collections.max(firstRead.values()).truncatedTo(ChronoUnit.MINUTES);
        }
        Instant since = Collections.max(List.of(begin, completeSince));
        byMinute.headMap(since).clear();
        Map<Route, Sum> sums = new HashMap<>();
        byMinute.values().forEach(minute -> minute.forEach((route, sum) -> sums.merge(route, sum, Sum::plus)));
        List<Overview.Flow> flows = sums.entrySet().stream()
                .map(one -> flow(one.getKey(), one.getValue()))
                .sorted(Comparator.comparingLong(Overview.Flow::moves)
                        .reversed()
                        .thenComparing(Overview.Flow::from)
                        .thenComparing(Overview.Flow::to))
                .toList();
        return new Flows(since, flows);
    }

    private Overview.Flow flow(Route route, Sum sum) {
        double usd = servers.configuration().costs().usd(new Region(route.from()), new Region(route.to()), (double)
                sum.bytes());
        return new Overview.Flow(route.from(), route.to(), sum.moves(), sum.bytes(), usd);
    }

    private void add(MigrationEvent event) {
        if (event.getState() != MigrationState.COOLDOWN || !event.getCause().equals(Cause.PROCEEDED.name())) {
            return;
        }
        Route route =
                new Route(servers.regionOf(event.getSourcePartition()), servers.regionOf(event.getTargetPartition()));
        if (!route.from().isEmpty() && !route.to().isEmpty() && !route.from().equals(route.to())) {
            Instant minute = Instant.ofEpochMilli(event.getTimestamp()).truncatedTo(ChronoUnit.MINUTES);
            byMinute.computeIfAbsent(minute, _ -> new HashMap<>())
                    .merge(route, new Sum(1, event.getBytes()), Sum::plus);
        }
    }
}
