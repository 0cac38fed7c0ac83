package io.foreshard.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretTest {

    @Test
    void withoutItsFileASecretAdmitsNobodyAndLogsInWithItsLastValue(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("secret"), "first");
        Secret secret = Secret.inFile(file);
        Files.writeString(file, "second\n");
        assertEquals("second", secret.value());

        Files.writeString(file, "\n");
        assertEquals(Optional.empty(), secret.current());
        assertEquals("second", secret.value());

        Files.delete(file);
        assertEquals(Optional.empty(), secret.current());
        assertEquals("second", secret.value());
    }
}
