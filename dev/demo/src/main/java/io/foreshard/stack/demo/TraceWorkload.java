package io.foreshard.stack.demo;

import io.foreshard.core.Region;
import io.foreshard.core.StableHash;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Takes a workload from a log of accesses. A log is usually longer and wider than a demo: the regions with most accesses are taken, and of
 * these the busiest stretch of the given length.
 */
final class TraceWorkload {

    /** A log without any write gets this share of them, chosen by a hash, so that the ledger has work. */
    private static final double ASSUMED_WRITE_SHARE = 0.1;

    private TraceWorkload() {}

    /**
     * @param maxRegions of the stack, at least two
     * @param past how much of what lies before the stretch to take as history, event time
     * @param span the longest stretch that fits, event time
     * @param maxAccesses a busier stretch is cut
     * @param progress gets lines for the user
     */
    static Workload read(
            Path file,
            Charset encoding,
            int maxRegions,
            Duration past,
            Duration span,
            int maxAccesses,
            Consumer<String> progress)
            throws IOException {
        AccessLog log = AccessLog.read(file, encoding, progress);
        if (log.skipped().count() > 0) {
            progress.accept(log.skipped() + "\nskipped " + log.skipped().count() + " rows");
        }
        Set<Region> regions = largestRegions(log.accesses(), maxRegions);
        List<Access> inRegions = log.accesses().stream()
                .filter(access -> regions.contains(access.region()))
                .toList();
        int from = busiestStart(inRegions, span.toMillis());
        long start = inRegions.get(from).timestampMillis();
        List<Access> taken = inRegions.stream()
                .skip(from)
                .takeWhile(access -> access.timestampMillis() < start + span.toMillis())
                .limit(maxAccesses)
                .toList();
        boolean knowsWrites = log.accesses().stream().anyMatch(Access::isWrite);
        long end = taken.getLast().timestampMillis();
        UnaryOperator<Access> shifted = access -> new Access(
                access.timestampMillis() - start,
                access.item(),
                access.region(),
                knowsWrites ? access.isWrite() : isAssumedWrite(access));
        return new Workload(
                describe(file, log.accesses().size(), taken, regions),
                Duration.ofMillis(end - start + 1),
                inRegions.stream()
                        .limit(from)
                        .filter(access -> access.timestampMillis() >= start - past.toMillis())
                        .map(shifted)
                        .toList(),
                taken.stream().map(shifted).toList());
    }

    private static boolean isAssumedWrite(Access access) {
        return StableHash.fraction(access.item().key() + access.timestampMillis()) < ASSUMED_WRITE_SHARE;
    }

    private static Set<Region> largestRegions(List<Access> accesses, int maxRegions) {
        Map<Region, Long> sizes =
                accesses.stream().collect(Collectors.groupingBy(Access::region, Collectors.counting()));
        if (sizes.size() < 2) {
            throw new IllegalArgumentException(
                    "the trace has one region, " + sizes.keySet() + "; there is nowhere to move to");
        }
        return sizes.entrySet().stream()
                .sorted(Map.Entry.<Region, Long>comparingByValue().reversed().thenComparing(Map.Entry.comparingByKey()))
                .limit(maxRegions)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Index of the first access of the stretch of this length that holds most of them. */
    private static int busiestStart(List<Access> accesses, long spanMillis) {
        int best = 0;
        int bestCount = 0;
        int end = 0;
        for (int start = 0; start < accesses.size(); start++) {
            long until = accesses.get(start).timestampMillis() + spanMillis;
            while (end < accesses.size() && accesses.get(end).timestampMillis() < until) {
                end++;
            }
            if (end - start > bestCount) {
                best = start;
                bestCount = end - start;
            }
        }
        return best;
    }

    private static String describe(Path file, int all, List<Access> taken, Set<Region> regions) {
        long customers = taken.stream()
                .map(access -> access.item().customerId())
                .distinct()
                .count();
        return "trace " + file.getFileName() + ": " + taken.size() + " of " + all
                + " accesses, the busiest stretch from " + day(taken.get(0)) + " to " + day(taken.getLast())
                + ", " + customers + " customers, regions "
                + regions.stream().sorted().map(Region::name).collect(Collectors.joining(", "));
    }

    private static LocalDate day(Access access) {
        return LocalDate.ofInstant(Instant.ofEpochMilli(access.timestampMillis()), ZoneOffset.UTC);
    }
}
