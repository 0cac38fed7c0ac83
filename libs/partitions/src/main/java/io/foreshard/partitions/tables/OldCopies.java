package io.foreshard.partitions.tables;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.VisibleText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the functions of {@code aside.sql} in one partition, which keep old copies in compressed batches. Thread-safe; calls block. */
final class OldCopies {
    private static final Logger LOG = LoggerFactory.getLogger(OldCopies.class);
    private static final int CLAIMED = 8;

    /** Deletions share the thread of these. Further large copies are claimed again later. */
    private static final int MAX_WAITING_LARGE = 16;

    private static final String SET_ASIDE = "SELECT foreshard_tables.set_aside(?, ?, ?)";

    private final PostgresPool pool;
    private final Executor forLarge;
    private final Set<ItemId> large = ConcurrentHashMap.newKeySet();
    private final DeferredFailure refusal = new DeferredFailure();
    private volatile boolean isInstalled;

    /** @param forLarge sets the copies of large customers aside, which may take minutes */
    OldCopies(PostgresPool pool, Executor forLarge) {
        this.pool = pool;
        this.forLarge = forLarge;
    }

    /**
     * Sets all that are due aside. One that is refused stays in the tables, behind the fence, and is due again later.
     *
     * @throws StoreException after all others were tried, if a copy was refused now, or a large one since the last call
     */
    void setAside() {
        List<ItemId> due;
        do {
            due = claim();
            due.stream().filter(item -> !large.contains(item)).forEach(this::setSmallAside);
            CurrentTask.reportProgress();
        } while (due.size() == CLAIMED);
        refusal.throwAndClear();
    }

    /** A claim whose answer is lost only delays its copies until they are due again. */
    private List<ItemId> claim() {
        if (!isInstalled && !pool.read(connection -> Scripts.hasFunction(connection, "claim_old_copies"))) {
            return List.of();
        }
        isInstalled = false; // after a failure, the fence may have been removed
        List<ItemId> due = pool.writeDirectly(connection -> Statements.list(
                connection,
                "SELECT * FROM foreshard_tables.claim_old_copies(?)",
                row -> new ItemId(row.getString("customer"), row.getString("table_group")),
                CLAIMED));
        isInstalled = true;
        return due;
    }

    private void setSmallAside(ItemId item) {
        try {
            if (!pool.writeDirectly(work(item, Math.max(1, TableGroupStore.fewRows)))
                    && large.size() < MAX_WAITING_LARGE
                    && large.add(item)) {
                CurrentTask.delegate(forLarge, () -> setLargeAside(item));
            }
        } catch (StoreException e) {
            report(item, e);
        }
    }

    private void setLargeAside(ItemId item) {
        try {
            pool.inLongTransaction(work(item, 0));
        } catch (StoreException e) {
            report(item, e);
        } finally {
            large.remove(item);
        }
    }

    private static PostgresPool.Work<Boolean> work(ItemId item, int maxRows) {
        return connection -> Statements.one(
                connection, SET_ASIDE, row -> row.getBoolean(1), item.itemId(), item.customerId(), maxRows);
    }

    private void report(ItemId item, StoreException failure) {
        String why = "the old copy of " + VisibleText.of(item) + " is not set aside: " + failure.getMessage();
        refusal.add(new StoreException(failure.code(), why, failure));
    }

    /** Whether the customer has an old copy here that is set aside, or is about to be. */
    static boolean exists(Connection connection, ItemId item) throws SQLException {
        return Statements.one(
                connection,
                "SELECT EXISTS (SELECT FROM foreshard_tables.old_copy WHERE table_group = ? AND customer = ?)",
                row -> row.getBoolean(1),
                item.itemId(),
                item.customerId());
    }

    /** Puts the rows that were set aside back, in a transaction that has locked the customer's record. */
    static void bringBack(Connection connection, ItemId item) throws SQLException {
        if (!exists(connection, item)) {
            return;
        }
        if (Statements.one(
                connection,
                "SELECT foreshard_tables.bring_back(?, ?)",
                row -> row.getBoolean(1),
                item.itemId(),
                item.customerId())) {
            LOG.warn(
                    "the rows of {} were set aside before the latest schema migrations; repeat for this customer what those have changed in the rows of others{}",
                    item,
                    columnChanges(connection));
        }
    }

    private static String columnChanges(Connection connection) throws SQLException {
        return Statements.text(connection, "SELECT nullif(current_setting('foreshard.column_changes', true), '')")
                .map(changes -> ": " + changes)
                .orElse("");
    }
}
