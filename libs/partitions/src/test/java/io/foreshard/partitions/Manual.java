package io.foreshard.partitions;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What docs/operations/security.md gives to paste. */
public final class Manual {

    private Manual() {}

    /** The lines that begin with one of these, in their order. */
    public static List<String> lines(String... beginnings) {
        try {
            List<String> found = Files.readAllLines(Path.of("../../docs/operations/security.md")).stream()
                    .filter(line -> List.of(beginnings).stream().anyMatch(line::startsWith))
                    .toList();
            if (found.size() < beginnings.length) {
                throw new IllegalStateException(
                        "docs/operations/security.md lacks " + List.of(beginnings) + ": " + found);
            }
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
