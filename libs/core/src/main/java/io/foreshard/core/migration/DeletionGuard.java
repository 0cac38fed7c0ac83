package io.foreshard.core.migration;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a copy may be deleted. That a move was committed proves only what the new home held at that time. The home may since have failed over to a
 * standby that missed the move, or have been restored from a backup, and the copy that is due for deletion is then the last one. Every deletion therefore
 * needs a fresh answer of the home. All methods are pure functions.
 *
 * <p>The home must own the item at the epoch of the move that made it the home. At a later epoch, its version must not be below that of the copy. The rules
 * hold however a cooldown ends, and for the drop after an abort. A store that holds no copy has nothing to lose, so the migration of an erased customer ends
 * without a confirmation.
 */
public final class DeletionGuard {

    /** Begins the name of a standby that is known by its replication slot. */
    public static final String SLOT = "slot ";

    private DeletionGuard() {}

    /**
     * What the stores have just answered. Immutable.
     *
     * @param copy what the store holds that is to delete its copy
     * @param home the home of the deletion, or a later one that the shard map names
     * @param atHome what that home holds
     * @param standbysBehind the names of that home's standbys which may lack the move
     */
    public record Evidence(Holding copy, Home home, Holding atHome, List<String> standbysBehind) {}

    /**
     * Returns why the copy has to stay for now, as the answer to the effect, or empty if the command may be sent.
     *
     * @param paused whether an operator has paused the item's migrations
     */
    public static Optional<Signal.Failed> objection(
            Effect.Delete deletion, Evidence evidence, boolean paused, long ticket) {
        if (!isAtRisk(evidence.copy())) {
            return Optional.empty();
        }
        if (!confirms(evidence, deletion)) {
            return Optional.of(Signal.Failed.needingOperator(ticket, missingMove(evidence)));
        }
        if (!evidence.standbysBehind().isEmpty()) {
            return Optional.of(new Signal.Failed(ticket, laggingStandbys(evidence)));
        }
        return paused && isOldCopy(evidence.copy(), deletion)
                ? Optional.of(new Signal.Failed(ticket, "an operator has paused migrations"))
                : Optional.empty();
    }

    /**
     * Returns whether the copy is kept because the home that was asked does not own the item. That need not be a loss, since the item
     * may have got another home meanwhile. The caller then looks into the shard map, and asks again if that names a later home.
     */
    public static boolean lacksHome(Effect.Delete deletion, Evidence evidence) {
        return isAtRisk(evidence.copy()) && !confirms(evidence, deletion);
    }

    /**
     * Returns the command that has to precede a drop to which there is no objection. A move back replaces the migration that would have deleted the old copy
     * at its target. If it ends before its shadow, the drop does not reach that copy. The command may be refused, if the shadow has arrived after all.
     */
    public static Optional<Effect.Send> inheritedCleanUp(Effect.Delete deletion, Holding copy) {
        Effect.Send drop = deletion.send();
        boolean isLeftOver =
                drop.command().kind() == StoreCommand.Kind.DROP && copy.own().role() == Role.RELEASED && copy.hasCopy();
        return isLeftOver
                ? Optional.of(new Effect.Send(
                        drop.item(),
                        drop.partition(),
                        new StoreCommand.DeleteReleased(copy.own().fence())))
                : Optional.empty();
    }

    /** No command deletes what a store owns. The target of an abort may do so, if the item was first written there after the migration had begun. */
    private static boolean isAtRisk(Holding copy) {
        return switch (copy.own().role()) {
            case SHADOW, PREPARED, RELEASED -> copy.hasCopy();
            case INHERIT, OWNER, FROZEN -> false;
        };
    }

    /**
     * A move leaves a record of the item's own at its target, so a store that owns the item only through its customer or the rule has not seen the move,
     * however high their epochs are. Only a later migration of the customer takes that record away. An abort has no such record to ask for. At any later epoch than that of the deletion's home, the versions are compared.
     */
    private static boolean confirms(Evidence evidence, Effect.Delete deletion) {
        Holding home = evidence.atHome();
        long epoch = home.effective().epoch();
        boolean isComplete = home.version() >= evidence.copy().version();
        boolean followsMove = deletion.send().command().kind() == StoreCommand.Kind.DELETE_RELEASED;
        boolean owns = switch (home.own().role()) {
            case OWNER, FROZEN -> true;
            case INHERIT -> !followsMove || hasMovedWithCustomer(evidence, deletion);
            case PREPARED -> epoch > deletion.home().epoch();
            case SHADOW, RELEASED -> false;
        };
        return owns
                && home.hasCopy()
                && epoch >= evidence.home().epoch()
                && (epoch == deletion.home().epoch() || isComplete);
    }

    private static boolean hasMovedWithCustomer(Evidence evidence, Effect.Delete deletion) {
        Role role = evidence.atHome().effective().role();
        return evidence.home().epoch() > deletion.home().epoch() && (role == Role.OWNER || role == Role.FROZEN);
    }

    /** The target of a move back holds the old copy of the move before, or a shadow in its place. */
    private static boolean isOldCopy(Holding copy, Effect.Delete deletion) {
        return copy.own().role() == Role.RELEASED
                || copy.own().epoch() == deletion.home().epoch();
    }

    private static String laggingStandbys(Evidence evidence) {
        PartitionId home = evidence.home().partition();
        List<String> behind = evidence.standbysBehind();
        String why = "its home " + home + " has standbys that have not received the move: " + String.join(", ", behind);
        return behind.stream().anyMatch(name -> name.startsWith(SLOT))
                ? why + "; if a slot serves no standby that may be promoted, drop it, or add it to partitions." + home
                        + ".ignoredSlots and restart the executors"
                : why;
    }

    private static String missingMove(Evidence evidence) {
        Holding home = evidence.atHome();
        String found = home.hasCopy()
                ? "version " + home.version() + " as " + home.effective().role() + " at epoch "
                        + home.effective().epoch()
                : "no copy";
        return "it may be the last one, because its home " + evidence.home().partition()
                + " should own the item at epoch " + evidence.home().epoch() + " and holds " + found
                + "; that store has probably failed over or was restored; run foreshard reconcile";
    }
}
