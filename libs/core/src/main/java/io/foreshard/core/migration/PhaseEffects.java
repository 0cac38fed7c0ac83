package io.foreshard.core.migration;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.StoreCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What each phase asks the shell to do. Pure.
 *
 * <p>Five shortcuts keep the freeze short, and {@link Guard} has their conditions. The freeze always returns the final copy, which the store reads in the
 * step that freezes the item, after the last write. Activation and release are always sent together, since a client that is redirected early carries an epoch
 * that the target accepts.
 *
 * <p>A confident migration of a small item does not compare the copies before the freeze, because the final copy is sent anyway and replaces the shadow. The
 * final copy of a small item travels while etcd commits, if the target has accepted a copy within the last two seconds. The final copy also leaves out the
 * large values whose version the target has confirmed; the command names that version, and the target refuses it if it holds another. An
 * executor that takes a migration over sends everything again.
 *
 * <p>The copy of a large item is repeated until it matches the source. The repetitions end early if writes come faster than copies, or at the predicted
 * arrival. The snapshot of a table group holds only the address of its rows. Each freeze of a table group raises the item's version, since the store does not
 * see the application's writes.
 */
final class PhaseEffects {

    /** The times in a record may come from another executor, whose clock is assumed to differ by less than this. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    private PhaseEffects() {}

    /** The pending effect; absent where only time helps, and at the end. */
    static Optional<Effect> of(Migration at) {
        Fence fence = at.fence();
        Effect effect = switch (at.phase()) {
            case CREATING -> new Effect.CreateRecord(changed(at));
            case CLAIMING, ANNOUNCING, INTENDING, RETIRING -> new Effect.PersistRecord(changed(at), at.revision());
            case DECIDING_ABORT ->
                new Effect.PersistRecord(changed(at).withDropsShadow(at.abort().dropsShadow()), at.revision());
            case AWAITING -> new Effect.AwaitKeys();
            case READING -> inspect(at, Optional.empty());
            case COPYING, RECOPYING, REFRESHING -> installShadow(at);
            case COMPARING, OBSERVING -> inspect(at, Optional.of(at.target()));
            case FREEZING -> freeze(at, at.copy().arrived());
            case PREPARING, DELIVERING -> prepare(at);
            case COMMITTING -> commit(at);
            case CUTTING_OVER -> new Effect.CutOver(commit(at), prepare(at));
            case FETCHING -> freeze(at, 0);
            case ACTIVATING ->
                new Effect.SendBoth(
                        send(at, at.target(), new StoreCommand.Activate(fence)),
                        send(at, at.source(), new StoreCommand.Release(fence, at.target())));
            case SURVEYING -> new Effect.FindEntries(new Home(at.target(), at.epoch()));
            case GATHERING -> new Effect.Gather(at.target(), at.copy().keys().listed());
            case UNLISTING -> new Effect.RemoveEntries(at.copy().keys().listed(), at.revision());
            case DELETING ->
                new Effect.Delete(
                        send(at, at.source(), new StoreCommand.DeleteReleased(fence)),
                        new Home(at.target(), at.epoch()),
                        surelyAfter(at.record().stateSince(), at));
            case FINISHING -> remove(at, MigrationState.DONE);
            case THAWING -> send(at, at.source(), new StoreCommand.Thaw(fence));
            case DROPPING ->
                new Effect.Delete(
                        send(at, at.target(), new StoreCommand.Drop(fence)),
                        at.record().sourceHome(),
                        surelyAfter(at.record().createdAt(), at));
            case CLOSING -> remove(at, MigrationState.ABORTED);
            case CHECKING -> new Effect.ReadRecord(at.record().item());
            case WAITING, COOLING, COMPLETED, ABORTED, REFUSED, STOPPED -> null;
        };
        return Optional.ofNullable(effect);
    }

    /** Returns a time of this executor's clock that is not before a time in the record. */
    private static Instant surelyAfter(Instant recorded, Migration at) {
        Instant withSkew = recorded.plus(MAX_CLOCK_SKEW);
        return withSkew.isBefore(at.phaseSince()) ? withSkew : at.phaseSince();
    }

    private static Effect.Commit commit(Migration at) {
        return new Effect.Commit(changed(at), at.revision(), new Home(at.target(), at.epoch()));
    }

    private static MigrationRecord changed(Migration at) {
        return at.phase()
                .written()
                .map(state -> at.record().moved(state, at.cause().name(), at.phaseSince()))
                .orElse(at.record());
    }

    private static Effect remove(Migration at, MigrationState end) {
        return new Effect.RemoveRecord(at.record().moved(end, at.cause().name(), at.phaseSince()), at.revision());
    }

    private static Effect inspect(Migration at, Optional<PartitionId> target) {
        return at.record().isOfCustomer()
                ? new Effect.ReadKeys(at.source(), at.copy().keys().position(), false)
                : new Effect.Inspect(at.record().item(), at.source(), target);
    }

    private static Effect freeze(Migration at, long knownVersion) {
        return at.record().isOfCustomer()
                ? new Effect.ReadKeys(at.source(), at.copy().keys().position(), true)
                : send(at, at.source(), new StoreCommand.Freeze(at.fence(), knownVersion));
    }

    private static Effect writeKeys(Migration at) {
        return new Effect.WriteKeys(at.target(), at.copy().keys().page().orElseThrow());
    }

    private static Effect.Send send(Migration at, PartitionId partition, StoreCommand command) {
        return new Effect.Send(at.record().item(), partition, command);
    }

    private static Effect installShadow(Migration at) {
        if (at.record().isOfCustomer()) {
            return writeKeys(at);
        }
        Migration.Copy copy = at.copy();
        ItemSnapshot snapshot = copy.snapshot()
                .orElseThrow(() -> new IllegalStateException("phase " + at.phase() + " without a copy to send"));
        return send(at, at.target(), new StoreCommand.InstallShadow(at.fence(), snapshot, copy.asOfMillis()));
    }

    private static Effect prepare(Migration at) {
        if (at.record().isOfCustomer()) {
            return writeKeys(at);
        }
        Optional<ItemSnapshot> last = at.copy().snapshot();
        long version = last.map(ItemSnapshot::version).orElse(at.record().finalVersion());
        return send(at, at.target(), new StoreCommand.Prepare(at.fence(), version, last));
    }
}
