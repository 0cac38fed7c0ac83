package io.foreshard.operations.actions;

import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Cancels and reverses moves, and waits for the executors' answer. Thread-safe. */
public record MoveActions(Servers servers) {

    private static final Duration POLL = Duration.ofMillis(100);

    public String cancel(ItemId item, Author author, Duration timeout) {
        MigrationRecordStore records = new MigrationRecordStore(servers.etcd());
        MigrationRecord found = partOfMove(records, item)
                .or(() -> records.get(item).map(StoredRecord::record))
                .orElseThrow(() -> OperationException.refused("no migration of " + item + " is under way"));
        requireUndecided(found);
        ControlKeys keys = new ControlKeys(servers.etcd(), author.name());
        long revision = keys.cancel(found.item(), found.migrationId(), author.reason());
        try {
            awaitEnd(records, found, timeout);
        } catch (InterruptedException e) {
            keys.endCancel(found.item(), revision);
            Thread.currentThread().interrupt();
            throw OperationException.unavailable("interrupted; the cancellation was withdrawn", e);
        } finally {
            if (!Thread.currentThread().isInterrupted()) {
                keys.endCancel(found.item(), revision);
            }
        }
        return "migration " + found.migrationId() + " of " + found.item() + " is aborted";
    }

    /** The move of a customer ends with the first of its migrations that is aborted. */
    private Optional<MigrationRecord> partOfMove(MigrationRecordStore records, ItemId item) {
        if (!item.itemId().equals(ItemId.WHOLE_CUSTOMER)) {
            return Optional.empty();
        }
        return new CustomerMoveRecords(servers.etcd())
                .of(item.customerId())
                .map(
                        move -> records.ofCustomer(item.customerId()).stream()
                                .map(StoredRecord::record)
                                .filter(part -> part.group().equals(Optional.of(move.id()))
                                        && part.state().compareTo(MigrationState.COMMITTED) < 0)
                                .findFirst()
                                .orElseThrow(
                                        () -> OperationException.refused(
                                                "the move " + move.id()
                                                        + " has no migration at present that can be aborted; hold the customer, and try again")));
    }

    private static void awaitEnd(MigrationRecordStore records, MigrationRecord cancelled, Duration timeout)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            Optional<MigrationRecord> now = records.get(cancelled.item())
                    .map(StoredRecord::record)
                    .filter(record -> record.migrationId().equals(cancelled.migrationId()));
            if (now.isEmpty()) {
                return;
            }
            requireUndecided(now.get());
            if (System.nanoTime() - deadline > 0) {
                throw OperationException.unavailable(
                        "migration " + cancelled.migrationId() + " of " + cancelled.item() + " is still in state "
                                + now.get().state() + " after " + timeout.toSeconds()
                                + " s: is an executor running? The cancellation was withdrawn",
                        null);
            }
            TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
        }
    }

    private static void requireUndecided(MigrationRecord record) {
        MigrationState state = record.state();
        if (state.compareTo(MigrationState.COMMITTED) >= 0 && state != MigrationState.ABORTING) {
            throw OperationException.refused("migration " + record.migrationId() + " of " + record.item()
                    + " is committed (state " + state + "): reverse it with: foreshard reverse "
                    + Words.argument(record.item().key()));
        }
    }

    public String reverse(ItemId item, Author author) {
        MigrationRequest request =
                OperatorRequests.by(servers.configuration(), author).reversal(new ShardMap(servers.etcd()), item);
        String move = "the move of " + item + " back to " + request.getTargetPartition();
        RequestedMoves moves = new RequestedMoves(_ -> {});
        moves.add(request, servers.etcd());
        byte[] key = RecordKeys.ofCustomer(request.getCustomerId());
        boolean answered = servers.read(Topic.MIGRATION_EVENTS, events -> {
            events.seekToEndOf(key);
            servers.publish(Topic.MIGRATION_REQUESTS, key, MigrationRequest.class, List.of(request));
            return moves.awaitAnswers(events);
        });
        if (!moves.refusals().isEmpty()) {
            throw OperationException.refused(moves.refusals().getFirst());
        }
        return move + (answered ? " has begun" : " is requested; it " + RequestedMoves.UNANSWERED);
    }
}
