package io.foreshard.configuration;

import static io.foreshard.configuration.Documents.pathsOf;
import static io.foreshard.configuration.Documents.small;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.configuration.document.SizeText;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.core.window.RegionHistory;
import io.foreshard.schemas.codec.Topic;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForeshardConfigurationTest {

    private static final Region EU = new Region("eu-west");
    private static final Region US = new Region("us-east");

    @TempDir
    Path folder;

    @Test
    void the_example_loads_once_its_secrets_are_there() {
        Map<String, String> environment = new TreeMap<>();
        for (String secret : List.of(
                "PARTITIONS_EU_WEST_1_PASSWORD",
                "PARTITIONS_US_EAST_1_PASSWORD",
                "PARTITIONS_AP_SOUTH_1_PASSWORD",
                "KAFKA_PASSWORD",
                "ETCD_PASSWORD",
                "SIDECAR_USERS_SHOP_PASSWORD",
                "SIDECAR_USERS_LEDGER_PASSWORD")) {
            environment.put("FORESHARD_" + secret, "secret-" + secret);
        }
        ForeshardConfiguration configuration =
                ConfigurationLoader.load(Path.of("../../docs/foreshard.example.yaml"), environment);
        assertEquals(3, configuration.toTopology().regions().size());
        assertEquals(Duration.ofMillis(210), configuration.toTopology().maxRoundTrip());
        assertEquals(32, configuration.kafka().settings(Topic.ACCESS_LOGS).partitions());
        assertEquals(3, configuration.kafka().settings(Topic.SHARD_MAP).replicationFactor());
        assertTrue(configuration.kafka().clientProperties(EU).toString().contains("secret-KAFKA"));
        assertEquals(SidecarSettings.Mode.STRICT, user(configuration, "ledger").modeOrNull());
        assertFalse(configuration.toString().contains("secret-"), configuration.toString());
    }

    @Test
    void defaults_fill_what_is_not_given_and_overrides_by_region_apply() {
        ForeshardConfiguration configuration = small(folder).toConfiguration(Map.of());
        assertEquals(Duration.ofHours(1), configuration.analyzer().window());
        assertEquals(TimeScale.REAL, configuration.timeScale());
        assertEquals(List.of(EU), configuration.controlPlaneRegions());
        PartitionConfiguration partition =
                configuration.partition(new PartitionId("eu-1")).orElseThrow();
        assertEquals(new Endpoint("127.0.0.1", 5432), partition.endpointFrom(EU));
        assertEquals(new Endpoint("127.0.0.1", 6000), partition.endpointFrom(US));
        assertEquals("foreshard", partition.database());
        assertEquals(Optional.empty(), configuration.cache(EU));
        assertEquals("access-logs", configuration.kafka().name(Topic.ACCESS_LOGS));
    }

    @Test
    void a_document_survives_being_written_and_read_and_only_the_user_may_read_it() throws IOException {
        Path file = folder.resolve("foreshard.yaml");
        small(folder)
                .set("timeScale.factor", 2880)
                .set("timeScale.clockOrigin", Instant.parse("2026-07-01T00:00:00.123Z"))
                .set("partitions.eu-1.password", new Secret("123: \"#x"))
                .write(file);
        ForeshardConfiguration configuration = ConfigurationLoader.load(file, Map.of());
        assertEquals(2880, configuration.timeScale().factor());
        assertEquals(
                Optional.of(new Secret("123: \"#x")),
                configuration.partition(new PartitionId("eu-1")).orElseThrow().password());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void the_environment_overrides_the_file() {
        ForeshardConfiguration configuration = small(folder)
                .set("analyzer.window", "2h")
                .toConfiguration(Map.of(
                        "FORESHARD_ANALYZER_WINDOW", "30m",
                        "FORESHARD_PARTITIONS_EU_1_PORT", "5433",
                        "FORESHARD_KAFKA_BOOTSTRAP_SERVERS", "a:1, b:2",
                        "FORESHARD_KAFKA_SECURITY_PROTOCOL", "ssl",
                        "FORESHARD_HOME", "/somewhere"));
        assertEquals(Duration.ofMinutes(30), configuration.analyzer().window());
        assertEquals(
                5433,
                configuration
                        .partition(new PartitionId("eu-1"))
                        .orElseThrow()
                        .endpointFrom(EU)
                        .port());
        assertEquals("a:1,b:2", configuration.kafka().bootstrapServersFrom(EU));
    }

    @Test
    void a_secret_comes_from_a_file_beside_the_configuration() throws IOException {
        Files.writeString(folder.resolve("etcd-password"), "s3cret\n");
        ForeshardConfiguration configuration =
                small(folder).set("etcd.passwordFile", "etcd-password").toConfiguration(Map.of());
        assertEquals(Optional.of(new Secret("s3cret")), configuration.etcd().password());
        ConfigurationException refusal = assertThrows(
                ConfigurationException.class,
                () -> small(folder).set("etcd.passwordFile", "missing").toConfiguration(Map.of()));
        assertEquals(List.of("etcd.passwordFile"), pathsOf(refusal));
    }

    @Test
    void every_violation_is_named_at_once() {
        ConfigurationDocument document = small(folder)
                .set("analyzer.windw", "1h")
                .set("analyzer.horizon", "90m")
                .set("analyzer.lateness", "soon")
                .set("planner.scoreHigh", 7)
                .set("partitions.eu-1.region", "eu-wset")
                .set("partitions.eu-2.region", "us-east")
                .set("kafka.securityProtocol", "sasl-ssl")
                .set("kafka.topics.acces-logs.partitions", 3)
                .set("sidecar.users.shop.defaultMode", "strict")
                .set("shardMap.operationRetryWindow", "9s")
                .set("roundTrips.eu-west.mars", "20m");
        ConfigurationException refusal = assertThrows(
                ConfigurationException.class,
                () -> document.toConfiguration(Map.of("FORESHARD_ANALYZER_WINDO", "1h", "FORESHARD_ETCD_PREFIX", "x")));
        List<String> expected = new ArrayList<>(List.of(
                "analyzer.horizon",
                "analyzer.lateness",
                "analyzer.windw",
                "environment FORESHARD_ANALYZER_WINDO",
                "etcd.prefix",
                "kafka.password",
                "kafka.topics.acces-logs",
                "kafka.username",
                "partitions.eu-1.region",
                "partitions.eu-2.host",
                "partitions.eu-2.kind",
                "partitions.eu-2.port",
                "planner.scoreHigh",
                "roundTrips.eu-west.mars",
                "roundTrips.eu-west.mars",
                "shardMap.operationRetryWindow",
                "sidecar.users.shop.password"));
        expected.remove("roundTrips.eu-west.mars");
        assertEquals(expected, pathsOf(refusal).stream().distinct().toList());
        assertTrue(refusal.getMessage().contains("Did you mean 'window'?"), refusal.getMessage());
        assertTrue(refusal.getMessage().contains("Did you mean 'eu-west'?"), refusal.getMessage());
        assertTrue(refusal.getMessage().contains("0 to 1"), refusal.getMessage());
    }

    @Test
    void a_missing_or_broken_file_gives_one_clear_message() throws IOException {
        Path file = folder.resolve("foreshard.yaml");
        ConfigurationException missing =
                assertThrows(ConfigurationException.class, () -> ConfigurationLoader.load(file, Map.of()));
        assertTrue(missing.getMessage().contains("expected an existing file"), missing.getMessage());
        Files.writeString(file, "regions: [a\nx: :");
        ConfigurationException broken =
                assertThrows(ConfigurationException.class, () -> ConfigurationLoader.load(file, Map.of()));
        assertTrue(broken.getMessage().contains("line "), broken.getMessage());
        Files.writeString(file, "regions: [a]\nregions: [b]\n");
        assertThrows(ConfigurationException.class, () -> ConfigurationLoader.load(file, Map.of()));
        Files.writeString(file, "");
        assertThrows(ConfigurationException.class, () -> ConfigurationLoader.load(file, Map.of()));
    }

    @Test
    void secrets_are_not_shown_in_violations() {
        ConfigurationException refusal = assertThrows(
                ConfigurationException.class,
                () -> small(folder)
                        .set("partitions.eu-1.password", List.of("hidden"))
                        .set("regions", List.of("EU"))
                        .toConfiguration(Map.of()));
        assertFalse(refusal.getMessage().contains("hidden"), refusal.getMessage());
    }

    @Test
    void an_empty_environment_variable_is_refused_where_a_value_is_needed() {
        ConfigurationException refusal = assertThrows(
                ConfigurationException.class,
                () -> small(folder)
                        .toConfiguration(
                                Map.of("FORESHARD_EXECUTOR_CONCURRENCY", "", "FORESHARD_PARTITIONS_EU_1_HOST", "")));
        assertEquals(List.of("executor.concurrency", "partitions.eu-1.host"), pathsOf(refusal));
        assertTrue(
                refusal.getMessage()
                        .contains("partitions.eu-1.host is empty; expected text. Give the environment variable"
                                + " FORESHARD_PARTITIONS_EU_1_HOST a value or unset it."),
                refusal.getMessage());
    }

    @Test
    void an_empty_password_variable_is_an_empty_password_with_a_warning() {
        ConfigurationDocument document = small(folder).set("partitions.eu-1.password", new Secret("s3cret"));
        Map<String, String> environment = Map.of("FORESHARD_PARTITIONS_EU_1_PASSWORD", "");
        assertEquals(
                Optional.of(new Secret("")),
                document.toConfiguration(environment)
                        .partition(new PartitionId("eu-1"))
                        .orElseThrow()
                        .password());
        assertEquals(
                List.of(
                        "The environment variable FORESHARD_PARTITIONS_EU_1_PASSWORD is empty, so"
                                + " partitions.eu-1.password is empty, whatever the file says. Unset the variable if that is not meant."),
                document.warnings(environment));
    }

    @Test
    void an_empty_variable_causes_no_warning_where_empty_is_the_default() {
        ConfigurationDocument document = small(folder).set("kafka.topicPrefix", "test-");
        Map<String, String> environment = Map.of("FORESHARD_KAFKA_TOPIC_PREFIX", "");
        assertEquals("", document.toConfiguration(environment).kafka().topicPrefix());
        assertEquals(List.of(), document.warnings(environment));
    }

    @Test
    void a_user_with_an_empty_password_cannot_have_the_right_to_scripts() {
        ConfigurationDocument document = small(folder)
                .set("sidecar.users.alice.password", new Secret(""))
                .set("sidecar.allowAnonymous", true)
                .set("sidecar.users.alice.scripts", true);
        Exception refusal = assertThrows(RuntimeException.class, () -> document.toConfiguration(Map.of()));
        assertTrue(String.valueOf(refusal.getMessage()).contains("since this user may run scripts"));
    }

    @Test
    void the_error_for_a_list_shows_the_element_that_is_wrong() {
        Map<String, String> environment = Map.of("FORESHARD_SIDECAR_KEY_RULES", "good:{customer},bad:{user}");
        String message = String.valueOf(
                assertThrows(RuntimeException.class, () -> small(folder).toConfiguration(environment))
                        .getMessage());
        assertTrue(message.contains("bad:{user}") && !message.contains("good:"), message);
    }

    @Test
    void a_password_that_looks_like_a_variable_is_taken_literally_and_not_logged() {
        ConfigurationDocument document = small(folder).set("partitions.eu-1.password", "${Xy7}");
        assertEquals(
                Optional.of(new Secret("${Xy7}")),
                document.toConfiguration(Map.of())
                        .partition(new PartitionId("eu-1"))
                        .orElseThrow()
                        .password());
        assertEquals(
                List.of(
                        "partitions.eu-1.password looks like a variable and is taken literally. Variables are not replaced"
                                + " in the file; set the environment variable FORESHARD_PARTITIONS_EU_1_PASSWORD instead."),
                document.warnings(Map.of()));
    }

    @Test
    void a_variable_with_a_misspelt_section_causes_a_warning() {
        Map<String, String> environment = Map.of("FORESHARD_ANALYSER_WINDOW", "30m", "FORESHARD_REGION", "eu-west");
        assertEquals(small(folder).toConfiguration(Map.of()), small(folder).toConfiguration(environment));
        assertEquals(
                List.of("The environment variable FORESHARD_ANALYSER_WINDOW has no effect."
                        + " Did you mean 'FORESHARD_ANALYZER_WINDOW'?"),
                small(folder).warnings(environment));
    }

    @Test
    void only_a_postgresql_has_several_hosts() {
        assertEquals(
                "pg-1,pg-2:5433",
                small(folder)
                        .set("partitions.eu-1.host", "pg-1,pg-2:5433")
                        .set("partitions.eu-1.tls.enabled", true)
                        .toConfiguration(Map.of())
                        .partition(new PartitionId("eu-1"))
                        .orElseThrow()
                        .endpointFrom(new Region("eu-west"))
                        .host());
        ConfigurationException refusal = assertThrows(
                ConfigurationException.class,
                () -> small(folder)
                        .set("partitions.eu-1.kind", "redis")
                        .set("partitions.eu-1.host", "redis-1,redis-2")
                        .set("partitions.eu-1.tls.enabled", true)
                        .toConfiguration(Map.of()));
        assertEquals(List.of("partitions.eu-1.host"), pathsOf(refusal));
    }

    @Test
    void patterns_that_match_no_key_cause_a_warning() {
        for (String pattern : List.of("~c1:*", "%RW~c1:*", "%W~c1:*", "%r~c1:*", "c[12]:*", "[]", "", "%R~")) {
            ConfigurationDocument document = withPatterns(List.of("c2:*", pattern));
            assertEquals(
                    List.of("c2:*", pattern),
                    user(document.toConfiguration(Map.of()), "alice").keyPatterns());
            List<String> warnings = document.warnings(Map.of());
            assertEquals(1, warnings.size(), pattern);
            assertTrue(warnings.get(0).startsWith("'" + pattern + "' in sidecar.users.alice.keyPatterns"), pattern);
        }
        List<String> good = List.of("*", "%R~c1:*", "c1:50%~", "c?:*", "\\~c1:*", "c\\[1]:*");
        assertEquals(
                good,
                user(withPatterns(good).toConfiguration(Map.of()), "alice").keyPatterns());
        assertEquals(List.of(), withPatterns(good).warnings(Map.of()));
    }

    private static SidecarSettings.User user(ForeshardConfiguration configuration, String name) {
        return Objects.requireNonNull(configuration.sidecar().users().get(name));
    }

    private ConfigurationDocument withPatterns(List<String> patterns) {
        return small(folder)
                .set("sidecar.users.alice.password", new Secret("s3cret"))
                .set("sidecar.users.alice.keyPatterns", patterns);
    }

    @Test
    void unknown_options_of_file_and_environment_are_refused_together() {
        Map<String, String> environment = Map.of(
                "FORESHARD_ACCESS_LOGS_FOLDER", "/var/log",
                "FORESHARD_CONSOLE_COLOUR", "blue",
                "FORESHARD_PLANNER_SCORE_LOW", "0.02");
        ConfigurationException refusal = assertThrows(
                ConfigurationException.class,
                () -> small(folder).set("executor.retryLimit", 3).toConfiguration(environment));
        assertEquals(
                List.of(
                        "environment FORESHARD_ACCESS_LOGS_FOLDER",
                        "environment FORESHARD_CONSOLE_COLOUR",
                        "environment FORESHARD_PLANNER_SCORE_LOW",
                        "executor.retryLimit"),
                pathsOf(refusal));
    }

    @Test
    void values_beyond_the_effective_range_are_replaced_with_a_warning() {
        ConfigurationDocument document = small(folder)
                .set("analyzer.anomalyRate", 0)
                .set("analyzer.window", "36s")
                .set("analyzer.horizon", "90d")
                .set("analyzer.historyWindows", 100_000)
                .set("planner.moveCostRoundTrips", 0);
        AnalyzerConfiguration extreme = document.toConfiguration(Map.of()).analyzer();
        assertEquals(Duration.ofHours(10), extreme.horizon());
        assertEquals(RegionHistory.MAX_CAPACITY, extreme.historyWindows());
        assertEquals(1e-6, extreme.anomaliesPerItemDay());
        assertEquals(
                List.of(
                        "analyzer.anomalyRate is 0, but 0.000001 is used: its effective range is 0.000001 to 1.",
                        "analyzer.historyWindows is 100000, but 4096 is used: its effective range is 8 to 4096.",
                        "planner.moveCostRoundTrips is 0, but 0.001 is used: its effective range is 0.001 to 10000.",
                        "analyzer.horizon is 90d, but 10h is used: a forecast reaches at most 1000 times analyzer.window ahead."),
                document.warnings(Map.of()));
        assertEquals(
                1,
                small(folder)
                        .set("analyzer.anomalyRate", 1000)
                        .toConfiguration(Map.of())
                        .analyzer()
                        .anomaliesPerItemDay());
    }

    @Test
    void defaults_and_values_at_the_limits_cause_no_warning() {
        assertEquals(List.of(), small(folder).warnings(Map.of()));
        ConfigurationDocument document = small(folder)
                .set("analyzer.anomalyRate", 1)
                .set("analyzer.horizon", "1000h")
                .set("analyzer.historyWindows", 4096);
        assertEquals(List.of(), document.warnings(Map.of()));
    }

    @Test
    void a_configuration_can_be_shipped_to_another_process() throws IOException, ClassNotFoundException {
        ForeshardConfiguration configuration = small(folder).toConfiguration(Map.of());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(configuration);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            assertEquals(configuration, in.readObject());
        }
    }

    @Test
    void durations_and_sizes_are_read_back_as_written() {
        assertEquals(Duration.ofDays(7), DurationText.parse("7d"));
        assertEquals("90m", DurationText.format(Duration.ofMinutes(90)));
        assertEquals("0s", DurationText.format(Duration.ZERO));
        assertEquals(64L << 20, SizeText.parse("64MiB"));
        assertEquals(1536L << 30, SizeText.parse("1536GiB"));
        assertEquals(512, SizeText.parse("512"));
        assertThrows(IllegalArgumentException.class, () -> DurationText.parse("5"));
        assertThrows(IllegalArgumentException.class, () -> SizeText.parse("5MB"));
    }
}
