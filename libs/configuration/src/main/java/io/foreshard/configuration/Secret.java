package io.foreshard.configuration;

import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A password or key that no log line shows: {@link #toString()} hides it. One that is kept in a file can be changed while processes run: each login
 * asks for its {@link #value()}. Thread-safe; equal if they were the same at first.
 */
public final class Secret implements Serializable {

    private static final long serialVersionUID = 1L;

    private final String first;
    private final String file;
    private final boolean deferred;
    private transient volatile @Nullable String lastRead;

    public Secret(String value) {
        this(value, "", false);
    }

    private Secret(String first, String file, boolean deferred) {
        this.deferred = deferred;
        this.first = first;
        this.file = file;
    }

    /** The content without surrounding white space. */
    public static Secret inFile(Path file) throws IOException {
        return new Secret(Files.readString(file).strip(), file.toString(), false);
    }

    /** Does not open the file before the value is asked for, so a process that never uses the secret needs no right to it. */
    public static Secret deferred(Path file) {
        return new Secret("", file.toString(), true);
    }

    /** Whether its file was left unread at the start, so that there was nothing to check. */
    public boolean isDeferred() {
        return deferred;
    }

    /**
     * Returns the secret with which to log in elsewhere. A file can be empty or missing while it is replaced, so this keeps the last value that it has read.
     * Use {@link #current()} to decide whom to admit.
     */
    public String value() {
        String value = current().orElseGet(() -> Objects.requireNonNullElse(lastRead, first));
        if (value.isEmpty() && isDeferred()) {
            throw new IllegalStateException(
                    "the secret in " + file + " is needed, but that file is missing, unreadable or empty");
        }
        return value;
    }

    /** Returns the secret with which others are admitted now. There is none while its file is missing, unreadable or empty. */
    public Optional<String> current() {
        if (file.isEmpty()) {
            return Optional.of(first);
        }
        try {
            String now = Files.readString(Path.of(file)).strip();
            if (now.isEmpty()) {
                return Optional.empty();
            }
            lastRead = now;
            return Optional.of(now);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Secret secret && first.equals(secret.first);
    }

    @Override
    public int hashCode() {
        return first.hashCode();
    }

    @Override
    public String toString() {
        return "******";
    }
}
