package io.foreshard.flink.topics;

import io.foreshard.configuration.ForeshardConfiguration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * How often the tasks of a job wake up, in clock time. Each wake-up costs as much as many records, so at a modest load these intervals decide what the jobs
 * cost. A compressed replay passes minutes of event time per second, and gets shorter ones.
 *
 * @param watermarkInterval how often each source advances event time
 * @param accessFetchWait how long the broker collects accesses for one fetch
 */
public record JobPace(Duration watermarkInterval, Duration accessFetchWait) {

    private static final Duration WATERMARK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration ACCESS_FETCH_WAIT = Duration.ofMillis(200);
    private static final Duration MIN_INTERVAL = Duration.ofMillis(50);

    /** A partition's silence is measured between watermarks, and must not be mistaken for the pause between two fetches. */
    private static final int ROUNDS_PER_IDLE_TIMEOUT = 10;

    public static JobPace of(ForeshardConfiguration configuration) {
        return new JobPace(interval(WATERMARK_INTERVAL, configuration), interval(ACCESS_FETCH_WAIT, configuration));
    }

    private static Duration interval(Duration usual, ForeshardConfiguration configuration) {
        Duration limit = configuration.analyzer().idleTimeout().dividedBy(ROUNDS_PER_IDLE_TIMEOUT);
        Duration limited = usual.compareTo(limit) < 0 ? usual : limit;
        return configuration.timeScale().interval(limited, MIN_INTERVAL).truncatedTo(ChronoUnit.MILLIS);
    }
}
