package io.foreshard.stack.residency;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.migrations.LockClaims;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.stack.DirectStores;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One migration, in the steps of an executor, which a test can stop after any step and repeat later. */
final class SteppedMove {

    static final int FROZEN = 3;
    static final int COOLING = 7;
    static final int STEPS = 8;

    final ItemId item;
    final MigrationRecord planned;
    private final ShardMap map;
    private final MigrationRecordStore records;
    private final LockClaims claims;
    private final PartitionStore source;
    private final PartitionStore target;
    private @Nullable StoredRecord stored;
    private @Nullable ItemSnapshot copy;

    SteppedMove(DirectStores direct, LockClaims claims, ItemId item, PartitionId target) {
        this.map = new ShardMap(direct.etcd());
        this.records = new MigrationRecordStore(direct.etcd());
        this.claims = claims;
        Home home = map.locate(item).home();
        Instant now = Instant.now();
        this.item = item;
        this.source = requireNonNull(direct.byPartition().get(home.partition()));
        this.target = requireNonNull(direct.byPartition().get(target));
        this.planned = new MigrationRecord(
                UUID.randomUUID().toString(),
                item,
                home,
                target,
                MigrationState.REGISTERED,
                1,
                "executor-1",
                0,
                Verdict.CONFIDENT,
                now,
                now.plusSeconds(3600),
                Optional.empty(),
                now,
                "requested",
                Optional.empty(),
                Optional.empty(),
                Origin.UNKNOWN);
    }

    /** The one of its two partitions that is not the item's home now. */
    PartitionId other() {
        return map.locate(item).home().partition().equals(source.id()) ? target.id() : source.id();
    }

    void advanceTo(int steps) {
        List<Runnable> all = List.of(
                () -> {
                    stored = ((MigrationRecordStore.Creation.Created)
                                    records.create(planned, claims).join())
                            .stored();
                    copy = source.inspect(item).snapshot().orElseThrow();
                },
                () -> obey(target, new StoreCommand.InstallShadow(fence(), copy(), 1)),
                () -> {
                    enter(MigrationState.FROZEN);
                    copy = obey(source, new StoreCommand.Freeze(fence()))
                            .finalCopy()
                            .orElseThrow();
                },
                () -> obey(target, new StoreCommand.Prepare(fence(), copy())),
                () -> stored = ((MigrationRecordStore.Commit.Committed) commit()).stored(),
                () -> obey(target, new StoreCommand.Activate(fence())),
                () -> {
                    obey(source, new StoreCommand.Release(fence(), target.id()));
                    enter(MigrationState.COOLDOWN);
                },
                () -> {
                    obey(source, new StoreCommand.DeleteReleased(fence()));
                    var _ = records.end(item, stored().revision(), claims).join();
                });
        all.subList(0, steps).forEach(Runnable::run);
    }

    /** Sends every command of the migration, and of its abort, as an executor would that has noticed nothing. */
    void repeatEverything() {
        assertFalse(commit() instanceof MigrationRecordStore.Commit.Committed, item::toString);
        Fence fence = new Fence(stored().epoch(), 2);
        refuse(target, new StoreCommand.InstallShadow(fence, copy(), 1));
        refuse(source, new StoreCommand.Freeze(fence));
        refuse(target, new StoreCommand.Prepare(fence, copy()));
        refuse(target, new StoreCommand.Activate(fence));
        refuse(source, new StoreCommand.Release(fence, target.id()));
        refuse(source, new StoreCommand.DeleteReleased(fence));
        refuse(source, new StoreCommand.Thaw(fence));
        refuse(target, new StoreCommand.Drop(fence));
    }

    private MigrationRecordStore.Commit commit() {
        Home next = new Home(target.id(), stored().epoch());
        return records.commit(in(MigrationState.COMMITTED), stored().revision(), next)
                .join();
    }

    private void enter(MigrationState state) {
        stored = ((MigrationRecordStore.Update.Updated)
                        records.replace(in(state), stored().epoch(), stored().revision())
                                .join())
                .stored();
    }

    private MigrationRecord in(MigrationState state) {
        return planned.moved(state, "test", Instant.now());
    }

    private CommandOutcome obey(PartitionStore store, StoreCommand command) {
        CommandOutcome outcome = store.execute(item, command);
        assertTrue(outcome.done(), () -> item + ": " + command + " " + outcome);
        return outcome;
    }

    private void refuse(PartitionStore store, StoreCommand command) {
        assertFalse(store.execute(item, command).done(), () -> item + ": " + command);
    }

    private Fence fence() {
        return new Fence(stored().epoch(), 1);
    }

    private StoredRecord stored() {
        return requireNonNull(stored);
    }

    private ItemSnapshot copy() {
        return requireNonNull(copy);
    }
}
