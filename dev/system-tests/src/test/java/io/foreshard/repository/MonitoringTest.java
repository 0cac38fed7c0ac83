package io.foreshard.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the alerts against the documentation. {@link PrometheusFilesIT} checks that they work. */
class MonitoringTest {

    private static final Path ALERTS = Repository.ROOT.resolve("distribution/src/main/monitoring/alerts.yml");
    private static final YAMLMapper YAML = new YAMLMapper();

    @Test
    void everyAlertLinksToASectionOfTheRunbook() throws IOException {
        List<String> sections = Repository.read(Repository.ROOT.resolve("docs/runbook.md"))
                .lines()
                .filter(line -> line.startsWith("## "))
                .map(line -> line.substring(3)
                        .toLowerCase(Locale.ROOT)
                        .replace(",", "")
                        .replace(' ', '-'))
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
}
