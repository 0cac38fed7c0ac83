package io.foreshard.core.placement.rules;

import io.foreshard.core.placement.RunProgress;
import io.foreshard.core.placement.prices.AccessCosts;
import io.foreshard.core.placement.prices.HorizonPlan;
import io.foreshard.core.placement.prices.RegionTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * {@link Rule#LEARNED} for one item. It follows a run if that has been cheaper than staying in similar situations, for this and all other items.
 *
 * <p>Each move that is considered, whether it is made or not, is played on virtually beside its omission until both are in the same place again
 * ({@link MoveCounterfactual}). The difference of their costs teaches {@link RuleStatistics#movePrices}. This is policy iteration with rollouts (Bertsekas, Tsitsiklis and
 * Wu 1997), done online and on the accesses that happened anyway. Not thread-safe.
 */
public final class LearnedRule {

    private static final int MAX_COUNTERFACTUALS = 16;

    /** Until the regression has this many examples, the rule does as the cheapest of {@link #TEACHERS}. */
    private static final double MIN_EXAMPLES = 100;

    private static final Rule[] TEACHERS = Arrays.stream(Rule.ALL)
            .filter(rule -> rule != Rule.LEARNED && rule.foresight() == Rule.Foresight.NONE)
            .toArray(Rule[]::new);

    /** A move must be expected to save this share of its price. */
    private static final double WORTHWHILE = 0.05;

    public final MoveInputs moveInputs = new MoveInputs();

    private final List<MoveCounterfactual> counterfactuals = new ArrayList<>();

    /** An index is given to another region. */
    public void forget(int region, int replacement) {
        moveInputs.forget(region);
        counterfactuals.forEach(counterfactual -> counterfactual.forget(region, replacement));
        counterfactuals.removeIf(MoveCounterfactual::isOver);
    }

    /** Drops the comparisons that were begun under another price. */
    public void restart() {
        counterfactuals.clear();
    }

    /** Books the accesses by which a run has grown. */
    public void book(RunIncrement increment, AccessCosts prices, RuleStatistics shared) {
        moveInputs.grow(increment);
        counterfactuals.forEach(counterfactual -> counterfactual.serve(increment, prices));
        learn(shared);
    }

    private void learn(RuleStatistics shared) {
        for (Iterator<MoveCounterfactual> each = counterfactuals.iterator(); each.hasNext(); ) {
            MoveCounterfactual counterfactual = each.next();
            if (counterfactual.isOver()) {
                shared.movePrices.add(MoveFeatures.of(counterfactual.inputs), counterfactual.difference());
                moveInputs.bookOutcome(counterfactual.difference());
                each.remove();
            }
        }
    }

    /** Returns where the rule has the item after the latest record of its run, and opens the comparisons that this situation allows. */
    public int decide(
            VirtualPlacements virtual, RunProgress run, HorizonPlan plan, AccessCosts prices, RuleStatistics shared) {
        int place = virtual.track(Rule.LEARNED).place();
        Choice choice = new Choice(virtual, run, plan, prices, shared);
        counterfactuals.forEach(counterfactual -> counterfactual.follow(choice::next, prices.move()));
        learn(shared);
        if (virtual.teaches(shared)) {
            open(choice, place);
            open(choice, moveInputs.lastOr(place));
            open(choice, virtual.mainRegion());
        }
        return choice.next(place);
    }

    @SuppressWarnings("ReferenceEquality") // a choice has one array for each place
    private void open(Choice choice, int place) {
        if (place == choice.target || counterfactuals.size() >= MAX_COUNTERFACTUALS) {
            return;
        }
        float[] inputs = choice.inputs(place);
        if (counterfactuals.stream().noneMatch(counterfactual -> counterfactual.inputs == inputs)) {
            counterfactuals.add(new MoveCounterfactual(inputs, choice.target, place, choice.prices.move()));
        }
    }

    /** Decides, for every place in which the item may virtually be, whether to follow the present run from there. */
    private final class Choice {
        private static final int UNDECIDED = -1;

        private final VirtualPlacements virtual;
        private final RunProgress run;
        private final HorizonPlan plan;
        private final AccessCosts prices;
        private final RuleStatistics shared;
        private final int target;
        private final float[][] inputs = new float[RegionTable.CAPACITY][];
        private final int[] next = new int[RegionTable.CAPACITY];

        Choice(
                VirtualPlacements virtual,
                RunProgress run,
                HorizonPlan plan,
                AccessCosts prices,
                RuleStatistics shared) {
            this.virtual = virtual;
            this.run = run;
            this.plan = plan;
            this.prices = prices;
            this.shared = shared;
            this.target = run.region();
            Arrays.fill(next, UNDECIDED);
        }

        int next(int place) {
            if (next[place] == UNDECIDED) {
                next[place] = place != target && follows(place) ? target : place;
            }
            return next[place];
        }

        private boolean follows(int place) {
            if (shared.movePrices.examples() < MIN_EXAMPLES) {
                Rule teacher = virtual.cheapest(TEACHERS, prices, shared);
                return virtual.track(teacher).place() == target;
            }
            return shared.movePrices.predict(MoveFeatures.of(inputs(place))) < -WORTHWHILE * prices.move();
        }

        float[] inputs(int place) {
            if (inputs[place] == null) {
                inputs[place] = moveInputs.of(virtual, run, plan, prices, place);
            }
            return inputs[place];
        }
    }

    public void writeTo(DataOutput out) throws IOException {
        moveInputs.writeTo(out);
        out.writeByte(counterfactuals.size());
        for (MoveCounterfactual counterfactual : counterfactuals) {
            counterfactual.writeTo(out);
        }
    }

    public void readFrom(DataInput in) throws IOException {
        moveInputs.readFrom(in);
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            counterfactuals.add(MoveCounterfactual.readFrom(in));
        }
    }
}
