package io.foreshard.cli.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.cli.CommandFailure;
import io.foreshard.configuration.Secret;
import io.foreshard.core.PartitionId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class TableOwnerTest {

    @Test
    void aFolderHasAPasswordForEachPartition(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("eu-1"), "of Europe\n");

        assertEquals(
                Optional.of("of Europe"),
                TableOwner.password(folder, new PartitionId("eu-1")).map(Secret::value));
        assertEquals(
                Optional.of("of Europe"),
                TableOwner.password(file, new PartitionId("us-1")).map(Secret::value));
        assertThrows(CommandFailure.class, () -> TableOwner.password(folder, new PartitionId("us-1")));
    }

    @Test
    void aPasswordFromStandardInputServesEveryPartition() {
        TableOwner owner = CommandLine.populateCommand(new TableOwner(), "--password-file", "-");
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream("piped\n".getBytes(UTF_8)));
        try {
            assertEquals(
                    Optional.of("piped"),
                    owner.passwordFor(new PartitionId("eu-1")).map(Secret::value));
            assertEquals(
                    Optional.of("piped"),
                    owner.passwordFor(new PartitionId("us-1")).map(Secret::value));
        } finally {
            System.setIn(before);
        }
    }
}
