package io.foreshard.core.savepoint;

import static io.foreshard.core.placement.rules.Rule.AHEAD_BY_HABIT;
import static io.foreshard.core.placement.rules.Rule.AHEAD_WHEN_SURE;
import static io.foreshard.core.placement.rules.Rule.FOLLOW_LAST;
import static io.foreshard.core.placement.rules.Rule.HOME_1_AWAY_13;
import static io.foreshard.core.placement.rules.Rule.HOME_1_AWAY_3;
import static io.foreshard.core.placement.rules.Rule.LEARNED;
import static io.foreshard.core.placement.rules.Rule.PLAN_OR_5;
import static io.foreshard.core.placement.rules.Rule.WORK_FUNCTION;

import io.foreshard.core.placement.rules.Rule;
import java.io.IOException;
import java.util.List;

/** Converts what release 0.3 stored of its fourteen rules. Eight are those of today. The figures of the others are dropped. Stateless. */
final class FourteenRules {

    /** @param rule the stored rule, or the one that an item follows in place of a retired one */
    private record Slot(Rule rule, boolean retired) {}

    private static final List<Slot> SLOTS = List.of(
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
            replacedBy(PLAN_OR_5)); // by plan, otherwise after 21

    private FourteenRules() {}

    /** Converts an item's virtual placements. */
    static void convertPlacements(Transcoder item) throws IOException {
        copyKept(item, VirtualLayout.TRACK);
        item.copy(VirtualLayout.TRACK); // the item's own
        copyKept(item, Float.BYTES); // the costs
        copyKept(item, Float.BYTES); // the reserves
        item.copy(2 * VirtualLayout.BY_REGION + VirtualLayout.WORK_FUNCTION_AND_GUARD);
        item.out.writeByte(SLOTS.get(item.in.readUnsignedByte()).rule().index()); // the elected rule
        item.copy(Long.BYTES + VirtualLayout.CHANGES);
    }

    /** Reads so many bytes for each stored rule, and copies those of today's rules, whose order has not changed. */
    static void copyKept(Transcoder state, int bytesPerRule) throws IOException {
        for (Slot slot : SLOTS) {
            if (slot.retired()) {
                state.skip(bytesPerRule);
            } else {
                state.copy(bytesPerRule);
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
