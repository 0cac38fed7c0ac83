package io.foreshard.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as people write them. */
class ConfigurationFileTest {

    private static final String REST = """
            regions: [eu-west]
            kafka: {bootstrapServers: "127.0.0.1:2"}
            etcd: {endpoints: ["127.0.0.1:3"]}
            """;

    private static final String STORE = "region: eu-west, kind: postgres, host: 127.0.0.1, port: 1";

    @TempDir
    Path folder;

    private ForeshardConfiguration load(String yaml, Map<String, String> environment) throws IOException {
        Path file = folder.resolve("foreshard.yaml");
        Files.writeString(file, yaml);
        return ConfigurationLoader.load(file, environment);
    }

    private PartitionConfiguration partition(String options) throws IOException {
        return load(REST + "partitions: {one: {" + STORE + ", " + options + "}}", Map.of())
                .partition(new PartitionId("one"))
                .orElseThrow();
    }

    private String refusal(String yaml) {
        return assertThrows(ConfigurationException.class, () -> load(yaml, Map.of()))
                .getMessage();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0123", "007", "1.10", "1e5", "12_34", "+4930", "no", "2026-01-05"})
    void text_that_looks_like_something_else_stays_as_it_is_written(String text) throws IOException {
        PartitionConfiguration partition = partition("password: " + text + ", user: " + text + ", database: " + text);
        assertEquals(text, partition.password().orElseThrow().value());
        assertEquals(text, partition.user().orElseThrow());
        assertEquals(text, partition.database());
    }

    @Test
    void numbers_may_have_underscores_as_in_yaml() throws IOException {
        assertEquals(1_000_000_000, partition("capacity: 1_000_000_000").capacityBytes());
        assertEquals(16, partition("maximumConnections: 1_6").maximumConnections());
    }

    @Test
    void an_ignored_slot_needs_a_name_that_postgres_allows() throws IOException {
        assertEquals(
                List.of("barman", "pg_2"),
                partition("ignoredSlots: [barman, pg_2]").ignoredSlots());
        String refusal = refusal(REST + "partitions: {one: {" + STORE + ", ignoredSlots: [slot barman]}}");
        assertTrue(refusal.contains("partitions.one.ignoredSlots") && refusal.contains("slot_name"), refusal);
    }

    @Test
    void a_blank_password_is_none_so_that_its_file_is_read() throws IOException {
        Files.writeString(folder.resolve("password.txt"), "hunter\n");
        assertEquals(
                new Secret("hunter"),
                partition("password: , passwordFile: password.txt").password().orElseThrow());
    }

    @Test
    void anchors_and_merge_keys_work_and_a_region_may_be_called_no() throws IOException {
        ForeshardConfiguration configuration = load("""
                regions: [no]
                partitions:
                  one: &base {region: no, kind: postgres, host: 127.0.0.1, port: 1, user: &login app}
                  two: {<<: *base, host: 127.0.0.2, database: *login}
                caches:
                  no: {host: 127.0.0.1, port: 4}
                kafka: {bootstrapServers: "127.0.0.1:2"}
                etcd: {endpoints: ["127.0.0.1:3"]}
                planner:
                #  cooldown: 30m
                """, Map.of());
        PartitionConfiguration two =
                configuration.partition(new PartitionId("two")).orElseThrow();
        assertEquals(
                "127.0.0.2:1 app app",
                two.connection().endpoint() + " " + two.user().orElseThrow() + " " + two.database());
        assertEquals(List.of(new Region("no")), configuration.regions());
        assertTrue(configuration.cache(new Region("no")).isPresent());
    }

    @ParameterizedTest
    @CsvSource({"yes, true", "on, true", "True, true", "off, false", "false, false"})
    void truth_values_are_those_of_yaml(String written, boolean expected) throws IOException {
        assertEquals(
                expected, partition("tls: {enabled: " + written + "}").tls().enabled());
    }

    @Test
    void an_empty_document_at_the_end_does_not_count() throws IOException {
        assertEquals(
                1,
                load(REST + "partitions: {one: {" + STORE + "}}\n---\n", Map.of())
                        .partitions()
                        .size());
    }

    @Test
    void a_file_that_is_no_yaml_is_refused_with_the_line() throws IOException {
        assertTrue(
                refusal("regions: [a]\nkafka:\n\ttopicPrefix: x\n").contains("Correct line 3"), refusal("a:\n\tb: 1"));
        assertTrue(refusal("regions: [a]\n---\nregions: [b]\n").contains("another document"));
        assertTrue(refusal("regions: [a]\nregions: [b]\n").contains("Correct line 2: found duplicate key regions"));
        Path file = folder.resolve("latin.yaml");
        Files.write(file, "# für alle\n".getBytes(StandardCharsets.ISO_8859_1));
        ConfigurationException encoding =
                assertThrows(ConfigurationException.class, () -> ConfigurationLoader.load(file, Map.of()));
        assertTrue(encoding.getMessage().contains("Save it as UTF-8"), encoding.getMessage());
        ConfigurationException noFile =
                assertThrows(ConfigurationException.class, () -> ConfigurationLoader.load(folder, Map.of()));
        assertTrue(noFile.getMessage().contains("Give the path of a file"), noFile.getMessage());
    }

    @Test
    void addresses_with_a_scheme_and_variables_in_place_of_numbers_are_refused() {
        String partition = "partitions: {one: {" + STORE + ", capacity: \"${CAPACITY}\"}}";
        String refusal = refusal(REST.replace("127.0.0.1:3", "http://127.0.0.1:3") + partition);
        assertTrue(refusal.contains("etcd.endpoints is 'http://127.0.0.1:3'; expected a list of host:port"), refusal);
        assertTrue(refusal.contains("set the environment variable FORESHARD_PARTITIONS_ONE_CAPACITY"), refusal);
    }

    @Test
    void a_region_that_is_missing_is_reported_once() {
        String refusal = refusal(REST + "partitions: {one: {" + STORE + "}}\n"
                + "caches: {sa-east: {host: localhost, port: 1}}\nsidecars: {sa-east: {port: 6400}}\n");
        assertTrue(refusal.startsWith("1 problem"), refusal);
        assertTrue(refusal.contains("Also named in sidecars.sa-east."), refusal);
    }

    /** Kubernetes sets these for services called foreshard-sidecar and foreshard-executor. */
    @Test
    void variables_of_services_in_kubernetes_are_no_options() throws IOException {
        Map<String, String> environment = Map.of(
                "FORESHARD_SIDECAR_SERVICE_HOST", "10.0.0.1",
                "FORESHARD_SIDECAR_SERVICE_PORT", "6400",
                "FORESHARD_SIDECAR_SERVICE_PORT_METRICS", "9400",
                "FORESHARD_SIDECAR_PORT", "tcp://10.0.0.1:6400",
                "FORESHARD_SIDECAR_PORT_6400_TCP", "tcp://10.0.0.1:6400",
                "FORESHARD_SIDECAR_PORT_6400_TCP_PORT", "6400",
                "FORESHARD_EXECUTOR_PORT", "tcp://10.0.0.2:8090",
                "FORESHARD_PARTITIONS_AN_SERVICE_HOST", "database",
                "FORESHARD_PARTITIONS_AN_SERVICE_TLS_ENABLED", "true",
                "FORESHARD_PARTITIONS_AN_SERVICE_PORT", "5433");
        ForeshardConfiguration configuration =
                load(REST + "executor: {port: 8091}\npartitions: {an-service: {" + STORE + "}}", environment);
        assertEquals(8091, configuration.executor().port());
        PartitionConfiguration partition =
                configuration.partition(new PartitionId("an-service")).orElseThrow();
        assertEquals("database:5433", partition.connection().endpoint().toString());
    }
}
