package io.foreshard.core.retirement;

import io.foreshard.core.ItemId;
import io.foreshard.core.retirement.RetirementHead.Stage;
import io.foreshard.core.retirement.RetirementSignal.Answered;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.StoreCommand;
import java.util.List;
import java.util.Map;

/**
 * Removes the entries and records of keys that have ended after a move, and of customers who have nothing left. It is a migration without a target, for many
 * keys at once: it freezes their homes, decides in one transaction of etcd, and then has the map and all stores forget them.
 *
 * <p>A driver performs {@link #effect} and passes the answer to {@link #after}, until this has ended. It may stop after any step. Whoever finds an open
 * retirement carries out its decision, or decides that it forgets nothing. Immutable.
 */
public record Retirement(
        Goal goal, RetirementCandidates candidates, Phase phase, RetirementHead head, RetirementPlan plan) {
    private static final RetirementCandidates NO_CANDIDATES = new RetirementCandidates(List.of(), List.of(), 0);

    /** What a process wants. */
    public enum Goal {
        /** The candidates are to be retired, unless another retirement is open. */
        RETIRE,
        /** The open retirement is to end. */
        FINISH,
        /** One store, which may have lost an answer, is to forget what the open retirement has decided. The rest is left to the next process. */
        REPEAT
    }

    /** The answer that the process waits for. */
    public enum Phase {
        LOOKING,
        BEGINNING,
        MARKING,
        SURVEYING,
        /** The horizons show the stores' version floors, and whether a store or etcd has gone back. */
        COMPARING,
        /** The retirement gets its epoch, which is above those of all that the survey has seen to be over. */
        REGISTERING,
        /** The horizon would refuse the remaining steps of an earlier reservation. */
        AWAITING,
        /** The records that are about to go may be all that stops a late step of such a reservation, so the horizon takes that over first. */
        RAISING,
        FREEZING,
        DECIDING,
        THAWING,
        /** The entries go first, because an audit takes a home without a record of its item for one that has lost it. */
        REMOVING,
        FORGETTING,
        /** The next step would hide that a store has been restored to a time before an earlier retirement. */
        CATCHING_UP,
        /** The horizon now stops late repetitions, and shows an audit that the store has obeyed. */
        CONFIRMING,
        ENDING,
        ENDED
    }

    public static Retirement of(RetirementCandidates candidates) {
        return new Retirement(Goal.RETIRE, candidates, Phase.LOOKING, RetirementHead.NONE, RetirementPlan.NONE);
    }

    /** @param goal is not {@link Goal#RETIRE} */
    public static Retirement ofOpenOne(Goal goal) {
        return new Retirement(goal, NO_CANDIDATES, Phase.LOOKING, RetirementHead.NONE, RetirementPlan.NONE);
    }

    public boolean hasEnded() {
        return phase == Phase.ENDED;
    }

    /** Returns whether the failure of a store may be answered as a refusal. Otherwise the driver has to stop. */
    public boolean mayGiveUp() {
        return phase.compareTo(Phase.THAWING) <= 0;
    }

    /** Returns what has to be done now, and throws if this has ended. */
    public RetirementEffect effect() {
        Fence fence = ForgettingRules.fenceOf(head.epoch());
        return switch (phase) {
            case LOOKING -> new RetirementEffect.Look();
            case BEGINNING -> new RetirementEffect.Write(head.in(Stage.MARKING), RetirementPlan.NONE);
            case MARKING -> new RetirementEffect.Mark(head, candidates.concerned(), candidates.immovable());
            case SURVEYING -> new RetirementEffect.Survey(candidates);
            case COMPARING -> new RetirementEffect.Raise(Horizon.NONE);
            case REGISTERING -> new RetirementEffect.Write(head.in(Stage.FREEZING), plan);
            case AWAITING -> new RetirementEffect.AwaitReservations(head);
            case RAISING -> new RetirementEffect.Raise(new Horizon(0, head.epoch() - 1, head.versionFloor()));
            case FREEZING -> new RetirementEffect.Send(plan.homes(), new StoreCommand.Freeze(fence));
            case DECIDING -> new RetirementEffect.Write(head.decided(plan), plan);
            case THAWING -> new RetirementEffect.Send(plan.spared(), new StoreCommand.Thaw(fence));
            case REMOVING -> new RetirementEffect.RemoveEntries(head, plan);
            case FORGETTING -> new RetirementEffect.Forget(plan, head.epoch());
            case CATCHING_UP -> new RetirementEffect.CatchUp();
            case CONFIRMING -> new RetirementEffect.Raise(new Horizon(0, head.epoch(), head.versionFloor()));
            case ENDING -> new RetirementEffect.Write(head.ended(), RetirementPlan.NONE);
            case ENDED -> throw new IllegalStateException("the retirement has ended");
        };
    }

    /** Returns the state that the answer to the effect leads to. */
    public Retirement after(RetirementSignal signal) {
        if (signal == Answered.REFUSED) {
            return afterRefusal();
        }
        return switch (phase) {
            case LOOKING -> seen(signal).afterLook();
            case BEGINNING -> seen(signal).in(Phase.MARKING);
            case MARKING -> in(Phase.SURVEYING);
            case SURVEYING -> afterSurvey((RetirementSignal.Surveyed) signal);
            case COMPARING -> afterComparison(((RetirementSignal.Horizons) signal).ofStores());
            case REGISTERING -> seen(signal).in(Phase.AWAITING);
            case AWAITING -> in(Phase.RAISING);
            case RAISING -> in(Phase.FREEZING);
            case FREEZING -> afterFreeze(((RetirementSignal.Outcomes) signal).byItem());
            case DECIDING -> seen(signal).afterDecision();
            case THAWING -> in(plan.forgetsNothing() ? Phase.ENDING : Phase.REMOVING);
            case REMOVING -> in(Phase.FORGETTING);
            case FORGETTING -> in(goal == Goal.REPEAT ? Phase.ENDED : Phase.CATCHING_UP);
            case CATCHING_UP -> in(Phase.CONFIRMING);
            case CONFIRMING -> in(Phase.ENDING);
            case ENDING, ENDED -> in(Phase.ENDED);
        };
    }

    /** Only the process that has registered a retirement sends its freezes, so it alone can know that there is nothing to thaw. */
    private Retirement afterRefusal() {
        return switch (phase) {
            case SURVEYING, COMPARING -> with(RetirementPlan.NONE).in(Phase.ENDING);
            case AWAITING, RAISING -> with(RetirementPlan.NONE).in(Phase.DECIDING);
            case FREEZING -> with(plan.cancelled()).in(Phase.DECIDING);
            // The ended keys of the other stores need not wait, but the retirement must stay open.
            case THAWING -> new Retirement(Goal.REPEAT, candidates, phase, head, plan).afterDecision();
            case BEGINNING, MARKING, REGISTERING -> with(RetirementPlan.NONE).in(Phase.ENDED);
            default -> ofOpenOne(goal == Goal.RETIRE ? Goal.FINISH : goal);
        };
    }

    private Retirement afterLook() {
        return switch (head.stage()) {
            case IDLE -> in(goal == Goal.RETIRE ? Phase.BEGINNING : Phase.ENDED);
            case MARKING -> in(Phase.ENDING);
            case FREEZING -> with(plan.cancelled()).in(Phase.DECIDING);
            case DECIDED -> afterDecision();
        };
    }

    private Retirement afterSurvey(RetirementSignal.Surveyed surveyed) {
        RetirementPlan chosen = candidates.choose(surveyed);
        long floor = surveyed.keys().entrySet().stream()
                .filter(one -> chosen.homes().containsKey(one.getKey()))
                .mapToLong(one -> one.getValue().newestVersion(one.getKey()))
                .reduce(0, ForgettingRules::floorAfter);
        return new Retirement(
                goal,
                candidates,
                chosen.equals(RetirementPlan.NONE) ? Phase.ENDING : Phase.COMPARING,
                head.withFloorAtLeast(floor),
                chosen);
    }

    /**
     * Epochs fall when entries go, so the next life of a key needs a version above those of all its earlier lives, in whichever store they were. A customer
     * returns to the rule's epoch, at which a client may have seen the present floor before a whole life of a key.
     */
    private Retirement afterComparison(List<Horizon> horizons) {
        boolean agree = horizons.stream()
                .allMatch(store -> head.isKnownTo(store) && Math.max(store.moves(), store.homes()) < head.epoch());
        long highest = horizons.stream().mapToLong(Horizon::versionFloor).max().orElse(0);
        long floor = plan.customers().isEmpty() ? highest : ForgettingRules.floorAfter(0, highest);
        return agree
                ? new Retirement(goal, candidates, Phase.REGISTERING, head.withFloorAtLeast(floor), plan)
                : afterRefusal();
    }

    private Retirement afterFreeze(Map<ItemId, CommandOutcome> outcomes) {
        List<ItemId> ended = outcomes.entrySet().stream()
                .filter(one -> hasEnded(one.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        return with(new RetirementPlan(plan.homes(), ended, plan.customers())).in(Phase.DECIDING);
    }

    /** The key may have been written since it was proposed. */
    private boolean hasEnded(CommandOutcome frozen) {
        return frozen.done()
                && frozen.version() < head.versionFloor()
                && frozen.finalCopy().filter(copy -> copy.value().isEmpty()).isPresent();
    }

    private Retirement afterDecision() {
        if (goal == Goal.REPEAT) {
            return in(plan.forgetsNothing() ? Phase.ENDED : Phase.REMOVING);
        }
        return in(Phase.THAWING);
    }

    private Retirement seen(RetirementSignal signal) {
        RetirementSignal.Seen seen = (RetirementSignal.Seen) signal;
        return new Retirement(goal, candidates, phase, seen.head(), seen.plan());
    }

    private Retirement with(RetirementPlan next) {
        return new Retirement(goal, candidates, phase, head, next);
    }

    private Retirement in(Phase next) {
        return new Retirement(goal, candidates, next, head, plan);
    }
}
