package io.foreshard.stack.chaos;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.foreshard.core.Region;
import io.foreshard.runtime.TextTable;
import io.foreshard.stack.chaos.TimedRequest.Outcome;
import io.foreshard.stack.report.Percentiles;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the clients saw during one outage, and which promises that breaks. Immutable.
 *
 * @param sidecarReady whether the restarted sidecar became ready during the outage
 */
record OutageResult(RegionalOutage outage, boolean sidecarReady, List<Period> periods) {

    /** A sidecar has this long to notice that a home is lost, before its latencies count. */
    static final Duration SETTLING = Duration.ofSeconds(10);

    private static final int MAX_SLOWDOWN = 2;

    /** @param p95Millis of the requests that were served after {@link #SETTLING}, or null if there are none */
    record Tally(
            RequestKind kind,
            int sent,
            long served,
            long wrong,
            @Nullable Double p95Millis) {

        static Tally of(RequestKind kind, List<TimedRequest> all) {
            List<TimedRequest> sent =
                    all.stream().filter(request -> request.kind() == kind).toList();
            List<TimedRequest> served = sent.stream()
                    .filter(request -> request.outcome() == Outcome.SERVED)
                    .toList();
            long wrong = sent.stream()
                    .filter(request -> request.outcome() == Outcome.WRONG)
                    .count();
            return new Tally(kind, sent.size(), served.size(), wrong, p95Of(served));
        }

        private static @Nullable Double p95Of(List<TimedRequest> served) {
            double[] millis = served.stream()
                    .filter(request -> request.sentAt().compareTo(SETTLING) >= 0)
                    .mapToDouble(request -> request.latency().toNanos() / 1e6)
                    .toArray();
            return millis.length == 0 ? null : Percentiles.nearestRank(millis, 95);
        }

        /** A promise that was not tested does not count as kept. */
        private boolean breaksPromise() {
            return wrong > 0 || (kind.isPromised() && (sent == 0 || served < sent));
        }

        private String inWords() {
            return kind.label() + " " + served + " of " + sent + (wrong > 0 ? " (" + wrong + " wrong)" : "");
        }
    }

    /** The requests of one region, "before" or "after" the restart. */
    record Period(String region, String phase, List<Tally> requests) {

        static Period of(RegionalOutage outage, Region region, String phase, List<TimedRequest> all) {
            List<TimedRequest> own = all.stream()
                    .filter(request -> request.region().equals(region))
                    .toList();
            List<Tally> tallies = Stream.of(RequestKind.values())
                    .filter(kind -> kind.occursIn(outage, region))
                    .map(kind -> Tally.of(kind, own))
                    .toList();
            return new Period(region.name(), phase, tallies);
        }

        private Optional<Tally> tally(RequestKind kind) {
            return requests.stream().filter(tally -> tally.kind() == kind).findFirst();
        }

        private Optional<Double> p95Millis(RequestKind kind) {
            return tally(kind).map(Tally::p95Millis);
        }

        /** Rounds down, so that 100 means all. */
        private Optional<String> percentServed(RequestKind kind) {
            return tally(kind)
                    .filter(tally -> tally.sent() > 0)
                    .map(tally -> 100 * tally.served() / tally.sent() + (tally.breaksPromise() ? " !" : ""));
        }

        private Optional<String> slowdown() {
            return p95Millis(RequestKind.OWN_CONNECTION)
                    .flatMap(own -> p95Millis(RequestKind.SHARED_CONNECTION)
                            .filter(shared -> shared > MAX_SLOWDOWN * own)
                            .map(shared -> "p95 of " + rounded(shared) + " ms on the shared connection against "
                                    + rounded(own) + " ms"));
        }

        private List<String> shortfalls() {
            return Stream.concat(
                            requests.stream().filter(Tally::breaksPromise).map(Tally::inWords), slowdown().stream())
                    .toList();
        }
    }

    static OutageResult of(
            RegionalOutage outage, List<TimedRequest> before, boolean sidecarReady, List<TimedRequest> after) {
        List<Period> periods = new ArrayList<>();
        for (Region region : RegionalOutage.REGIONS) {
            periods.add(Period.of(outage, region, "before", before));
            periods.add(Period.of(outage, region, "after", after));
        }
        return new OutageResult(outage, sidecarReady, List.copyOf(periods));
    }

    /** Returns the share of each kind that was served in the region of the restart, over both phases. The manual's table is made from it. */
    @JsonProperty("served_in_restarted_region")
    Map<String, Double> servedInRestartedRegion() {
        return periods.stream()
                .filter(period -> period.region().equals(outage.restarted().name()))
                .flatMap(period -> period.requests().stream())
                .filter(tally -> tally.sent() > 0)
                .collect(Collectors.groupingBy(
                        tally -> tally.kind().label(),
                        TreeMap::new,
                        Collectors.teeing(
                                Collectors.summingDouble(Tally::served),
                                Collectors.summingDouble(Tally::sent),
                                (served, sent) -> served / sent)));
    }

    @JsonProperty("broken_promises")
    List<String> brokenPromises() {
        List<String> broken = new ArrayList<>();
        if (!sidecarReady) {
            broken.add("the restarted sidecar of " + outage.restarted() + " did not become ready");
        }
        for (Period period : periods) {
            if (!period.shortfalls().isEmpty()) {
                broken.add(period.region() + ", " + period.phase() + " the restart: "
                        + String.join(", ", period.shortfalls()));
            }
        }
        return broken;
    }

    void print(PrintWriter out) {
        out.printf("%n%s: %s. The sidecar of %s restarts.%n", outage, outage.description(), outage.restarted());
        TextTable table = new TextTable(row("", period -> Optional.of(period.region())));
        table.add(row("% served", period -> Optional.of(period.phase())));
        for (RequestKind kind : RequestKind.values()) {
            table.add(row(kind.label(), period -> period.percentServed(kind)));
        }
        for (RequestKind kind : List.of(RequestKind.OWN_CONNECTION, RequestKind.SHARED_CONNECTION)) {
            table.add(row(
                    kind.label() + ", p95 ms", period -> period.p95Millis(kind).map(OutageResult::rounded)));
        }
        table.print(out);
        brokenPromises().forEach(promise -> out.println("! " + promise));
        out.flush();
    }

    private String[] row(String title, Function<Period, Optional<String>> cell) {
        return Stream.concat(
                        Stream.of(title),
                        periods.stream().map(period -> cell.apply(period).orElse("-")))
                .toArray(String[]::new);
    }

    private static String rounded(double millis) {
        return String.format(Locale.ROOT, "%.1f", millis);
    }
}
