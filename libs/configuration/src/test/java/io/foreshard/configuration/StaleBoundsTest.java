package io.foreshard.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaleBoundsTest {

    private static final String REST = """
            regions: [eu-west]
            kafka: {bootstrapServers: "127.0.0.1:2"}
            etcd: {endpoints: ["127.0.0.1:3"]}
            partitions: {one: {region: eu-west, kind: postgres, host: 127.0.0.1, port: 1}}
            caches: {eu-west: {host: 127.0.0.1, port: 4}}
            """;
    private static final String RULES = """
            ["sess:{customer}", {staleIfError: 10m, rule: "user:{customer}:* bounded"}, {keys: "*:profile", staleIfError: 1h}]""";

    @TempDir
    Path folder;

    private ForeshardConfiguration load(String rules) throws IOException {
        Path file = Files.writeString(folder.resolve("foreshard.yaml"), REST + "sidecar: {keyRules: " + rules + "}");
        return ConfigurationLoader.load(file, Map.of());
    }

    private static Optional<Duration> boundOf(StaleBounds bounds, String key) {
        return bounds.boundOf(bounds.keys()
                .rules()
                .map(0, key.getBytes(StandardCharsets.UTF_8))
                .item());
    }

    @Test
    void the_first_entry_counts_and_strict_keys_have_no_bound() throws IOException {
        StaleBounds bounds = load(RULES).sidecar().staleBounds();
        assertEquals(Optional.of(Duration.ofHours(1)), boundOf(bounds, "anna:profile"));
        assertEquals(Optional.of(Duration.ofMinutes(10)), boundOf(bounds, "user:42:profile"));
        assertEquals(Optional.empty(), boundOf(bounds, "anna:cart"));
        assertEquals(Optional.empty(), boundOf(bounds, "sess:profile"));
    }

    @Test
    void the_option_is_no_part_of_the_rules_identity_and_restarts_only_sidecars() throws IOException {
        ForeshardConfiguration with = load(RULES);
        ForeshardConfiguration without = load("['sess:{customer}', 'user:{customer}:* bounded']");
        assertEquals(
                "[sess:{customer}, user:{customer}:* bounded]",
                with.sidecar().keyRules().toString());
        assertEquals(without.sidecar().keyRules(), with.sidecar().keyRules());
        assertEquals(StartOptions.ofExecutor(without), StartOptions.ofExecutor(with));
        assertEquals(
                List.of("sidecar.keyRules"),
                StartOptions.ofSidecar(with).differencesFrom(StartOptions.ofSidecar(without)));
    }

    @Test
    void one_text_with_commas_means_the_same() throws IOException {
        String text =
                "'sess:{customer}, {rule: user:{customer}:* bounded, staleIfError: 10m}, {keys: *:profile, staleIfError: 1h}'";
        assertEquals(load(RULES).sidecar(), load(text).sidecar());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [{rule: "sess:{customer} strict", staleIfError: 1h}]               | mappings such as
            [], boundedKeys: ["{customer}:profile"]                            | Write * for the customer
            [], boundedKeys: ["*:menu[12]"]                                    | no character classes
            [], boundedKeys: ["*:a, *:b"]                                      | no list
            ["sess:{customer}", {keys: "sess:*", staleIfError: 1h}]            | These keys are strict
            [{keys: "{customer}:cart", staleIfError: 1h}]                      | Write * for the customer
            [{keys: "*", staleIfError: 5s}]                                    | above the 5s of sidecar.stalenessBound
            [{keys: "*", staleIfError: 999d}]                                  | at most 365d
            [{keys: "*", staleIfError: 1h}], standingCopies: {lifetime: 0s}    | standing copies
            [{keys: "*", staleIfError: soon}]                                  | 1h or 7d for staleIfError
            [{keys: "*", staleIfError: 3600}]                                  | 1h or 7d for staleIfError
            [{keys: "*", mode: bounded, staleIfError: 1h}]                     | mappings such as
            [{rule: "sess:{customer}"}]                                        | mappings such as
            """)
    void an_option_that_cannot_work_is_refused(String rules, String cause) {
        String message =
                assertThrows(ConfigurationException.class, () -> load(rules)).getMessage();
        assertTrue(message.contains(cause), message);
    }
}
