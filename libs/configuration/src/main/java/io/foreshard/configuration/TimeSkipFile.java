package io.foreshard.configuration;

import io.foreshard.core.TimeSkip;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A skip that the processes of one machine share through a file, which holds a duration such as {@code 36h}. Each call looks for the file until it exists,
 * so that all processes skip at the same moment and none has to confirm it. Thread-safe.
 */
public final class TimeSkipFile implements TimeSkip {

    private static final long serialVersionUID = 1;

    /** This is text because Flink serializes it, which it cannot do with a {@link Path}. */
    private final String path;

    private transient volatile @Nullable Duration length;

    /** @param path must be absolute, since the processes have different working folders */
    public TimeSkipFile(String path) {
        if (!Path.of(path).isAbsolute()) {
            throw new IllegalArgumentException("'" + path + "' is not an absolute path");
        }
        this.path = path;
    }

    @Override
    public Duration length() {
        Duration known = length;
        if (known != null) {
            return known;
        }
        if (Files.notExists(Path.of(path))) {
            return Duration.ZERO;
        }
        try {
            known = DurationText.parse(Files.readString(Path.of(path)).strip());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read timeScale.skipFile " + path, e);
        }
        length = known;
        return known;
    }

    /** Creates the file by a rename, so that no process reads half of it. Call this once. */
    public void write(Duration chosen) throws IOException {
        Path draft = Files.writeString(Path.of(path + ".new"), DurationText.format(chosen) + "\n");
        Files.move(draft, Path.of(path), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TimeSkipFile file && path.equals(file.path);
    }

    @Override
    public int hashCode() {
        return path.hashCode();
    }

    @Override
    public String toString() {
        return path;
    }
}
