package io.foreshard.partitions.tables;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.ItemValue.RowsValue;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.tables.RowTransfer.End;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Copies the rows of a large customer into a transaction at the target that stays open until the source is frozen, so that nobody sees them earlier.
 * Meanwhile, writers at the source log the rows that they touch, and rounds bring these over. The last round, under the freeze, is therefore small. All rows
 * are compared before the freeze, and each round compares its own. The copy is lost if a connection is. One thread runs it, and any other may reveal or cancel
 * it.
 */
final class OpenShadow implements Runnable {

    /** A complete copy waits this long for the freeze. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(100);

    private static final Duration ROUND_INTERVAL = Duration.ofMillis(50);

    /** After a round of this size the copy is close enough behind the source. */
    private static final int FEW_BYTES = 32 << 10;

    /** The rounds are limited, because between distant regions those of a busy customer never become small. */
    private static final int MAX_ROUNDS = 15;

    /** Changes the owner record in the transaction that has the rows, so that all becomes visible together. */
    interface Preparation {

        /** @param lastRound completes the copy; unless it is run, nothing is committed */
        CommandOutcome prepare(Connection target, Runnable lastRound) throws SQLException;
    }

    private final ItemId item;
    private final long epoch;
    private final RowSource source;
    private final RowsValue.Pace pace;
    private final PartitionOptions options;
    private final PostgresPool pool;
    private final long log = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final CompletableFuture<Boolean> copied = new CompletableFuture<>();
    private final CompletableFuture<Optional<CommandOutcome>> revealed = new CompletableFuture<>();
    private final CountDownLatch ending = new CountDownLatch(1);
    private volatile @Nullable Preparation preparation;
    private boolean complete;

    /** @param pool connects to the target */
    OpenShadow(ItemId item, long epoch, RowsValue rows, PartitionOptions options, PostgresPool pool) {
        this.item = item;
        this.epoch = epoch;
        this.source = (RowSource) rows.source();
        this.pace = rows.pace();
        this.options = options;
        this.pool = pool;
    }

    /** Returns the epoch of the attempt that this shadow belongs to. */
    long epoch() {
        return epoch;
    }

    /** Completes when the source may be frozen. */
    CompletableFuture<Boolean> copied() {
        return copied;
    }

    boolean hasEnded() {
        return revealed.isDone();
    }

    /** Completes and commits the copy. The answer is empty if nothing was committed because the copy is gone or not needed. */
    CompletableFuture<Optional<CommandOutcome>> reveal(Preparation how) {
        if (!copied.isDone()) {
            cancel();
            return CompletableFuture.completedFuture(Optional.empty());
        }
        preparation = how;
        ending.countDown();
        return revealed;
    }

    /** Stops the copy before its next bytes are sent, and leaves nothing of it. */
    void cancel() {
        ending.countDown();
    }

    @Override
    public void run() {
        try {
            await(Duration.ZERO);
            follow();
        } catch (SQLException e) {
            fail(PostgresFailures.answering(options, false, e));
        } catch (RuntimeException | Error e) {
            fail(e);
        }
        if (!complete) { // otherwise the release or the thaw ends the log
            endLog();
        }
    }

    private void fail(Throwable failure) {
        revealed.completeExceptionally(failure);
        copied.completeExceptionally(failure);
    }

    private void follow() throws SQLException {
        try (Connection from = source.pool().bulkConnection();
                Connection target = pool.bulkConnection()) {
            target.setAutoCommit(false);
            RowTransfer transfer = new RowTransfer(
                    item,
                    log,
                    new End(source.options(), from),
                    new End(options, target),
                    bytes -> await(pace.reserve(bytes)));
            transfer.copy();
            catchUp(transfer);
            transfer.verify();
            catchUp(transfer);
            copied.complete(true);
            long since = System.nanoTime();
            while (!await(ROUND_INTERVAL) && System.nanoTime() - since < MAX_WAIT.toNanos()) {
                transfer.round();
            }
            revealed.complete(prepare(target, transfer));
        }
    }

    private static void catchUp(RowTransfer transfer) {
        int rounds = 0;
        while (transfer.round() > FEW_BYTES && rounds < MAX_ROUNDS) {
            rounds++;
        }
    }

    private Optional<CommandOutcome> prepare(Connection target, RowTransfer transfer) throws SQLException {
        Preparation how = preparation;
        if (how == null) {
            return Optional.empty();
        }
        CommandOutcome outcome = how.prepare(target, () -> {
            transfer.finish();
            complete = true;
        });
        if (!complete || !outcome.done()) {
            return Optional.empty();
        }
        target.commit();
        return Optional.of(outcome);
    }

    /**
     * Waits for a time, and returns whether the source is frozen, which ends the wait early.
     *
     * @throws StoreException if the copy was cancelled
     */
    private boolean await(Duration time) {
        try {
            if (!ending.await(time.toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
        if (preparation == null) {
            throw new StoreException(Code.OVERLOADED, "the copy of " + item + " was cancelled", null);
        }
        return true;
    }

    /** The call names this log, so a late attempt cannot end that of a later copy. */
    private void endLog() {
        try {
            source.pool().write(connection -> {
                Statements.call(
                        connection, "SELECT foreshard_tables.end_log(?, ?, ?)", item.itemId(), item.customerId(), log);
                return Statements.text(connection, "SELECT foreshard_tables.sweep_logs()");
            });
        } catch (StoreException unavailable) {
            // The thaw ends it, and the next copy sweeps.
        }
    }
}
