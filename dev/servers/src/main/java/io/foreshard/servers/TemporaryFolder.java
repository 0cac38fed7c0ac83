package io.foreshard.servers;

import io.foreshard.servers.ServerException.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A folder that every system user can pass through, deleted when closed. It lies in the folder that {@code FORESHARD_TEST_TMPDIR} names, or else in the
 * system's temporary one.
 */
public record TemporaryFolder(Path path) implements AutoCloseable {

    private static final int ATTEMPTS = 5;

    /** @param prefix starts the folder's name */
    public static TemporaryFolder create(String prefix) {
        return Disk.attempt("create a temporary folder", () -> {
            String parent = Optional.ofNullable(System.getenv("FORESHARD_TEST_TMPDIR"))
                    .filter(name -> !name.isBlank())
                    .orElse(System.getProperty("java.io.tmpdir"));
            Path path = Files.createTempDirectory(Path.of(parent).toAbsolutePath(), prefix + "-");
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx--x--x"));
            return new TemporaryFolder(path);
        });
    }

    public Path resolve(String name) {
        return path.resolve(name);
    }

    @Override
    public void close() {
        delete(path);
    }

    /**
     * Deletes a file, or a folder with all that is in it, if it is there.
     *
     * @throws ServerException if something in it cannot be deleted
     */
    public static void delete(Path folder) {
        for (int attempt = 1; ; attempt++) {
            try {
                deleteOnce(folder);
                return;
            } catch (IOException | UncheckedIOException e) {
                // A process that has just been killed may have left one more file behind the listing.
                if (attempt == ATTEMPTS) {
                    throw new ServerException(Reason.FOLDER, "cannot delete " + folder + ": " + e.getMessage(), e);
                }
            }
        }
    }

    private static void deleteOnce(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                // What a dying process deleted itself is gone already.
                Files.deleteIfExists(file);
            }
        }
    }
}
