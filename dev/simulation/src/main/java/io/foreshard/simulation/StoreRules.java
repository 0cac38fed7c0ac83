package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.CommandRules;
import io.foreshard.core.store.CommandRules.Copy;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreCommand.Kind;
import java.util.Optional;

/** The rules by which a model store judges: those of core, without the one that a bug takes away. Immutable. */
record StoreRules(Optional<Bug> bug) {

    static final StoreRules CORE = new StoreRules(Optional.empty());

    boolean has(Bug asked) {
        return bug.isPresent() && bug.get() == asked;
    }

    Optional<Refusal> refusalOfWrite(PartitionId self, OwnerRecord effective, long epoch) {
        if (has(Bug.PREPARED_NAMES_EPOCH) && effective.role() == Role.PREPARED && epoch < effective.epoch()) {
            return Optional.of(new Refusal.Stale(new Home(self, effective.epoch())));
        }
        boolean isProof = effective.role() == Role.SHADOW && effective.fence().epoch() == epoch;
        return has(Bug.SHADOW_TAKEN_FOR_PREPARED) && isProof
                ? Optional.empty()
                : OwnerRules.refusal(self, effective, epoch);
    }

    Optional<Refusal> refusalOfRead(PartitionId self, OwnerRecord effective, long epoch) {
        boolean isFrozen = effective.role() == Role.FROZEN && effective.epoch() == epoch;
        return has(Bug.READS_DURING_COMMIT) && isFrozen ? Optional.empty() : refusalOfWrite(self, effective, epoch);
    }

    CommandRules.Decision decide(OwnerRecord own, OwnerRecord effective, long heldVersion, StoreCommand command) {
        if (has(Bug.NO_FENCE_CHECK)) {
            boolean same = own.fence().epoch() == command.fence().epoch();
            Fence forgotten = same ? new Fence(own.fence().epoch(), 0) : Fence.NONE;
            return CommandRules.decide(
                    withFence(own, forgotten), withFence(effective, forgotten), heldVersion, command);
        }
        if (has(Bug.DELETE_SKIPS_FENCE) && command.kind() == Kind.DELETE_RELEASED) {
            return new CommandRules.Decision(true, own, Copy.DELETE, false);
        }
        OwnerRecord judged = has(Bug.CLOSED_ATTEMPT_OBEYED) ? withFence(own, own.fence()) : own;
        CommandRules.Decision decision = CommandRules.decide(judged, effective, heldVersion, command);
        return has(Bug.CLEANUP_REMOVES_OWNER_RECORD)
                        && decision.copy() == Copy.DELETE
                        && command.kind() == Kind.DELETE_RELEASED
                ? new CommandRules.Decision(true, OwnerRecord.NONE, Copy.DELETE, false)
                : decision;
    }

    boolean hasEnded(ModelItem held, boolean isCustomersHome) {
        OwnerRecord own = held.own();
        if (has(Bug.REDIRECT_FORGOTTEN) && own.role() == Role.RELEASED && held.version() == 0) {
            return true;
        }
        return ForgettingRules.hasEnded(
                has(Bug.FENCED_RECORD_FORGOTTEN) ? withFence(own, Fence.NONE) : own,
                isCustomersHome || has(Bug.CLOSED_HOME_FORGETS),
                held.version(),
                has(Bug.LIVE_KEY_FORGOTTEN) ? ItemContent.ABSENT : held.content());
    }

    Mutation toApply(Mutation sent) {
        return has(Bug.VERSION_NOT_COMPARED) && sent instanceof Mutation.IfVersion conditional
                ? conditional.change()
                : sent;
    }

    /** With an attempt that is not closed. */
    private static OwnerRecord withFence(OwnerRecord own, Fence fence) {
        return new OwnerRecord(own.role(), own.epoch(), fence, false, own.inherited(), own.successor());
    }

    OwnerRecord kept(OwnerRecord own, long heldVersion, long epoch) {
        return has(Bug.FROZEN_ITEM_STILL_INHERITS) && own.role() == Role.FROZEN
                ? own
                : OwnerRules.kept(own, heldVersion, epoch);
    }

    /** What a record is after the store has started again: everything is durable. */
    OwnerRecord afterRestart(OwnerRecord own) {
        Role before = own.inherited() ? Role.INHERIT : Role.OWNER;
        return has(Bug.FREEZE_NOT_DURABLE) && own.role() == Role.FROZEN
                ? new OwnerRecord(before, own.epoch(), own.fence(), own.closed(), false, Optional.empty())
                : own;
    }

    /** Whether a freeze waits for the writes in flight before it answers. */
    boolean drains() {
        return !has(Bug.FINAL_VERSION_BEFORE_DRAIN);
    }
}
