package io.foreshard.stack;

import java.util.Locale;

/** A state as a table for people. */
final class StatusTable {

    private static final String ROW = "%-26s %-13s %-8s %-8s %s%n";

    private StatusTable() {}

    static String of(StackState state) {
        StringBuilder table = new StringBuilder();
        table.append("Stack in %s: %s%n%n".formatted(state.runFolder(), phase(state)));
        table.append(ROW.formatted("component", "region", "process", "state", "address"));
        for (ComponentRecord component : state.components()) {
            ProcessIdentity process = component.process();
            String life = process.isAlive() ? "alive" : "ended";
            table.append(ROW.formatted(component.name(), component.region(), process.pid(), life, component.uri()));
        }
        table.append(String.format(Locale.ROOT, "%nConfiguration: %s", state.configuration()));
        if (!state.message().isEmpty()) {
            table.append(String.format(Locale.ROOT, "%n%s", state.message()));
        }
        return table.toString();
    }

    static String phase(StackState state) {
        boolean lost = !state.isSupervised()
                && state.phase() != StackState.Phase.STOPPED
                && state.phase() != StackState.Phase.FAILED;
        return lost
                ? "has no supervisor any more; clean up with: scripts/stack down"
                : state.phase().name().toLowerCase(Locale.ROOT);
    }
}
