package io.foreshard.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.servers.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the alerts and the dashboard with Prometheus' own tool. That the processes export the metrics is checked where they
 * run, in {@code ConsoleIT}.
 */
@Tag("release")
class PrometheusFilesIT {

    private static final Path ALERTS = Repository.ROOT.resolve("distribution/src/main/monitoring/alerts.yml");
    private static final Path DASHBOARD = ALERTS.resolveSibling("dashboard.json");
    private static final YAMLMapper YAML = new YAMLMapper();

    @Test
    void theAlertsAreValidAndFireWhenTheyShould() {
        promtool("check", "rules", ALERTS.toString());
        promtool("test", "rules", "src/test/resources/monitoring/alerts-test.yml");
    }

    @Test
    void theQueriesOfTheDashboardAreValid(@TempDir Path folder) throws Exception {
        List<String> queries = new ObjectMapper().readTree(DASHBOARD.toFile()).findValuesAsText("expr");
        assertFalse(queries.isEmpty());
        ObjectNode file = YAML.createObjectNode();
        ArrayNode rules =
                file.putArray("groups").addObject().put("name", "dashboard").putArray("rules");
        for (String query : queries) {
            rules.addObject()
                    .put("record", "panel:" + rules.size())
                    .put("expr", query.replace("$__rate_interval", "1m"));
        }
        YAML.writeValue(folder.resolve("rules.yml").toFile(), file);
        promtool("check", "rules", folder.resolve("rules.yml").toString());
    }

    @Test
    void thePrometheusOfTheCompositionScrapesEveryProcess(@TempDir Path folder) throws Exception {
        Path settings = Files.copy(Repository.ROOT.resolve("docker/prometheus.yml"), folder.resolve("prometheus.yml"));
        Files.copy(ALERTS, folder.resolve("alerts.yml"));
        promtool("check", "config", settings.toString());

        ForeshardConfiguration configuration =
                ConfigurationLoader.load(Repository.ROOT.resolve("docker/foreshard.yaml"), Map.of());
        Set<String> expected = new TreeSet<>();
        ComposeFile.read(Repository.ROOT.resolve("docker-compose.yml"))
                .services()
                .forEach((name, service) ->
                        metricsPort(service, configuration).forEach(port -> expected.add(name + ":" + port)));
        Set<String> targets = new TreeSet<>();
        YAML.readTree(settings.toFile())
                .findValues("targets")
                .forEach(list -> list.forEach(target -> targets.add(target.asText())));
        assertEquals(expected, targets);
    }

    private static Stream<String> metricsPort(ComposeFile.Service service, ForeshardConfiguration configuration) {
        return switch (service.command().stream().findFirst().orElse("")) {
            case "foreshard-executor" ->
                Stream.of(String.valueOf(configuration.executor().port()));
            case "foreshard-sidecar" ->
                configuration.sidecar(new Region(service.option("--region"))).stream()
                        .map(sidecar -> String.valueOf(sidecar.metricsPort()));
            case "jobmanager", "taskmanager" ->
                Pattern.compile("prometheus\\.port: (\\d+)")
                        .matcher(service.environment().toString())
                        .results()
                        .map(port -> port.group(1));
            default -> Stream.empty();
        };
    }

    private static void promtool(String... arguments) {
        String program = Programs.require("promtool", "prometheus").toString();
        Programs.Result result = Programs.run(
                Stream.concat(Stream.of(program), Stream.of(arguments)).toList());
        assertEquals(0, result.exitCode(), result.output());
    }
}
