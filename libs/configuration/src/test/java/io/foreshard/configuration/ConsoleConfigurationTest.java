package io.foreshard.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.configuration.document.ConfigurationDocument;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleConfigurationTest {

    private static final String TOKEN = "0123456789abcdef";

    private final ConfigurationDocument document = ConfigurationDocument.empty(Path.of("."))
            .set("regions", List.of("eu-west"))
            .set("partitions.eu-1.region", "eu-west")
            .set("partitions.eu-1.kind", "redis")
            .set("partitions.eu-1.host", "127.0.0.1")
            .set("partitions.eu-1.port", 6379)
            .set("kafka.bootstrapServers", List.of("127.0.0.1:9092"))
            .set("etcd.endpoints", List.of("127.0.0.1:2379"));

    @Test
    void theConsoleStaysOnLoopbackWhereverTheExecutorListens() {
        document.set("executor.bindAddress", "0.0.0.0");
        assertEquals("127.0.0.1", console().bindAddress());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "192.0.2.7", "127.example.org", "localhost.example.org"})
    void anotherAddressNeedsAToken(String address) {
        document.set("console.bindAddress", address);
        assertEquals(List.of("console.bindAddress"), refusedOptions());

        document.set("console.users.ana.token", TOKEN);
        assertEquals(address, console().bindAddress());
    }

    @Test
    void hostNamesNeedATokenAndHaveNoPort() {
        document.set("console.hostNames", List.of("console.example.org"));
        assertEquals(List.of("console.hostNames"), refusedOptions());

        document.set("console.users.ana.token", TOKEN);
        assertEquals(List.of("console.example.org"), console().hostNames());

        document.set("console.hostNames", List.of("console.example.org:443"));
        assertEquals(List.of("console.hostNames"), refusedOptions());
    }

    @Test
    void aUserOnlyReadsUnlessItsRoleSaysOtherwise() {
        document.set("console.users.ana.token", TOKEN);
        assertEquals(
                List.of(ConsoleConfiguration.Role.VIEWER),
                console().users().values().stream()
                        .map(ConsoleConfiguration.User::role)
                        .toList());
    }

    @Test
    void aMissingShortOrSharedTokenIsRefusedWithoutBeingShown() {
        document.set("console.users.ana.token", TOKEN)
                .set("console.users.ben.token", TOKEN)
                .set("console.users.cleo.token", TOKEN.substring(1))
                .set("console.users.dan.role", "operator");
        assertEquals(
                List.of("console.users.ben.token", "console.users.cleo.token", "console.users.dan.token"),
                refusedOptions());
    }

    private ConsoleConfiguration console() {
        return document.toConfiguration(Map.of()).console();
    }

    private List<String> refusedOptions() {
        ConfigurationException refusal = assertThrows(ConfigurationException.class, this::console);
        assertFalse(String.valueOf(refusal.getMessage()).contains(TOKEN.substring(1)), refusal.getMessage());
        return refusal.violations().stream().map(Violation::path).sorted().toList();
    }
}
