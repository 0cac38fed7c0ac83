package io.foreshard.whatif;

import io.foreshard.whatif.Breakdown.Means;
import io.foreshard.whatif.Breakdown.Step;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Answers whether Foreshard would have helped, and recommends the simplest means that gets most of the gain. Immutable.
 *
 * @param sentence the answer with its figures
 */
public record WhatIfVerdict(boolean worthIt, String sentence, Means recommendation) {

    /** Running Foreshard is work too, so a gain below these shares does not count. */
    private static final double MIN_REMOTE_SHARE_SAVED = 0.01;

    private static final double MIN_COST_SHARE_SAVED = 0.10;

    /** If more than this share of the log is left out, nobody should read the answer without knowing that. */
    private static final double MAX_UNMENTIONED_SHARE = 0.2;

    /** Places that are nearer than this are served well from either of them. */
    private static final double MIN_ROUND_TRIP_MILLIS = 20;

    /** A simpler means is recommended if it gets this share of the best one's gain. */
    private static final double ENOUGH_GAIN = 0.8;

    private WhatIfVerdict(Means recommendation, String reason) {
        this(
                needsForeshard(recommendation),
                (needsForeshard(recommendation) ? "Worth it: " : "Not worth it: ") + reason,
                recommendation);
    }

    private static boolean needsForeshard(Means means) {
        return means.compareTo(Means.COPIES) >= 0;
    }

    /**
     * @param steps those of the first policy, from today to the whole product
     * @param skippedShare the share of the log's rows that could not be mapped
     */
    static WhatIfVerdict of(WhatIfResult result, List<Step> steps, double skippedShare) {
        WhatIfVerdict verdict = ofSteps(result, steps);
        if (skippedShare > MAX_UNMENTIONED_SHARE) {
            return verdict.but("this leaves out " + percent(skippedShare) + " of the log, which could not be mapped");
        }
        return verdict.worthIt() && result.days() < 1 ? verdict.but("the log covers less than a day") : verdict;
    }

    private WhatIfVerdict but(String caveat) {
        return new WhatIfVerdict(worthIt, sentence.replaceFirst("\\.$", "; but " + caveat + "."), recommendation);
    }

    private static WhatIfVerdict ofSteps(WhatIfResult result, List<Step> steps) {
        Step today = steps.get(0);
        Step product = steps.getLast();
        if (today.waitingShare() < MIN_REMOTE_SHARE_SAVED) {
            return new WhatIfVerdict(
                    Means.NOTHING,
                    "even if nothing moves, only " + percent(today.waitingShare()) + " of the accesses are remote.");
        }
        double roundTrip = today.waitingMs() / (today.waitingShare() * result.accesses());
        if (roundTrip < MIN_ROUND_TRIP_MILLIS) {
            return new WhatIfVerdict(
                    Means.NOTHING,
                    percent(today.waitingShare())
                            + " of the accesses are remote, but the places are so near that each waits only "
                            + duration(roundTrip) + ".");
        }
        List<Step> paying = steps.stream()
                .filter(step -> netShareSaved(result, today, step) >= MIN_COST_SHARE_SAVED
                        && today.waitingShare() - step.waitingShare() >= MIN_REMOTE_SHARE_SAVED)
                .toList();
        double bestGain = paying.stream()
                .mapToDouble(step -> today.waitingMs() - step.waitingMs())
                .max()
                .orElse(0);
        return paying.stream()
                .filter(step -> today.waitingMs() - step.waitingMs() >= ENOUGH_GAIN * bestGain)
                .findFirst()
                .map(simplest -> new WhatIfVerdict(simplest.means(), reasonFor(simplest, steps, result)))
                .orElseGet(() -> new WhatIfVerdict(
                        Means.NOTHING, reasonAgainst(today, product, netShareSaved(result, today, product))));
    }

    /** Returns the share of today's waiting that a step saves once its moves are paid for. */
    private static double netShareSaved(WhatIfResult result, Step today, Step step) {
        return 1 - (step.waitingMs() + step.moves() * result.moveCost() * result.meanRoundTripMs()) / today.waitingMs();
    }

    private static String reasonFor(Step simplest, List<Step> steps, WhatIfResult result) {
        Step today = steps.get(0);
        Step once = steps.get(1);
        Step product = steps.getLast();
        String placed = once.waitingMs() < today.waitingMs() ? ", with each customer placed once," : "";
        String effect = " would have cut the accesses that wait " + change(today, simplest) + ". Foreshard with its "
                + count(product.moves(), "move") + " leaves " + percent(product.waitingShare()) + ".";
        double saved = today.waitingMs() - product.waitingMs();
        return switch (simplest.means()) {
            case NOTHING, PLACE_ONCE -> "place each customer once, in its usual region. That" + effect;
            case CACHE -> "a plain cache in each region" + placed + effect;
            case COPIES -> "the sidecars' standing copies" + placed + effect;
            case MOVES, FORECAST ->
                "Foreshard would have cut the remote accesses " + change(today, product) + " with "
                        + count(product.moves(), "move") + ", and saved " + duration(saved) + " of waiting, "
                        + duration(saved / result.accesses()) + " per access. Without moves, "
                        + percent(steps.get(steps.size() - 3).waitingShare()) + " would be left at best.";
        };
    }

    private static String reasonAgainst(Step today, Step product, double saved) {
        if (product.moves() == 0) {
            return percent(today.waitingShare())
                    + " of the accesses are remote, but Foreshard finds no move that pays.";
        }
        String balance = saved < MIN_COST_SHARE_SAVED
                ? ", which " + (saved < 0 ? "costs " + percent(-saved) + " more" : "saves only " + percent(saved))
                        + " once the moves are paid for."
                : ", a difference that few would notice.";
        return "Foreshard would have taken the remote accesses " + change(today, product) + " with "
                + count(product.moves(), "move") + balance;
    }

    private static String change(Step from, Step to) {
        return "from " + percent(from.waitingShare()) + " to " + percent(to.waitingShare());
    }

    public static String count(long count, String noun) {
        String plural = count == 1 ? "" : noun.endsWith("s") ? "es" : "s";
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, plural);
    }

    public static String percent(double share) {
        return String.format(Locale.ROOT, "%.1f %%", 100 * share);
    }

    /** Writes a duration in the largest unit in which it is at least 1. */
    public static String duration(double millis) {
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
