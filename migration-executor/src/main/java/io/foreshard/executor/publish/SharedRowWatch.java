package io.foreshard.executor.publish;

import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.controlplane.homes.DifferingTables;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.SharedCopies;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Compares the copies of a group's shared rows, because no fence sees an {@code ALTER TABLE}, a restore, or a schema migration that has missed a partition.
 * While they differ, its task fails and {@code foreshard status} warns. Belongs to its task.
 */
public final class SharedRowWatch {

    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration MIN_PAUSE = Duration.ofMinutes(1);

    /** A comparison reads the shared tables whole, so it may take only a small part of the time. */
    private static final int PAUSE_PER_WORK = 20;

    private final TableGroupConfiguration group;
    private final Map<PartitionId, PartitionOptions> partitions;
    private final DifferingTables notes;
    private final Ticker ticker;
    private final DeferredFailure result = new DeferredFailure();
    private long dueNanos;

    public SharedRowWatch(
            TableGroupConfiguration group,
            Map<PartitionId, PartitionOptions> partitions,
            DifferingTables notes,
            Ticker ticker) {
        this.group = group;
        this.partitions = Map.copyOf(partitions);
        this.notes = notes;
        this.ticker = ticker;
        this.dueNanos = ticker.nanos();
    }

    public Task task(Leadership election) {
        return Task.every("shared-rows-" + group.name(), INTERVAL, this::runRound)
                .whileLeading(election)
                .failureMeans("the copies of shared rows differ, or cannot be compared");
    }

    void runRound() {
        long start = ticker.nanos();
        if (start - dueNanos >= 0) {
            result.clear();
            try {
                compare();
                dueNanos = start + Math.max(MIN_PAUSE.toNanos(), PAUSE_PER_WORK * (ticker.nanos() - start));
            } catch (RuntimeException e) {
                result.add(e);
                // The time may have gone into a timeout, and not into work.
                dueNanos = ticker.nanos() + Math.max(INTERVAL.toNanos(), ticker.nanos() - start) * 5;
            }
        }
        result.throwIfAny();
    }

    /** The message names no row, since a primary key may be personal data. */
    private void compare() {
        List<String> tables = SharedCopies.differingTables(partitions, group);
        notes.note(group.name(), tables);
        if (!tables.isEmpty()) {
            result.add(new StoreException(
                    StoreException.Code.BROKEN,
                    "rows of " + String.join(", ", tables) + " differ between partitions; foreshard tables check "
                            + group.name() + " names them",
                    null));
        }
    }
}
