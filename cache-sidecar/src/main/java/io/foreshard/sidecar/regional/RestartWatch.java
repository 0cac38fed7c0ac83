package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.runtime.Task;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Notices that the region's cache is another server than before. One that has restarted from a snapshot, or was a replica that lagged, may hold copies again
 * that have been purged. The first server that it sees counts as another one too. Runs on one thread.
 */
final class RestartWatch {

    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Pattern RUN_ID = Pattern.compile("run_id:\\w+");

    /** The message of an error that the server has answered begins with this. */
    private static final String REFUSAL = "error: ";

    private final RegionalRedis redis;
    private final Runnable onRestart;
    private String server = "";

    RestartWatch(RegionalRedis redis, Runnable onRestart) {
        this.redis = redis;
        this.onRestart = onRestart;
    }

    Task task() {
        return Task.every("cache-restarts", INTERVAL, this::look)
                .failureMeans("forbidden copies that come back with a restart of the region's cache are not removed");
    }

    void look() {
        try {
            String present = runId().orElse("connection " + redis.connectionsOpened());
            if (!present.equals(server)) {
                onRestart.run();
                server = present;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns empty if the server answers but hides its name. Any new connection may then lead to another one. */
    private Optional<String> runId() throws IOException {
        try {
            byte[] info =
                    redis.call(PipelinedRedisConnection.words("INFO", "server")).get(0);
            return RUN_ID.matcher(new String(info, UTF_8))
                    .results()
                    .map(MatchResult::group)
                    .findFirst();
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).startsWith(REFUSAL)) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
