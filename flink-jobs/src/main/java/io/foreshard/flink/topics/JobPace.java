package io.foreshard.flink.topics;

import io.foreshard.configuration.ForeshardConfiguration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;

/**
 * How often the tasks of a job wake up, in clock time. Each wake-up costs as much as many records, so at a modest load these intervals decide what the jobs
 * cost. A compressed replay passes minutes of event time per second, and gets shorter ones.
 *
 * @param watermarkInterval how often each source advances event time
 * @param accessFetchWait how long the broker collects accesses for one fetch
 * @param bookkeepingWait how long records are collected that no decision waits for
 */
public record JobPace(Duration watermarkInterval, Duration accessFetchWait, Duration bookkeepingWait) {

    private static final Duration WATERMARK_INTERVAL = Duration.ofSeconds(1);

    /** A traveller waits for this, so both jobs pass accesses and runs on without the 100 ms of Flink's buffers. */
    private static final Duration ACCESS_FETCH_WAIT = Duration.ofMillis(250);

    private static final Duration BOOKKEEPING_WAIT = Duration.ofSeconds(1);
    private static final Duration MIN_INTERVAL = Duration.ofMillis(50);

    /** A partition's silence is measured between watermarks, and must not be mistaken for the pause between two fetches. */
    private static final int ROUNDS_PER_IDLE_TIMEOUT = 10;

    /** Scores and alarms wait for a window, its lateness, and then a watermark. The last must be negligible beside each of the others. */
    private static final int WATERMARKS_PER_WAIT = 300;

    public static JobPace of(ForeshardConfiguration configuration) {
        Duration watermarks = Collections.min(List.of(
                WATERMARK_INTERVAL,
                configuration.analyzer().window().dividedBy(WATERMARKS_PER_WAIT),
                configuration.analyzer().lateness().dividedBy(WATERMARKS_PER_WAIT)));
        return new JobPace(
                interval(watermarks, configuration),
                interval(ACCESS_FETCH_WAIT, configuration),
                interval(BOOKKEEPING_WAIT, configuration));
    }

    private static Duration interval(Duration usual, ForeshardConfiguration configuration) {
        Duration limit = configuration.analyzer().idleTimeout().dividedBy(ROUNDS_PER_IDLE_TIMEOUT);
        Duration limited = usual.compareTo(limit) < 0 ? usual : limit;
        return configuration.timeScale().interval(limited, MIN_INTERVAL).truncatedTo(ChronoUnit.MILLIS);
    }
}
