package io.foreshard.operations.moves;

import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.kafka.Offsets;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds past moves in {@code migration-events}. It reads backwards in periods that double, and stops when it has enough moves, so that the latest moves cost
 * little however long the topic is. For one customer it reads only that customer's Kafka partition. Thread-safe.
 */
public record HistorySearch(Servers servers) {

    /** A search gives up after this many records, and says that its result is truncated. */
    static final long MAX_RECORDS = 5_000_000;

    private static final Duration FIRST_PERIOD = Duration.ofMinutes(1);

    /** An event reaches Kafka later than it has happened. */
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);

    public History find(History.Filter filter, Instant now) {
        PastMoves found = new PastMoves(filter, servers::regionOf);
        boolean truncated = !search(filter, found, MAX_RECORDS, now) || found.hasOverflowed();
        List<PastMove> moves = found.list();
        Instant until = Objects.requireNonNullElse(filter.until(), now);
        return new History(
                filter.since(),
                until,
                moves,
                truncated,
                count(moves, PastMove.Probation.CONFIRMED),
                count(moves, PastMove.Probation.DROPPED),
                summary(moves, truncated, filter.since(), until),
                filter.customer() == null ? List.of() : MoveGroup.of(moves));
    }

    /** Adds events to the moves, and returns false if it has given up. */
    public boolean search(History.Filter filter, PastMoves moves, long maxRecords, Instant now) {
        return servers.read(Topic.MIGRATION_EVENTS, events -> search(events, filter, moves, maxRecords, now));
    }

    private static boolean search(
            TopicReading events, History.Filter filter, PastMoves moves, long maxRecords, Instant now) {
        Optional<byte[]> key = Optional.ofNullable(filter.customer()).map(RecordKeys::ofCustomer);
        List<TopicPartition> partitions =
                key.map(customer -> List.of(events.partitionOf(customer))).orElseGet(events::partitions);
        var decoder = events.decoding(MigrationEvent.class, moves::add, unreadable -> {});
        Offsets first = events.offsetsAt(partitions, filter.since());
        Instant until = filter.until() == null || filter.until().isAfter(now) ? now : filter.until();
        Offsets end = events.offsetsAt(partitions, until.plus(MAX_DELAY));
        long remaining = maxRecords;
        for (Duration back = FIRST_PERIOD; first.until(end).size() > 0; back = back.multipliedBy(2)) {
            Instant begin = Collections.max(List.of(until.minus(back), filter.since()));
            Offsets start = begin.equals(filter.since()) ? first : events.offsetsAt(partitions, begin);
            Offsets.Range period = start.notAfter(end).until(end);
            boolean tooLong = period.size() > remaining;
            events.read(tooLong ? period.latest(remaining / partitions.size()) : period, record -> {
                if (key.isEmpty() || Arrays.equals(key.get(), record.key())) {
                    decoder.accept(record);
                }
            });
            if (tooLong || moves.isCompleteSince(begin)) {
                return !tooLong;
            }
            remaining -= period.size();
            end = period.from();
        }
        return true;
    }

    private String summary(List<PastMove> moves, boolean truncated, Instant since, Instant until) {
        String period = "between " + Words.time(since) + " and " + Words.time(until);
        if (moves.isEmpty()) {
            return truncated
                    ? "No move is among the latest " + Words.count(MAX_RECORDS, "event") + "; choose an earlier end."
                    : "No move is on record " + period + ".";
        }
        List<PastMove> done = moves.stream()
                .filter(move -> move.outcome() == PastMove.Outcome.MOVED)
                .toList();
        long bytes = done.stream().mapToLong(PastMove::bytes).sum();
        return Words.count(done.size(), "move") + " with " + Words.bytes(bytes) + ", and "
                + Words.count(moves.size() - done.size() - count(moves, PastMove.Probation.DROPPED), "failed attempt")
                + (truncated ? ". These are only the latest ones " + period + "." : ", " + period + ".")
                + shadows(moves);
    }

    private static String shadows(List<PastMove> moves) {
        long confirmed = count(moves, PastMove.Probation.CONFIRMED);
        long dropped = count(moves, PastMove.Probation.DROPPED);
        return confirmed + dropped == 0
                ? ""
                : " Shadows on probation: " + confirmed + " confirmed, " + dropped + " dropped.";
    }

    private static long count(List<PastMove> moves, PastMove.Probation end) {
        return moves.stream().filter(move -> move.probation() == end).count();
    }
}
