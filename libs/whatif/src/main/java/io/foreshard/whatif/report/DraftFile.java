package io.foreshard.whatif.report;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.UUID;

/** Takes the place of a file once it is complete, so that a run that fails or is interrupted leaves the former result. For one thread. */
public final class DraftFile implements Closeable {

    private final Path target;
    private final Path path;

    /** A link, a pipe or a device has to stay what it is, so it gets a copy. */
    private final boolean isRenamed;

    public DraftFile(Path file) throws IOException {
        target = file.toAbsolutePath();
        isRenamed = Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)
                || Files.notExists(target, LinkOption.NOFOLLOW_LINKS);
        if (isRenamed) {
            Files.createDirectories(target.resolveSibling(""));
            path = Files.createFile(target.resolveSibling(".draft-" + UUID.randomUUID()));
            PosixFileAttributeView former = Files.getFileAttributeView(target, PosixFileAttributeView.class);
            if (former != null && Files.exists(target)) {
                Files.setPosixFilePermissions(path, former.readAttributes().permissions());
            }
        } else {
            path = Files.createTempFile("foreshard", null);
        }
        path.toFile().deleteOnExit();
    }

    /** Where to write until {@link #commit}. */
    public Path path() {
        return path;
    }

    public void commit() throws IOException {
        if (isRenamed) {
            Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
        } else {
            try (OutputStream out = Files.newOutputStream(target)) {
                Files.copy(path, out);
            }
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(path);
    }
}
