package io.foreshard.runtime;

import java.util.List;
import java.util.stream.Stream;

/**
 * What a probe has found. It is fine only if both lists are empty. Probes need no login, so the texts name no customer and quote no server. Immutable.
 *
 * @param faults the reasons for which the probe fails
 * @param doubts what the process cannot reach or confirm, while it continues to work without it
 */
public record ProbeResult(List<String> faults, List<String> doubts) {

    public static final ProbeResult FINE = new ProbeResult(List.of(), List.of());

    public ProbeResult {
        faults = List.copyOf(faults);
        doubts = List.copyOf(doubts);
    }

    /** Adds the fault unless the condition holds. */
    public ProbeResult require(boolean condition, String fault) {
        return condition ? this : new ProbeResult(with(faults, fault), doubts);
    }

    /** Adds the doubt unless the condition holds. */
    public ProbeResult expect(boolean condition, String doubt) {
        return condition ? this : new ProbeResult(faults, with(doubts, doubt));
    }

    public boolean passes() {
        return faults.isEmpty();
    }

    private static List<String> with(List<String> texts, String another) {
        return Stream.concat(texts.stream(), Stream.of(another)).toList();
    }
}
