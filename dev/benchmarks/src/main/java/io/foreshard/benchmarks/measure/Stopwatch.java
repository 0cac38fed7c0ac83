package io.foreshard.benchmarks.measure;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Measures from its making on. Immutable. */
public final class Stopwatch {

    private static final OperatingSystemMXBean SYSTEM =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    private final long cpuNanos = cpuNanos();

    /** This is read last, because the CPU time takes a third of a millisecond to read. */
    private final long wallNanos = System.nanoTime();

    public Speed after(long events) {
        return new Speed(events, (cpuNanos() - cpuNanos) / 1e9, (System.nanoTime() - wallNanos) / 1e9);
    }

    public double seconds() {
        return (System.nanoTime() - wallNanos) / 1e9;
    }

    /** The CPU time excludes JIT compilation, which matters for a job that has just started but not for one that runs for months. */
    private static long cpuNanos() {
        return SYSTEM.getProcessCpuTime()
                - (long) (1e9
                        * ProcessCpu.compilerSeconds(ProcessHandle.current().pid()));
    }
}
