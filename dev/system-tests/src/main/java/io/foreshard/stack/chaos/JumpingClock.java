package io.foreshard.stack.chaos;

import io.foreshard.runtime.DaemonThreads;
import io.foreshard.servers.Disk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The system's clock and an offset from a file in the run folder, which another process may change. Thread-safe. */
final class JumpingClock implements InstantSource {

    private static final long POLL_MILLIS = 100;

    private final Path file;
    private volatile long offsetMillis;

    JumpingClock(Path file) {
        this.file = file;
        read();
        var _ = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("jumping-clock"))
                .scheduleWithFixedDelay(this::read, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Where the clock of a region's sidecar finds its offset. */
    static Path file(Path runFolder, String region) {
        return runFolder.resolve("clock-offset-" + region);
    }

    /** Lets the clocks that read this file jump. */
    static void jump(Path file, Duration offset) {
        Path next = file.resolveSibling(file.getFileName() + ".next");
        Disk.attempt("write " + next, () -> Files.writeString(next, Long.toString(offset.toMillis())));
        Disk.attempt("write " + file, () -> Files.move(next, file, StandardCopyOption.ATOMIC_MOVE));
    }

    private void read() {
        String text = Files.exists(file) ? Disk.attempt("read " + file, () -> Files.readString(file)) : "0";
        offsetMillis = Long.parseLong(text);
    }

    @Override
    public Instant instant() {
        return Instant.now().plusMillis(offsetMillis);
    }
}
