package io.foreshard.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NeededServersTest {

    @Test
    void commandsThatNeedADeploymentRefuseAFileForTheAnalyzerAlone(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("foreshard.yaml"),
                "regions: [eu]\nkafka: {bootstrapServers: [kafka.invalid:9092], securityProtocol: plaintext}\n");
        for (String command : List.of(
                "status",
                "explain anna",
                "history",
                "customers eu-1",
                "ledger",
                "migrations",
                "reload",
                "map get anna:cart",
                "policy list",
                "reconcile")) {
            StringWriter out = new StringWriter();
            String[] arguments = Stream.concat(
                            Stream.of(command.split(" ", -1)), Stream.of("--config", file.toString()))
                    .toArray(String[]::new);

            assertEquals(1, Foreshard.run(new PrintWriter(out, true), arguments), command);
            assertTrue(out.toString().contains("everything else needs etcd and partitions"), command + ": " + out);
        }
    }
}
