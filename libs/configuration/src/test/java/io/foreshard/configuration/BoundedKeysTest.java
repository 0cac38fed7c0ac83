package io.foreshard.configuration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.BoundedKeys.Caching;
import io.foreshard.core.keys.KeyRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BoundedKeysTest {

    private static final String REST = """
            regions: [eu-west]
            kafka: {bootstrapServers: "127.0.0.1:2"}
            etcd: {endpoints: ["127.0.0.1:3"]}
            partitions: {one: {region: eu-west, kind: postgres, host: 127.0.0.1, port: 1}}
            caches: {eu-west: {host: 127.0.0.1, port: 4}}
            """;

    @TempDir
    Path folder;

    private ForeshardConfiguration load(String options, Map<String, String> environment) throws IOException {
        Path file = Files.writeString(folder.resolve("foreshard.yaml"), REST + "sidecar: {" + options + "}");
        return ConfigurationLoader.load(file, environment);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                                     | sess:a       | ON_REQUEST
            ''                                                                     | plain        | NEVER
            boundedKeys: ["*:profile"]                                             | 42:profile   | BY_DEFAULT
            boundedKeys: ["*:profile"]                                             | 42:profile:x | ON_REQUEST
            boundedKeys: ["*:profile", "zoë-?"]                                    | zoë-1        | BY_DEFAULT
            keyRules: ["u:{customer}:*"]                                           | u:42:profile | NEVER
            keyRules: ["u:{customer}:*"], boundedKeys: ["*:profile"]               | u:42:profile | BY_DEFAULT
            keyRules: ["u:{customer}:*"], boundedKeys: ["*:profile"]               | u:42:lock    | NEVER
            keyRules: ["u:{customer}:* strict hash"], boundedKeys: ["*"]           | u:42:profile | NEVER
            keyRules: ["u:{customer}:* bounded"]                                   | u:42:cart    | BY_DEFAULT
            keyRules: [{rule: "u:{customer}:*", staleIfError: 1h}]                 | u:42:cart    | BY_DEFAULT
            keyRules: [{keys: "*:kept", staleIfError: 1h}]                         | 42:kept      | BY_DEFAULT
            keyRules: ["sess:{customer}", {keys: "*", staleIfError: 1h}]           | sess:a       | NEVER
            keyRules: [{keys: "prices", staleIfError: 1h}], boundedKeys: [prices]  | prices       | BY_DEFAULT
            """)
    void a_key_and_its_stored_item_are_cached_as_the_user_has_said(String options, String name, Caching expected)
            throws IOException {
        BoundedKeys keys = load(options, Map.of()).sidecar().boundedKeys();
        byte[] key = name.getBytes(UTF_8);
        KeyRules.Mapped mapped = keys.rules().map(0, key);

        assertEquals(expected, keys.of(key, mapped));
        assertEquals(expected, keys.of(mapped.item()));
        if (keys.rules().isPlain(0, key)) {
            assertEquals(expected, keys.ofPlain(key));
        }
    }

    @Test
    void the_patterns_are_no_part_of_the_rules_identity_and_restart_only_sidecars() throws IOException {
        ForeshardConfiguration without = load("keyRules: ['sess:{customer} strict']", Map.of());
        ForeshardConfiguration with = load(
                "keyRules: ['sess:{customer} strict']", Map.of("FORESHARD_SIDECAR_BOUNDED_KEYS", "*:profile,*:theme"));

        assertEquals(List.of("*:profile", "*:theme"), with.sidecar().boundedKeyPatterns());
        assertEquals("[sess:{customer}]", with.sidecar().keyRules().toString());
        assertEquals(StartOptions.ofExecutor(without), StartOptions.ofExecutor(with));
        assertEquals(
                List.of("sidecar.boundedKeys"),
                StartOptions.ofSidecar(with).differencesFrom(StartOptions.ofSidecar(without)));
    }

    @Test
    void a_default_mode_that_would_cancel_the_patterns_is_refused() throws IOException {
        String patterns = "boundedKeys: ['*:profile'], ";
        String message = assertThrows(
                        ConfigurationException.class, () -> load(patterns + "defaultMode: strict", Map.of()))
                .getMessage();
        assertTrue(message.contains("sidecar.defaultMode is 'strict'"), message);

        String forOneUser = patterns + "users: {ledger: {password: secret, defaultMode: strict}}";
        assertEquals(List.of("*:profile"), load(forOneUser, Map.of()).sidecar().boundedKeyPatterns());
    }

    @Test
    void a_pattern_that_is_too_long_is_refused_with_its_option() {
        String options = "boundedKeys: [" + "x".repeat(1025) + "]";
        String message = assertThrows(ConfigurationException.class, () -> load(options, Map.of()))
                .getMessage();
        assertTrue(message.contains("sidecar.boundedKeys"), message);
    }
}
