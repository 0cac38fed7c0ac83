package io.foreshard.operations.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.Region;
import io.foreshard.operations.Servers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdvisedHomesTest {

    /** A check that waited for etcd's own timeout would return that as its failure. */
    @Test
    void aSilentEtcdLeavesTheAdviceUncheckedWhenTheBudgetEnds(@TempDir Path folder) throws IOException {
        Advice advice = new Advice(
                List.of(new AdvisedMove(
                        Instant.EPOCH, "anna", "cart", "eu", "us", 100, AdvisedMove.Basis.UNCHECKED, "a run")),
                null);
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Path file = Files.writeString(
                    folder.resolve("foreshard.yaml"), """
                    regions: [eu]
                    kafka: {bootstrapServers: ["127.0.0.1:PORT"]}
                    etcd: {endpoints: ["127.0.0.1:PORT"]}
                    partitions: {eu-1: {region: eu, kind: redis, host: 127.0.0.1, port: PORT}}
                    """.replace("PORT", String.valueOf(silent.getLocalPort())));

            try (Servers servers =
                    new Servers(ConfigurationDocument.read(file).toConfiguration(Map.of()), new Region("eu"))) {
                assertEquals(advice, new AdvisedHomes(servers, Duration.ofMillis(200)).check(advice, Instant.now()));
            }
        }
    }
}
