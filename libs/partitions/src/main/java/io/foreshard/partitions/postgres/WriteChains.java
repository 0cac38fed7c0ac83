package io.foreshard.partitions.postgres;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.partitions.postgres.PostgresWrites.Row;
import java.sql.SQLException;
import java.util.List;

/**
 * Keeps a write of a batch from being done if it {@link Write#follows} one that is refused. A batch is written in the order of its locks, so this has to be
 * known beforehand. A first statement therefore locks all items, and the second one gives such a write the epoch 0, which no home has. Both share a round trip
 * and a transaction, and need no further function in the store.
 */
final class WriteChains {

    /** Stands for the array of epochs in the statement of a batch. */
    static final String EPOCHS = "/* epochs */ ?::bigint[]";

    private static final String LOCK_ITEMS = "SELECT count(pg_advisory_xact_lock(l)) FROM unnest(?::bigint[]) l; ";

    /** The condition is that of {@code apply_mutation}. {@code inherited_home} takes the locks that keep it true until the commit. */
    private static final String EPOCHS_IN_ORDER = """
            (WITH w AS MATERIALIZED (
                SELECT k.*, coalesce(i.role, 'INHERIT') AS role, i.epoch AS own_epoch
                FROM unnest(?::bytea[], ?::bytea[], ?::bigint[], ?::text[], ?::bigint[], ?::bigint[], ?::bigint[])
                    WITH ORDINALITY k (customer, item, customer_lock, rule_home, epoch, chain, place, n)
                LEFT JOIN LATERAL (SELECT i.role, i.epoch FROM foreshard.item i WHERE i.customer = k.customer AND i.item = k.item OFFSET 0) i ON true
            ), inherited AS MATERIALIZED (
                SELECT c.customer, h.epoch
                FROM (SELECT DISTINCT customer, customer_lock, rule_home FROM w WHERE role = 'INHERIT') c
                CROSS JOIN LATERAL foreshard.inherited_home(c.customer, c.customer_lock, ?::bigint, ?::bigint, c.rule_home) h
                WHERE h.home = ?::text AND NOT h.stale
            )
            SELECT array_agg(CASE WHEN is_open THEN epoch ELSE 0 END ORDER BY n) FROM (
                SELECT w.n, w.epoch, bool_and(w.epoch IS NOT DISTINCT FROM CASE
                    WHEN w.role = 'INHERIT' THEN h.epoch
                    WHEN w.role IN ('OWNER', 'PREPARED') THEN w.own_epoch END) OVER (PARTITION BY w.chain ORDER BY w.place) AS is_open
                FROM w LEFT JOIN inherited h USING (customer)) o)""";

    private WriteChains() {}

    static boolean areIn(List<Row> rows) {
        return rows.stream().anyMatch(row -> row.write().follows());
    }

    /** Returns what to send in place of the statement of a batch. Its first result is to be skipped. */
    static String around(String statement) {
        return LOCK_ITEMS + statement.replace(EPOCHS, EPOCHS_IN_ORDER);
    }

    /** Sets the parameters that stand for {@link #EPOCHS}. */
    static void setEpochs(Parameters set, PartitionId self, DefaultRule rule, List<Row> rows) throws SQLException {
        long[] chains = new long[rows.size()];
        rows.forEach(row -> chains[row.position()] = row.write().follows() ? 0 : row.position());
        for (int i = 1; i < chains.length; i++) {
            chains[i] = Math.max(chains[i], chains[i - 1]);
        }
        set.items(rows, row -> row.write().item());
        set.numbers(rows, row -> row.keys().customerLock());
        set.texts(
                rows,
                row -> rule.homeOf(row.write().item().customerId()).partition().name());
        set.numbers(rows, row -> row.write().epoch());
        set.numbers(rows, row -> chains[row.position()]);
        set.numbers(rows, row -> (long) row.position());
        set.add(PostgresSchema.RULE_LOCK, rule.epoch(), self.name());
    }
}
