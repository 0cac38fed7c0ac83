package io.foreshard.simulation;

import io.foreshard.core.migration.MigrationState;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What happened in one seed, or in a stretch of them. Mutable; belongs to one thread until it is added to another. */
final class Tally {

    private static final List<MigrationState> STATES = Arrays.stream(MigrationState.values())
            .filter(state -> !state.isTerminal())
            .toList();

    long seeds;
    long events;
    long committed;
    long aborted;
    long customers;
    long gathered;
    long parked;
    long rolledBack;
    long forgotten;
    long retiredKeys;
    long retiredCustomers;

    /** How often each fault met a migration in each state. */
    private final Map<Fault, Map<MigrationState, Long>> met = new EnumMap<>(Fault.class);

    void met(MigrationState state, Fault fault, long times) {
        met.computeIfAbsent(fault, row -> new EnumMap<>(MigrationState.class)).merge(state, times, Long::sum);
    }

    long count(MigrationState state, Fault fault) {
        return met.getOrDefault(fault, Map.of()).getOrDefault(state, 0L);
    }

    void add(Tally other) {
        seeds += other.seeds;
        events += other.events;
        committed += other.committed;
        aborted += other.aborted;
        customers += other.customers;
        gathered += other.gathered;
        parked += other.parked;
        rolledBack += other.rolledBack;
        forgotten += other.forgotten;
        retiredKeys += other.retiredKeys;
        retiredCustomers += other.retiredCustomers;
        other.met.forEach((fault, row) -> row.forEach((state, times) -> met(state, fault, times)));
    }

    /** @param nanos how long it took */
    void print(PrintWriter out, long nanos) {
        out.printf(
                Locale.ROOT,
                "%d seeds in %.1f s: %d events (%.0f a seed), %d migrations committed, %d aborted (%.1f a seed)%n",
                seeds,
                nanos / 1e9,
                events,
                (double) events / seeds,
                committed,
                aborted,
                (double) (committed + aborted) / seeds);
        out.printf(
                Locale.ROOT,
                "%d keys forgotten by their stores, %d keys and %d customers retired%n",
                forgotten,
                retiredKeys,
                retiredCustomers);
        out.printf(Locale.ROOT, "%d whole customers migrated, who gathered %d keys%n", customers, gathered);
        out.printf("%-17s", "faults met");
        STATES.forEach(state -> out.printf("%13s", state));
        out.println();
        for (Fault fault : Fault.values()) {
            out.printf("%-17s", fault);
            STATES.forEach(state -> out.printf("%13d", count(state, fault)));
            out.println();
        }
    }
}
