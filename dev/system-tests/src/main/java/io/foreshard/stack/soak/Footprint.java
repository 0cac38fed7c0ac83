package io.foreshard.stack.soak;

import io.foreshard.servers.Disk;
import io.foreshard.servers.JavaProgram;
import io.foreshard.stack.report.Percentiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * What a sidecar takes at one moment. Immutable.
 *
 * @param heapMebibytes of objects that are reachable
 * @param residentMebibytes of the whole process
 */
public record Footprint(double heapMebibytes, double residentMebibytes, double threads, double files) {

    /** Of heap and resident memory: a collection may leave a twentieth of the old generation as it is, and a histogram counts that. */
    private static final double TOLERATED_SHARE = 0.1;

    private static final double TOLERATED_COUNT = 8;
    private static final double MEBIBYTE = 1 << 20;

    static Footprint of(long process) throws IOException {
        String status = Files.readString(Path.of("/proc", Long.toString(process), "status"));
        return new Footprint(
                liveBytes(process) / MEBIBYTE,
                number(status, "VmRSS:") / 1024,
                number(status, "Threads:"),
                Disk.list(Path.of("/proc/" + process + "/fd"), "*").size());
    }

    static Footprint median(List<Footprint> of) {
        return new Footprint(
                median(of, Footprint::heapMebibytes),
                median(of, Footprint::residentMebibytes),
                median(of, Footprint::threads),
                median(of, Footprint::files));
    }

    private static double median(List<Footprint> of, ToDoubleFunction<Footprint> part) {
        return Percentiles.median(of.stream().mapToDouble(part).boxed().toList());
    }

    boolean hasGrownSince(Footprint before) {
        double most = 1 + TOLERATED_SHARE;
        return heapMebibytes > before.heapMebibytes * most
                || residentMebibytes > before.residentMebibytes * most
                || threads > before.threads + TOLERATED_COUNT
                || files > before.files + TOLERATED_COUNT;
    }

    /** By the histogram that a JVM makes after a full collection, so that nothing that dies young is in it. */
    public static long liveBytes(long process) {
        String total = JavaProgram.jcmd(process, "GC.class_histogram")
                .lines()
                .filter(line -> line.startsWith("Total"))
                .findFirst()
                .orElseThrow();
        return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1));
    }

    /** The first number in the line that begins so. */
    private static double number(String lines, String name) {
        return lines.lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line ->
                        Double.parseDouble(line.substring(name.length()).strip().split(" ", -1)[0]))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no " + name + " in: " + lines));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "heap %.1f MiB, resident %.0f MiB, %.0f threads, %.0f files",
                heapMebibytes,
                residentMebibytes,
                threads,
                files);
    }
}
