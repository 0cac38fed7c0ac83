package io.foreshard.core.placement.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.placement.StateBytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredRulesTest {

    /** The constants of {@code Rule} in commit 1e61c825, in their order. */
    private static final List<String> RELEASED = List.of(
            "AHEAD_BY_HABIT",
            "FOLLOW_LAST",
            "TWO_IN_ROW",
            "FIVE_IN_ROW",
            "THIRTEEN_IN_ROW",
            "HOME_1_AWAY_2",
            "HOME_1_AWAY_3",
            "HOME_1_AWAY_5",
            "HOME_1_AWAY_13",
            "WORK_FUNCTION",
            "LEARNED",
            "AHEAD_WHEN_SURE",
            "PLAN_OR_5",
            "PLAN_OR_21");

    @Test
    void eachRuleContinuesFromItsOwnCostInTheStateOfFourteenRules() {
        byte[] stored = StateBytes.pack(1, out -> {
            StateBytes.write(out, new double[3]); // no changes and no timed moves
            for (int rule = 0; rule < RELEASED.size(); rule++) {
                out.writeDouble(10 * rule);
            }
            new FadingRidge(MoveFeatures.COUNT).writeTo(out);
        });

        RuleStatistics read = StateBytes.unpack(stored, "experience", 1, 1, (in, version) -> {
            RuleStatistics statistics = new RuleStatistics();
            statistics.readFrom(in, StoredRules.FOURTEEN);
            return statistics;
        });

        for (Rule rule : Rule.ALL) {
            assertEquals(RELEASED.indexOf(rule.name()), read.costPerChange(rule, 0), 1e-9, rule.name());
        }
    }
}
