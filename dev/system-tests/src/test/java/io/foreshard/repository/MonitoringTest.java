package io.foreshard.repository;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the alerts and the dashboard with Prometheus' own tool, and against the documentation. That the processes export the metrics is checked where they
 * run, in {@code ConsoleIT}.
 */
class MonitoringTest {

    private static final Path ALERTS = Repository.ROOT.resolve("distribution/src/main/monitoring/alerts.yml");
    private static final Path DASHBOARD = ALERTS.resolveSibling("dashboard.json");
    private static final YAMLMapper YAML = new YAMLMapper();

    @Test
    @Tag("tools")
    void theAlertsAreValidAndFireWhenTheyShould() throws Exception {
        promtool("check", "rules", ALERTS.toString());
        promtool("test", "rules", "src/test/resources/monitoring/alerts-test.yml");
    }

    @Test
    @Tag("tools")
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
    void everyAlertLinksToASectionOfTheRunbook() throws IOException {
        List<String> sections = Repository.read(Repository.ROOT.resolve("docs/runbook.md"))
                .lines()
                .filter(line -> line.startsWith("## "))
                .map(line -> line.substring(3).toLowerCase(Locale.ROOT).replace(' ', '-'))
                .map("docs/runbook.md#"::concat)
                .toList();
        for (JsonNode alert : YAML.readTree(ALERTS.toFile()).findParents("alert")) {
            assertTrue(sections.contains(alert.at("/annotations/runbook_url").asText()), alert::toString);
        }
    }

    @Test
    void theDocumentationListsTheSameAlerts() throws IOException {
        String page = Repository.read(Repository.ROOT.resolve("docs/operations/metrics.md"));
        assertEquals(
                new TreeSet<>(YAML.readTree(ALERTS.toFile()).findValuesAsText("alert")),
                new TreeSet<>(Pattern.compile("(?m)(?<=^\\| )Foreshard\\w+")
                        .matcher(page)
                        .results()
                        .map(MatchResult::group)
                        .toList()));
    }

    @Test
    @Tag("tools")
    void thePrometheusOfTheCompositionScrapesEveryProcess(@TempDir Path folder) throws Exception {
        Path settings = Files.copy(Repository.ROOT.resolve("docker/prometheus.yml"), folder.resolve("prometheus.yml"));
        Files.copy(ALERTS, folder.resolve("alerts.yml"));
        promtool("check", "config", settings.toString());

        ForeshardConfiguration configuration =
                ForeshardConfiguration.load(Repository.ROOT.resolve("docker/foreshard.yaml"), Map.of());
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

    private static void promtool(String... arguments) throws InterruptedException {
        List<String> command =
                Stream.concat(Stream.of("promtool"), Stream.of(arguments)).toList();
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertEquals(0, process.waitFor(), output);
        } catch (IOException e) {
            throw new AssertionError("promtool does not run; scripts/test --all installs it", e);
        }
    }
}
