package io.foreshard.partitions;

import io.foreshard.partitions.calls.BatchQueue;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Finds out which standbys of a store lack what it held at some time. A store does not record at which position of its log a move happened. This class
 * therefore notes the position whenever it looks, and a standby has everything up to a time once it has reached the first position that was noted afterwards.
 * Thread-safe.
 */
public final class Standbys implements AutoCloseable {

    /** Without an older position a later one is used, which only makes the answer stricter. */
    private static final int MAX_NOTED_POSITIONS = 4_096;

    private static final int MAX_QUESTIONS_PER_LOOK = 1_024;

    /** A healthy Redis replica reports its position once per second, so a standby gets a little longer than that before it counts as behind. */
    private static final int MAX_LOOKS = 8;

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);

    /** This only delays the first noted position of a new standby. Questions always look. */
    private static final Duration PAUSE_WITHOUT_STANDBYS = Duration.ofSeconds(30);

    private final Supplier<List<Progress>> reader;
    private final InstantSource clock;
    private final BatchQueue<Instant, List<String>> questions;
    private final NavigableMap<Instant, Long> noted = new TreeMap<>();
    private volatile Instant foundNoneAt = Instant.EPOCH.minus(PAUSE_WITHOUT_STANDBYS);

    /**
     * How far one standby has followed. Both positions are bytes of the primary's log.
     *
     * @param received up to where the standby has stored the log, whether or not it has applied it
     * @param written up to where the primary has written it
     */
    public record Progress(String standby, long received, long written) {}

    /** @param reader asks the store for all standbys whose progress it shows */
    public Standbys(PartitionOptions options, Supplier<List<Progress>> reader, InstantSource clock) {
        this.reader = reader;
        this.clock = clock;
        this.questions = new BatchQueue<>(
                options.id().name() + "-standbys", MAX_QUESTIONS_PER_LOOK, 1, this::answer, options::overloaded);
    }

    /** Returns the names of the standbys that may lack something which the store held at a time. Does not block. */
    public CompletableFuture<List<String>> behind(Instant time) {
        return questions.call(time, false);
    }

    /** Notes the present position. If this is called every few seconds, a standby that always lags a little holds up no question about an earlier time. */
    public void notePosition() {
        Instant now = clock.instant();
        if (Duration.between(foundNoneAt, now).abs().compareTo(PAUSE_WITHOUT_STANDBYS) >= 0 && look().isEmpty()) {
            foundNoneAt = now;
        }
    }

    private List<List<String>> answer(List<Instant> times) {
        for (int looks = 1; ; looks++) {
            List<Progress> standbys = look();
            List<List<String>> answers =
                    times.stream().map(time -> behind(standbys, time)).toList();
            if (looks == MAX_LOOKS || answers.stream().allMatch(List::isEmpty)) {
                return answers;
            }
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
        }
    }

    private List<Progress> look() {
        Instant before = clock.instant();
        List<Progress> standbys = reader.get();
        standbys.stream().mapToLong(Progress::written).max().ifPresent(position -> note(before, position));
        return standbys;
    }

    private synchronized void note(Instant time, long position) {
        noted.put(time, position);
        if (noted.size() > MAX_NOTED_POSITIONS) {
            noted.pollFirstEntry();
        }
    }

    /** After a failover the noted position may lie beyond the end of the new primary's log, and a standby cannot have more than that. */
    private synchronized List<String> behind(List<Progress> standbys, Instant time) {
        Map.Entry<Instant, Long> after = noted.ceilingEntry(time);
        long needed = after == null ? Long.MAX_VALUE : after.getValue();
        return standbys.stream()
                .filter(one -> one.received() < Math.min(needed, one.written()))
                .map(Progress::standby)
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    public void close() {
        questions.close();
    }
}
