package io.foreshard.stack.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class FaultKindTest {

    @Test
    void every_kind_is_described_and_can_be_chosen_by_its_name() throws IOException {
        String page = Files.readString(Path.of("../../docs/development/testing.md"));
        for (FaultKind kind : FaultKind.values()) {
            assertTrue(
                    page.contains("`" + kind.label() + "`"), kind.label() + " is not in docs/development/testing.md");
            assertEquals(kind, FaultKind.parse(kind.label()));
        }
    }

    @Test
    void another_name_is_refused_with_those_there_are() {
        String message = assertThrows(IllegalArgumentException.class, () -> FaultKind.parse("etcd-ful"))
                .getMessage();
        assertTrue(String.valueOf(message).contains("etcd-full, store-full"), message);
    }
}
