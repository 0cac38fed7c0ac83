package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.servers.Await;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class GroupSizeIT {

    private static final String ROWS_READ = "SELECT seq_tup_read FROM pg_stat_user_tables WHERE relname = 'customers'";

    private final AtomicLong nanos = new AtomicLong();

    @Test
    void theTablesAreSampledOnlyAfterAChange() throws Exception {
        try (TwoShops shops = new TwoShops();
                PostgresPool pool = new PostgresPool(shops.options(EU, "mover").withMaximumConnections(1))) {
            shops.execute(EU, "INSERT INTO customers (id, name) VALUES (2, 'Bob')");
            GroupCustomers customers = new GroupCustomers(EU, pool, new OldCopies(pool, Runnable::run), nanos::get);
            Await await = Await.atMost(Duration.ofMinutes(1)).everyMillis(500);
            assertTrue(samples(customers, pool));
            await.until("the tables are left alone", () -> !samples(customers, pool));
            long before = customers.bytes();

            shops.execute(EU, "INSERT INTO customers (id, name) VALUES (1, 'Ada')");

            await.until("the new row counts", () -> samples(customers, pool) && customers.bytes() > before);
        }
    }

    private boolean samples(GroupCustomers customers, PostgresPool pool) {
        long before = rowsRead(pool);
        nanos.addAndGet(Duration.ofSeconds(15).toNanos());
        var _ = customers.bytes();
        return rowsRead(pool) > before;
    }

    private static long rowsRead(PostgresPool pool) {
        return pool.read(connection -> {
            Statements.run(connection, "SELECT pg_stat_force_next_flush()");
            return Statements.one(connection, ROWS_READ, row -> row.getLong(1));
        });
    }
}
