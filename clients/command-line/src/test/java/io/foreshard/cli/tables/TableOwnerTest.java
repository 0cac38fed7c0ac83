package io.foreshard.cli.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.cli.CommandFailure;
import io.foreshard.configuration.Secret;
import io.foreshard.core.PartitionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
