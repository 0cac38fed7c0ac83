package io.foreshard.benchmarks.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** CPU time of a process, user and system, as Linux counts it in {@code /proc/PID/stat}. */
public final class ProcessCpu {

    /** USER_HZ, the same on every Linux that Java runs on. */
    private static final double TICKS_PER_SECOND = 100;

    /** As HotSpot names its threads, and Linux cuts names. */
    private static final Pattern COMPILER = Pattern.compile("\\(C[12] Compiler");

    private static final int USER = 11;
    private static final int SYSTEM = 12;
    private static final int SYSTEM_OF_ENDED_CHILDREN = 14;

    private ProcessCpu() {}

    /** Seconds used since its start. */
    public static double seconds(long processId) throws IOException {
        return parse(Files.readString(Path.of("/proc", Long.toString(processId), "stat")));
    }

    /** Returns the seconds of a process and of its children, whether they live or have ended. PostgreSQL has one for each connection. */
    public static double secondsWithChildren(long processId) throws IOException {
        return ProcessFamily.read(processId, "stat").stream()
                .mapToDouble(stat -> sumUpTo(SYSTEM_OF_ENDED_CHILDREN, stat))
                .sum();
    }

    /**
     * Seconds that the compilers of a JVM have used since its start, those of their threads that still live: the JVM must keep them
     * ({@code -XX:-UseDynamicNumberOfCompilerThreads}). 0 where there is no Linux.
     */
    public static double compilerSeconds(long processId) {
        Path tasks = Path.of("/proc", Long.toString(processId), "task");
        if (!Files.isDirectory(tasks)) {
            return 0;
        }
        try (Stream<Path> threads = Files.list(tasks)) {
            return threads.mapToDouble(ProcessCpu::compilerSeconds).sum();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + tasks, e);
        }
    }

    private static double compilerSeconds(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            return COMPILER.matcher(stat).find() ? parse(stat) : 0;
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw new UncheckedIOException("cannot read " + thread, e);
            }
            return 0; // the thread has ended meanwhile
        }
    }

    static double parse(String stat) {
        return sumUpTo(SYSTEM, stat);
    }

    /** The name in parentheses may hold anything, so fields count from behind it. */
    private static double sumUpTo(int lastField, String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Arrays.stream(fields, USER, lastField + 1)
                        .mapToLong(Long::parseLong)
                        .sum()
                / TICKS_PER_SECOND;
    }
}
