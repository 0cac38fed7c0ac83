package io.foreshard.benchmarks.measure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the counters of the two jobs and stops them, through Flink's REST interface. Thread-safe. */
public final class RunningJobs {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 500;
    private static final long FETCH_MILLIS = 1500;

    private final HttpClient http = HttpClient.newHttpClient();
    private final String address;
    private final Duration timeout;

    public RunningJobs(int port) {
        this(port, TIMEOUT);
    }

    /** @param timeout how long a metric may be missing */
    RunningJobs(int port, Duration timeout) {
        this.address = "http://127.0.0.1:" + port;
        this.timeout = timeout;
    }

    /**
     * Returns a counter of the analyzer's main operator. Flink fetches metrics in the background once the job is asked for, so this waits a moment. A
     * fetch takes thousands of metrics and much CPU time.
     *
     * @throws IllegalStateException if Flink does not report the counter, which is not the same as a count of 0
     */
    public long countOfAnalyzer(String counter) throws IOException, InterruptedException {
        String query = pathOfAnalysis() + "/subtasks/metrics?agg=sum&get=item_analysis." + counter;
        long deadline = System.nanoTime() + timeout.toNanos();
        do {
            Thread.sleep(FETCH_MILLIS);
            JsonNode sum = get(query).path(0).path("sum");
            if (sum.isNumber()) {
                return sum.asLong();
            }
        } while (System.nanoTime() - deadline < 0);
        throw new IllegalStateException(
                "could not read the analyzer's counter '" + counter + "': Flink reports nothing at " + query);
    }

    private String pathOfAnalysis() throws IOException, InterruptedException {
        String job = pathOf("analyzer");
        for (JsonNode vertex : get(job).path("vertices")) {
            if (vertex.path("name").asText().startsWith("item analysis")) {
                return job + "/vertices/" + vertex.path("id").asText();
            }
        }
        throw new IllegalStateException("the analyzer has no operator 'item analysis'");
    }

    /**
     * Stops a job with a savepoint, and returns the size of that in bytes.
     *
     * @param name "analyzer" or "planner"
     */
    public long stop(String name, Path savepoints) throws IOException, InterruptedException {
        return savepoint(name, savepoints.resolve(name), true);
    }

    /** Returns the size of a savepoint of a job, which continues to run. */
    public long stateBytes(String name, Path savepoints) throws IOException, InterruptedException {
        return savepoint(name, Files.createTempDirectory(Files.createDirectories(savepoints), name), false);
    }

    private long savepoint(String name, Path folder, boolean stop) throws IOException, InterruptedException {
        String job = pathOf(name);
        String body = JSON.writeValueAsString(
                Map.of("target-directory", folder.toUri().toString(), "cancel-job", stop));
        JsonNode begun = send(request(job + "/savepoints").POST(HttpRequest.BodyPublishers.ofString(body)));
        JsonNode state;
        do {
            Thread.sleep(POLL_MILLIS);
            state = get(job + "/savepoints/" + begun.path("request-id").asText());
        } while (!state.at("/status/id").asText().equals("COMPLETED"));
        if (state.at("/operation/location").isMissingNode()) {
            throw new IllegalStateException("the savepoint of the " + name + " has failed: " + state);
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    private String pathOf(String name) throws IOException, InterruptedException {
        JsonNode jobs = get("/jobs/overview").path("jobs");
        for (JsonNode job : jobs) {
            if (job.path("name").asText().toLowerCase(Locale.ROOT).contains(name)
                    && job.path("state").asText().equals("RUNNING")) {
                return "/jobs/" + job.path("jid").asText();
            }
        }
        throw new IllegalStateException("the " + name + " is not running: " + jobs);
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        return send(request(path));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(address + path)).timeout(TIMEOUT);
    }

    private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException("Flink has answered " + response.uri() + " with " + response.body());
        }
        return JSON.readTree(response.body());
    }
}
