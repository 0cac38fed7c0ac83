package io.foreshard.core.placement.rules;

import static io.foreshard.core.placement.rules.Rule.AHEAD_BY_HABIT;
import static io.foreshard.core.placement.rules.Rule.AHEAD_WHEN_SURE;
import static io.foreshard.core.placement.rules.Rule.FOLLOW_LAST;
import static io.foreshard.core.placement.rules.Rule.HOME_1_AWAY_13;
import static io.foreshard.core.placement.rules.Rule.HOME_1_AWAY_3;
import static io.foreshard.core.placement.rules.Rule.LEARNED;
import static io.foreshard.core.placement.rules.Rule.PLAN_OR_5;
import static io.foreshard.core.placement.rules.Rule.WORK_FUNCTION;

import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * The rules in the order in which a version of the state has stored them. Immutable.
 *
 * @param slots one for each stored rule
 */
public record StoredRules(List<Slot> slots) {

    /**
     * @param rule the stored rule, or the one that takes its place
     * @param retired whether the stored rule is gone, so that its figures are dropped
     */
    public record Slot(Rule rule, boolean retired) {}

    public static final StoredRules CURRENT =
            new StoredRules(Arrays.stream(Rule.ALL).map(StoredRules::kept).toList());

    /** Release 0.3 had fourteen rules. For the releases before it, see {@link ReleasedRules}. */
    public static final StoredRules FOURTEEN = new StoredRules(List.of(
            kept(AHEAD_BY_HABIT),
            kept(FOLLOW_LAST),
            replacedBy(HOME_1_AWAY_3), // two in a row
            replacedBy(HOME_1_AWAY_3), // five in a row
            replacedBy(HOME_1_AWAY_13), // thirteen in a row
            replacedBy(HOME_1_AWAY_3), // home first, away after two
            kept(HOME_1_AWAY_3),
            replacedBy(HOME_1_AWAY_3), // home first, away after five
            kept(HOME_1_AWAY_13),
            kept(WORK_FUNCTION),
            kept(LEARNED),
            kept(AHEAD_WHEN_SURE),
            kept(PLAN_OR_5),
            replacedBy(PLAN_OR_5))); // by plan, otherwise after 21

    /** Reads one value per slot into an array that is indexed by today's rules. */
    void readByRule(DataInput in, float[] values) throws IOException {
        for (Slot slot : slots) {
            float value = in.readFloat();
            if (!slot.retired()) {
                values[slot.rule().index()] = value;
            }
        }
    }

    private static Slot kept(Rule rule) {
        return new Slot(rule, false);
    }

    private static Slot replacedBy(Rule rule) {
        return new Slot(rule, true);
    }
}
