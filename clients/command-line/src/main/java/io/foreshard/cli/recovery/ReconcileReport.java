package io.foreshard.cli.recovery;

import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.operations.Words;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.recovery.RepairListener;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Prints and counts what one pass of a reconciliation finds. For one thread. */
final class ReconcileReport implements RepairListener {

    /** After the loss of etcd or of a partition, most customers have one of these, and none of them has lost anything. */
    private static final Set<Discrepancy.Kind> ROUTINE =
            Set.of(Discrepancy.Kind.MAP_BEHIND, Discrepancy.Kind.MISSING_RECORD);

    private static final int MAX_ROUTINE_LINES = 20;

    private final PrintWriter out;
    private final ProgressLine progress;
    private final Map<String, Long> compared = new LinkedHashMap<>();
    private final Map<Discrepancy.Kind, Long> repaired = new EnumMap<>(Discrepancy.Kind.class);
    private final Map<Discrepancy.Kind, Long> remaining = new EnumMap<>(Discrepancy.Kind.class);
    private final Map<PartitionId, Long> repairsByPartition = new TreeMap<>();
    private final Set<PartitionId> behind = new TreeSet<>();

    ReconcileReport(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.progress = new ProgressLine(err, "customers compared");
    }

    /** Returns a report that prints only its progress. */
    static ReconcileReport silent(PrintWriter err) {
        return new ReconcileReport(new PrintWriter(Writer.nullWriter()), err);
    }

    @Override
    public void compared(Optional<String> group, int customers) {
        compared.merge(group.map(name -> "rows in " + name).orElse("keys"), (long) customers, Long::sum);
        progress.add(customers);
    }

    @Override
    public void repaired(Discrepancy one) {
        repairsByPartition.merge(one.partition(), 1L, Long::sum);
        print(one, repaired, "done: " + one.remedy());
    }

    @Override
    public void remains(Discrepancy one, Optional<String> obstacle) {
        print(one, remaining, obstacle.map(why -> "NOT DONE: " + why).orElse("to do: " + one.remedy()));
    }

    private void print(Discrepancy one, Map<Discrepancy.Kind, Long> counts, String outcome) {
        if (one.kind() == Discrepancy.Kind.TWO_HOMES
                || one.kind() == Discrepancy.Kind.NO_HOME
                || one.kind() == Discrepancy.Kind.LOST) {
            behind.add(one.partition());
        }
        if (counts.merge(one.kind(), 1L, Long::sum) <= MAX_ROUTINE_LINES || !ROUTINE.contains(one.kind())) {
            out.printf(
                    "%-15s %s%n",
                    one.kind(), VisibleText.of(one.subject().key() + "  " + one.problem() + "; " + outcome));
        }
    }

    /** Returns whether all that is left are copies which serve nobody. */
    boolean hasOneHomeForAll() {
        return remaining.keySet().stream().allMatch(Discrepancy.Kind::isSpareCopy);
    }

    boolean hasLeft(Set<Discrepancy.Kind> kinds) {
        return !Collections.disjoint(remaining.keySet(), kinds);
    }

    long repairsIn(PartitionId partition) {
        return repairsByPartition.getOrDefault(partition, 0L);
    }

    /** Returns the partitions that have missed a move. */
    Set<PartitionId> behind() {
        return behind;
    }

    String summary() {
        String scope = compared.entrySet().stream()
                .map(one -> Words.count(one.getValue(), "customer") + " with " + one.getKey())
                .collect(Collectors.joining(" and "));
        return "Compared " + scope + "." + counts(" Repaired: ", repaired) + counts(" Left: ", remaining)
                + (hasOneHomeForAll() ? " Each has one home." : "");
    }

    private static String counts(String heading, Map<Discrepancy.Kind, Long> counts) {
        return counts.isEmpty()
                ? ""
                : counts.entrySet().stream()
                        .map(one -> Words.number(one.getValue()) + " " + one.getKey())
                        .collect(Collectors.joining(", ", heading, "."));
    }
}
