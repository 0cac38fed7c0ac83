package io.foreshard.runtime;

import java.util.List;
import java.util.stream.Stream;

/**
 * What a probe has found. It is fine only if both lists are empty. Probes need no login, so the texts name no customer and quote no server. Immutable.
 *
 * @param faults the reasons for which the probe fails
 * @param doubts what the process cannot reach or confirm, while it continues to work without it
 */
public record Health(List<String> faults, List<String> doubts) {

    public static final Health FINE = new Health(List.of(), List.of());

    public Health {
        faults = List.copyOf(faults);
        doubts = List.copyOf(doubts);
    }

    /** Adds the fault unless the condition holds. */
    public Health require(boolean condition, String fault) {
        return condition ? this : new Health(with(faults, fault), doubts);
    }

    /** Adds the doubt unless the condition holds. */
    public Health expect(boolean condition, String doubt) {
        return condition ? this : new Health(faults, with(doubts, doubt));
    }

    public boolean passes() {
        return faults.isEmpty();
    }

    private static List<String> with(List<String> texts, String another) {
        return Stream.concat(texts.stream(), Stream.of(another)).toList();
    }
}
