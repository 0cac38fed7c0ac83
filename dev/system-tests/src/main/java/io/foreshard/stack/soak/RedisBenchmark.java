package io.foreshard.stack.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.servers.Programs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs {@code redis-benchmark} on the core of the clients. For one thread. */
public record RedisBenchmark(int keys, int connections) {

    /** GETs of keys drawn uniformly. @return requests per second */
    public double get(int port, int pipeline, int requests) throws IOException, InterruptedException {
        return run(port, pipeline, requests, List.of("get", Keys.PATTERN));
    }

    /** Overwrites keys that are drawn uniformly, and returns the requests per second. */
    public double set(int port, int pipeline, int requests) throws IOException, InterruptedException {
        return run(port, pipeline, requests, List.of("set", Keys.PATTERN, "v".repeat(Keys.VALUE_BYTES)));
    }

    private double run(int port, int pipeline, int requests, List<String> request)
            throws IOException, InterruptedException {
        String program = Programs.require("redis-benchmark", "redis-tools").toString();
        List<String> command = new ArrayList<>(List.of(program, "-h", "127.0.0.1", "--csv"));
        Map.of("-p", port, "-c", connections, "-P", pipeline, "-n", requests, "-r", keys)
                .forEach((flag, value) -> command.addAll(List.of(flag, value.toString())));
        command.addAll(request);
        // A sidecar has no CONFIG to be asked for; that goes to standard error.
        Process process = new ProcessBuilder(Cores.on(Cores.CLIENT, command))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        int code = process.waitFor();
        if (code != 0) {
            throw new IllegalStateException("redis-benchmark ended with code " + code + ": " + said);
        }
        return requestsPerSecond(said);
    }

    /** The second column of the last line; the first is the command, quoted. */
    static double requestsPerSecond(String csv) {
        String last = csv.strip().lines().reduce("", (before, line) -> line);
        String[] columns = last.split("\",\"", -1);
        try {
            return Double.parseDouble(columns[1].replace("\"", ""));
        } catch (ArrayIndexOutOfBoundsException | NumberFormatException e) {
            throw new IllegalStateException("unexpected output of redis-benchmark: " + csv, e);
        }
    }
}
