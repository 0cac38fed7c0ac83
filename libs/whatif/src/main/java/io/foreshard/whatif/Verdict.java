package io.foreshard.whatif;

import io.foreshard.whatif.WhatIfResult.Placement;
import java.time.Duration;
import java.util.Locale;

/**
 * Answers whether Foreshard would have helped, by comparing the first policy of a replay with leaving everything where it is. Immutable.
 *
 * @param sentence the answer with its figures
 */
record Verdict(boolean worthIt, String sentence) {

    /** Running Foreshard is work too, so a gain below these shares does not count. */
    private static final double MIN_REMOTE_SHARE_SAVED = 0.01;

    private static final double MIN_COST_SHARE_SAVED = 0.10;

    /** If more than this share of the log is left out, nobody should read the answer without knowing that. */
    private static final double MAX_UNMENTIONED_SHARE = 0.2;

    /** @param skippedShare the share of the log's rows that could not be mapped */
    static Verdict of(WhatIfResult result, double skippedShare) {
        Verdict verdict = ofAccesses(result);
        if (skippedShare > MAX_UNMENTIONED_SHARE) {
            return verdict.but("this leaves out " + percent(skippedShare) + " of the log, which could not be mapped");
        }
        return verdict.worthIt() && result.days() < 1 ? verdict.but("the log covers less than a day") : verdict;
    }

    private Verdict but(String caveat) {
        return new Verdict(worthIt, sentence.replaceFirst("\\.$", "; but " + caveat + "."));
    }

    private static Verdict ofAccesses(WhatIfResult result) {
        Placement planned = result.placements().get(0);
        Placement unmoved = result.unmoved();
        String before = percent(unmoved.remoteShare());
        if (unmoved.remoteShare() < MIN_REMOTE_SHARE_SAVED) {
            return new Verdict(
                    false, "Not worth it: even if nothing moves, only " + before + " of the accesses are remote.");
        }
        if (planned.moves() == 0) {
            return new Verdict(
                    false,
                    "Not worth it: " + before + " of the accesses are remote, but Foreshard finds no move that pays.");
        }
        String change =
                "from " + before + " to " + percent(planned.remoteShare()) + " with " + count(planned.moves(), "move");
        double saved = 1 - planned.cost() / unmoved.cost();
        if (saved < MIN_COST_SHARE_SAVED || unmoved.remoteShare() - planned.remoteShare() < MIN_REMOTE_SHARE_SAVED) {
            String balance = saved < MIN_COST_SHARE_SAVED
                    ? ", which " + (saved < 0 ? "costs " + percent(-saved) + " more" : "saves only " + percent(saved))
                            + " once the moves are paid for."
                    : ", a difference that few would notice.";
            return new Verdict(
                    false, "Not worth it: Foreshard would have taken the remote accesses " + change + balance);
        }
        double waiting = unmoved.waitingMs() - planned.waitingMs();
        return new Verdict(
                true,
                "Worth it: Foreshard would have cut the remote accesses " + change + ", and saved " + duration(waiting)
                        + " of waiting, " + duration(waiting / result.accesses()) + " per access.");
    }

    static String count(long count, String noun) {
        String plural = count == 1 ? "" : noun.endsWith("s") ? "es" : "s";
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, plural);
    }

    static String percent(double share) {
        return String.format(Locale.ROOT, "%.1f %%", 100 * share);
    }

    /** Writes a duration in the largest unit in which it is at least 1. */
    static String duration(double millis) {
        if (millis < Duration.ofSeconds(1).toMillis()) {
            return String.format(Locale.ROOT, millis < 10 && millis > 0 ? "%.1f ms" : "%.0f ms", millis);
        } else if (millis < Duration.ofMinutes(1).toMillis()) {
            return String.format(Locale.ROOT, "%.1f s", millis / 1000);
        } else if (millis < Duration.ofHours(1).toMillis()) {
            return String.format(Locale.ROOT, "%.1f min", millis / 60_000);
        }
        return String.format(Locale.ROOT, "%,.1f h", millis / 3_600_000);
    }
}
