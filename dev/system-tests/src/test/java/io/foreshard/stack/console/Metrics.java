package io.foreshard.stack.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.stack.ComponentRecord;
import io.foreshard.stack.LocalStack;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The names of metrics: those that the alerts and the dashboard use, and those that a running stack has. */
final class Metrics {

    private static final Path MONITORING = Path.of("../../distribution/src/main/monitoring");
    private static final Pattern NAME = Pattern.compile("\\b(foreshard|flink)_\\w+");
    private static final Pattern LABEL = Pattern.compile("\\b(logRegion|reason|kind)\\.[^.]+");

    private Metrics() {}

    static Set<String> monitored() throws IOException {
        Set<String> names = new TreeSet<>();
        for (String file : List.of("alerts.yml", "dashboard.json")) {
            NAME.matcher(Files.readString(MONITORING.resolve(file))).results().forEach(name -> names.add(name.group()));
        }
        return names;
    }

    static Set<String> exportedBy(LocalStack stack) throws IOException {
        Set<String> names = ofFlink(stack.component("flink").describe().port());
        for (String name : stack.services()) {
            ComponentRecord service = stack.component(name).describe();
            page(service.ports().getOrDefault("metrics", service.port()), "/metrics")
                    .lines()
                    .forEach(line -> names.add(line.split("[{ ]", 2)[0]));
        }
        return names;
    }

    /** The embedded Flink has no Prometheus reporter. Its REST API lists the same metrics, which the reporter prefixes with their scope. */
    private static Set<String> ofFlink(int port) throws IOException {
        Set<String> names = new TreeSet<>();
        for (String job : get(port, "/jobs").findValuesAsText("id")) {
            String path = "/jobs/" + job;
            get(port, path + "/metrics").findValuesAsText("id").forEach(id -> names.add("flink_jobmanager_job_" + id));
            for (JsonNode vertex : get(port, path).path("vertices")) {
                String metrics = path + "/vertices/" + vertex.path("id").asText() + "/metrics";
                // The id of an operator's metric is SUBTASK.OPERATOR.NAME. The reporter takes the values of labels out
                // of the name.
                get(port, metrics).findValuesAsText("id").stream()
                        .map(id -> id.split("\\.", 3))
                        .filter(parts -> parts.length == 3)
                        .forEach(parts -> names.add("flink_taskmanager_job_task_operator_"
                                + LABEL.matcher(parts[2]).replaceAll("$1").replace('.', '_')));
            }
        }
        return names;
    }

    private static JsonNode get(int port, String path) throws IOException {
        return new ObjectMapper().readTree(page(port, path));
    }

    private static String page(int port, String path) throws IOException {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
