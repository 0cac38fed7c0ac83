package io.foreshard.stack.demo;

import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Cause;
import io.foreshard.stack.demo.DemoResult.Group;
import io.foreshard.stack.demo.DemoResult.Migrations;
import io.foreshard.stack.demo.DemoResult.Slice;
import io.foreshard.stack.demo.DemoResult.Tables;
import io.foreshard.stack.demo.DemoResult.Whole;
import io.foreshard.stack.demo.DemoResult.Writes;
import io.foreshard.stack.demo.Estimate.Count;
import io.foreshard.stack.report.Percentiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns what was seen into what is reported. Pure; the same evidence gives the same result. */
final class DemoAnalysis {

    /** Aborts that are decisions and not failures: the demand did not come, writers were not kept waiting, or something overtook the plan. */
    private static final Set<String> DECIDED = Stream.of(
                    Cause.DEADLINE,
                    Cause.ABORT_REQUESTED,
                    Cause.PAUSE_TOO_LONG,
                    Cause.MAP_CHANGED,
                    Cause.NOTHING_TO_MOVE)
            .map(Cause::name)
            .collect(Collectors.toUnmodifiableSet());

    private static final int SLICES = 60;
    private static final double NANOS_PER_MILLI = 1e6;

    private final DemoEvidence evidence;
    private final ControlGroup controlGroup;
    private final RunHistory history;

    DemoAnalysis(DemoEvidence evidence, ControlGroup controlGroup) {
        this.evidence = evidence;
        this.controlGroup = controlGroup;
        this.history = new RunHistory(evidence.served());
    }

    /** Accesses of the control group, or of the others, from one event time until before another. */
    private record Selection(ControlGroup controlGroup, boolean control, long from, long to) {

        boolean contains(ItemId item, long millis) {
            return millis >= from && millis < to && controlGroup.contains(item.customerId()) == control;
        }

        List<ServedAccess> of(List<ServedAccess> accesses) {
            return accesses.stream()
                    .filter(access -> contains(access.item(), access.eventMillis()))
                    .toList();
        }
    }

    Group treated() {
        return group(new Selection(controlGroup, false, evidence.middleMillis(), Long.MAX_VALUE));
    }

    Group control() {
        return group(new Selection(controlGroup, true, evidence.middleMillis(), Long.MAX_VALUE));
    }

    private Group group(Selection late) {
        List<ServedAccess> served = late.of(evidence.served());
        List<ServedAccess> first = late.of(history.firstAccesses());
        double[] latencies = latencies(late);
        Estimate remote = Estimate.share(counts(served, ServedAccess::remote), evidence.seed());
        Estimate firstLocal = Estimate.share(counts(first, access -> !access.remote()), evidence.seed());
        int customers = counts(served, ServedAccess::remote).size();
        return new Group(
                customers,
                served.size(),
                remote.value(),
                remote.lower(),
                remote.upper(),
                Percentiles.nearestRank(latencies, 50),
                Percentiles.nearestRank(latencies, 99),
                first.size(),
                firstLocal.value(),
                firstLocal.lower(),
                firstLocal.upper());
    }

    Migrations migrations() {
        List<MoveObserved> late = evidence.moves().stream()
                .filter(move -> isLate(move.committed() ? move.committedEventMillis() : move.requestedEventMillis()))
                .toList();
        Map<String, Long> outcomes = late.stream()
                .collect(Collectors.groupingBy(DemoAnalysis::outcome, TreeMap::new, Collectors.counting()));
        return new Migrations(
                late.stream().filter(MoveObserved::committed).count(),
                late.stream().filter(this::isAhead).count(),
                late.stream().filter(move -> move.state().equals("ABORTED")).count(),
                late.stream().filter(move -> move.state().equals("REFUSED")).count(),
                late.stream().filter(DemoAnalysis::failed).count(),
                pauseMillis(late, 50),
                pauseMillis(late, 99),
                outcomes);
    }

    /** @param errors pages and purchases that failed */
    Tables tables(Writes writes, long errors) {
        long moved =
                evidence.committed().stream().map(MoveObserved::item).distinct().count();
        double pause = pauseMillis(evidence.moves(), 95);
        return new Tables(moved, writes.acknowledged(), writes.lost(), writes.doubled(), errors, pause);
    }

    private static double pauseMillis(List<MoveObserved> moves, double percent) {
        double[] pauses = moves.stream()
                .filter(MoveObserved::committed)
                .mapToDouble(move -> move.pauseMicros() / 1000.0)
                .toArray();
        return Percentiles.nearestRank(pauses, percent);
    }

    Whole whole() {
        double[] lags = evidence.observations().stream()
                .mapToDouble(observation -> observation.lagNanos() / NANOS_PER_MILLI)
                .toArray();
        return new Whole(
                evidence.observations().size(),
                evidence.observations().stream()
                        .filter(seen -> !seen.answered())
                        .count(),
                evidence.observations().size() - evidence.served().size(),
                Percentiles.nearestRank(lags, 99),
                remoteShare(new Selection(controlGroup, false, Long.MIN_VALUE, Long.MAX_VALUE)),
                remoteShare(new Selection(controlGroup, true, Long.MIN_VALUE, Long.MAX_VALUE)),
                evidence.committed().size(),
                evidence.moves().stream().filter(this::isAhead).count());
    }

    List<Slice> timeline() {
        List<Slice> slices = new ArrayList<>();
        double length = (evidence.endMillis() - evidence.startMillis()) / (double) SLICES;
        for (int slice = 0; slice < SLICES; slice++) {
            long from = evidence.startMillis() + Math.round(slice * length);
            long to = evidence.startMillis() + Math.round((slice + 1) * length);
            slices.add(slice(from, to));
        }
        return slices;
    }

    private Slice slice(long from, long to) {
        List<MoveObserved> moves = evidence.committed().stream()
                .filter(move -> move.committedEventMillis() >= from && move.committedEventMillis() < to)
                .toList();
        Selection treated = new Selection(controlGroup, false, from, to);
        Selection control = new Selection(controlGroup, true, from, to);
        return new Slice(
                (from - evidence.startMillis()) / 3_600_000.0,
                remoteShare(treated),
                remoteShare(control),
                Percentiles.nearestRank(latencies(treated), 50),
                Percentiles.nearestRank(latencies(control), 50),
                Percentiles.nearestRank(latencies(treated), 99),
                Percentiles.nearestRank(latencies(control), 99),
                moves.size(),
                moves.stream().filter(this::isAhead).count(),
                evidence.prefetched(from, to).hits());
    }

    private boolean isAhead(MoveObserved move) {
        return move.committed() && history.isAhead(move.item(), move.targetRegion(), move.committedEventMillis());
    }

    private static boolean failed(MoveObserved move) {
        return move.state().equals("ABORTED") && !DECIDED.contains(move.cause());
    }

    private static String outcome(MoveObserved move) {
        return move.committed() ? "COMMITTED" : move.state() + " " + move.cause();
    }

    private boolean isLate(long eventMillis) {
        return eventMillis >= evidence.middleMillis();
    }

    private double remoteShare(Selection selection) {
        List<ServedAccess> served = selection.of(evidence.served());
        return new Count(served.stream().filter(ServedAccess::remote).count(), served.size()).share();
    }

    private static List<Count> counts(List<ServedAccess> accesses, Predicate<ServedAccess> hit) {
        Map<String, Count> byCustomer = new TreeMap<>();
        accesses.forEach(access ->
                byCustomer.merge(access.item().customerId(), new Count(hit.test(access) ? 1 : 0, 1), Count::plus));
        return List.copyOf(byCustomer.values());
    }

    private double[] latencies(Selection selection) {
        return evidence.observations().stream()
                .filter(Observation::answered)
                .filter(seen ->
                        selection.contains(seen.access().item(), seen.access().timestampMillis()))
                .mapToDouble(observation -> observation.latencyNanos() / NANOS_PER_MILLI)
                .toArray();
    }
}
