package io.foreshard.benchmarks.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The memory of a process, as Linux counts it in {@code /proc}. */
public final class ProcessMemory {
    private ProcessMemory() {}

    /** Returns the resident memory of a process and its children. A page that several processes share is divided among them. */
    public static long bytesWithChildren(long processId) throws IOException {
        return ProcessFamily.read(processId, "smaps_rollup").stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith("Pss:"))
                .mapToLong(ProcessMemory::bytesOf)
                .sum();
    }

    private static long bytesOf(String line) {
        return Long.parseLong(line.replaceAll("\\D", "")) * 1024;
    }

    /** Returns the most memory that was resident since the start of the process. */
    public static long peakResidentBytes(long processId) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(processId), "status")).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(ProcessMemory::bytesOf)
                .findFirst()
                .orElse(0);
    }
}
