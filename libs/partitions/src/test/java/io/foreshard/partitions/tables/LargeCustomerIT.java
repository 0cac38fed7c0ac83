package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static io.foreshard.partitions.tables.TwoShops.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue.RowsValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand.Activate;
import io.foreshard.core.store.StoreCommand.DeleteReleased;
import io.foreshard.core.store.StoreCommand.Drop;
import io.foreshard.core.store.StoreCommand.Freeze;
import io.foreshard.core.store.StoreCommand.InstallShadow;
import io.foreshard.core.store.StoreCommand.Prepare;
import io.foreshard.core.store.StoreCommand.Release;
import io.foreshard.core.store.StoreCommand.Thaw;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.TaskState;
import io.foreshard.servers.Await;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Customers whose rows are copied while their writers go on. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeCustomerIT {

    private static final String ROWS = """
            SELECT c::text FROM customers c WHERE id = 42 UNION ALL SELECT o::text FROM orders o WHERE customer_id = 42
            UNION ALL SELECT l::text FROM order_lines l JOIN orders o ON o.id = l.order_id WHERE customer_id = 42
            UNION ALL SELECT v::text FROM visits v WHERE customer_id = 42""";

    private final TwoShops shops = new TwoShops();

    LargeCustomerIT() throws SQLException, IOException {}

    @BeforeAll
    void giveEveryTableAPrimaryKey() throws SQLException {
        for (PartitionId id : List.of(EU, US)) {
            shops.execute(id, "ALTER TABLE visits ADD COLUMN id uuid PRIMARY KEY DEFAULT gen_random_uuid()");
            try (TableGroupInstallation installation = shops.installation(id)) {
                installation.install(Optional.of(EU));
            }
        }
    }

    @AfterAll
    void stop() {
        shops.close();
    }

    @Test
    void whatIsWrittenDuringTheCopyArrivesWithTheFreeze() throws SQLException {
        ItemId large = new ItemId("42", "shop");
        shops.execute(EU, """
                INSERT INTO customers (id, name) VALUES (42, 'Ann'), (43, 'Bob');
                INSERT INTO orders (customer_id, amount) SELECT 42, n FROM generate_series(1, 1500) n;
                INSERT INTO orders (customer_id, amount) VALUES (43, -1), (43, -2);
                INSERT INTO order_lines (order_id, article) SELECT id, a FROM orders, unnest('{pen, ink}'::text[]) a""");
        Fence fence = new Fence(7, 1);
        InstallShadow install = new InstallShadow(fence, StoreFixture.snapshot(shops.store(EU), large), 1);
        StoreFixture.done(shops.store(US), large, install);
        shops.execute(EU, """
                UPDATE orders SET amount = 9999 WHERE amount = 1;
                DELETE FROM orders WHERE amount = 2;
                UPDATE orders SET customer_id = 42 WHERE amount = -1;
                UPDATE orders SET customer_id = 43 WHERE amount = 3;
                UPDATE order_lines SET article = 'paper' WHERE order_id = (SELECT id FROM orders WHERE amount = 4) AND article = 'pen';
                DELETE FROM order_lines WHERE order_id = (SELECT id FROM orders WHERE amount = 5);
                UPDATE customers SET points = 5 WHERE id = 42;
                INSERT INTO visits VALUES (42, 'new')""");
        assertEquals(List.of(), shops.rows(US, ROWS), "half a customer must not be visible");
        CommandOutcome frozen = shops.store(EU).execute(large, new Freeze(fence));
        List<String> expected = shops.rows(EU, ROWS);
        assertEquals(1 + 1499 + 2 * 1499 - 2 + 1, expected.size());
        StoreFixture.done(
                shops.store(US), large, new Prepare(fence, frozen.finalCopy().orElseThrow()));
        assertEquals(expected, shops.rows(US, ROWS));
        StoreFixture.done(shops.store(US), large, new Activate(fence));
        StoreFixture.done(shops.store(EU), large, new Release(fence, US));
        shops.execute(US, "INSERT INTO visits VALUES (42, 'there')");
        awaitNoLog();
    }

    /** Otherwise they would be read twice under the freeze, and take another round trip. */
    @Test
    void rowsComeWithTheFreezeIfTheCustomerHasBecomeLargeSinceTheRehearsal() throws SQLException {
        ItemId growing = new ItemId("45", "shop");
        String orders = "INSERT INTO orders (customer_id, amount) SELECT 45, -9 FROM generate_series(1, 1500)";
        shops.execute(EU, "INSERT INTO customers (id, name) VALUES (45, 'Eve'); " + orders);
        Fence fence = new Fence(8, 1);
        InstallShadow install = new InstallShadow(fence, StoreFixture.snapshot(shops.store(EU), growing), 1);
        StoreFixture.done(shops.store(US), growing, install);
        shops.execute(EU, orders);

        ItemSnapshot copy =
                shops.store(EU).execute(growing, new Freeze(fence)).finalCopy().orElseThrow();

        RowSource source = (RowSource) ((RowsValue) copy.value().orElseThrow()).source();
        assertTrue(source.frozen().isPresent());
        StoreFixture.done(shops.store(US), growing, new Prepare(fence, copy));
        StoreFixture.done(shops.store(US), growing, new Activate(fence));
        StoreFixture.done(shops.store(EU), growing, new Release(fence, US));
        assertEquals(
                3_000,
                shops.rows(US, "SELECT FROM orders WHERE customer_id = 45").size());
    }

    @Test
    void theTaskHangsWhileALargeOldCopyIsNotSetAside() throws SQLException {
        String orders = "SELECT FROM orders WHERE customer_id = 48";
        shops.execute(EU, """
                INSERT INTO customers (id, name) VALUES (48, 'Lea');
                INSERT INTO orders (customer_id, amount) SELECT 48, -48 FROM generate_series(1, 2100)""");
        assertEquals(Optional.empty(), new Move(shops.store(EU), shops.store(US), new ItemId("48", "shop")).commit());
        // The other cases keep their old copies in the tables.
        shops.executeAsSuperuser(
                EU,
                "UPDATE foreshard_tables.old_copy SET due = now() + CASE customer WHEN '48' THEN interval '0' ELSE '1 day' END");
        Queue<Runnable> otherThread = new ConcurrentLinkedQueue<>();
        AtomicLong nanos = new AtomicLong();
        AtomicLong rounds = new AtomicLong();
        try (PostgresPool pool = new PostgresPool(shops.options(EU, "mover"));
                Resources resources = new Resources()) {
            OldCopies copies = new OldCopies(pool, otherThread::add);
            RunningTask task = new Supervisor(resources, nanos::get, List.of())
                    .start(Task.every("set-aside", Duration.ofMillis(10), () -> {
                        copies.setAside();
                        rounds.incrementAndGet();
                    }));
            Await soon = Await.atMost(Duration.ofMinutes(1));
            soon.until("the copy is passed on", () -> !otherThread.isEmpty());

            nanos.set(Duration.ofMinutes(10).toNanos());
            long before = rounds.get();
            soon.until("a whole round after that time", () -> rounds.get() > before + 1);
            assertEquals(TaskState.HANGING, task.state());

            otherThread.remove().run();
            assertEquals(List.of(), shops.rows(EU, orders));
            assertEquals(TaskState.RUNNING, task.state());
        }
    }

    @Test
    void anAbortedCopyLeavesNothingBehind() throws SQLException {
        ItemId large = new ItemId("50", "shop");
        shops.execute(EU, """
                INSERT INTO customers (id, name) VALUES (50, 'Eve');
                INSERT INTO orders (customer_id, amount) SELECT 50, n FROM generate_series(1, 2500) n""");
        Fence fence = new Fence(9, 1);
        InstallShadow install = new InstallShadow(fence, StoreFixture.snapshot(shops.store(EU), large), 1);
        StoreFixture.done(shops.store(US), large, install);
        shops.execute(EU, "UPDATE orders SET amount = 0 WHERE customer_id = 50");
        assertFalse(shops.rows(EU, "SELECT FROM foreshard_tables.owner WHERE log IS NOT NULL")
                .isEmpty());
        StoreFixture.done(shops.store(EU), large, new Thaw(fence));
        StoreFixture.done(shops.store(US), large, new Drop(fence));
        assertEquals(List.of(), shops.rows(US, "SELECT FROM orders WHERE customer_id = 50"));
        awaitNoLog();
    }

    @Test
    void anInstallationWaitsForACopyWithoutBlockingTheApplication() throws Exception {
        ItemId large = new ItemId("55", "shop");
        shops.execute(
                EU,
                "INSERT INTO customers (id, name) VALUES (55, 'Ida'); INSERT INTO orders (customer_id, amount) SELECT 55, -55 FROM generate_series(1, 2500)");
        Fence fence = new Fence(10, 1);
        StoreFixture.done(
                shops.store(US), large, new InstallShadow(fence, StoreFixture.snapshot(shops.store(EU), large), 1));
        try (TableGroupInstallation installation = shops.installation(US)) {
            CompletableFuture<Void> installing = CompletableFuture.runAsync(
                    () -> installation.install(Optional.of(EU)),
                    Thread.ofPlatform().daemon()::start);
            try {
                assertThrows(TimeoutException.class, () -> installing.get(12, TimeUnit.SECONDS));
                assertEquals(
                        List.of(),
                        shops.rows(
                                US,
                                "SELECT FROM pg_locks WHERE mode = 'AccessExclusiveLock' AND relation = 'customers'::regclass"));
            } finally {
                StoreFixture.done(shops.store(EU), large, new Thaw(fence));
                StoreFixture.done(shops.store(US), large, new Drop(fence));
            }
            installing.get();
        }
        awaitNoLog();
    }

    /** The rest of the rows must not be taken for the answer to the next question. */
    @Test
    void aCopyThatBreaksLeavesTheConnectionsOfTheSourceInOrder() throws Exception {
        ItemId large = new ItemId("60", "shop");
        shops.execute(EU, """
                INSERT INTO customers (id, name) VALUES (60, 'Ann');
                INSERT INTO orders (customer_id, amount) SELECT 60, n FROM generate_series(1, 200000) n""");
        PartitionStore.Held before = shops.store(EU).inspect(large);
        InstallShadow install =
                new InstallShadow(new Fence(900, 1), before.snapshot().orElseThrow(), 1);
        CompletableFuture<Boolean> copying = CompletableFuture.supplyAsync(
                () -> shops.store(US).execute(large, install).done(),
                Thread.ofPlatform().daemon()::start);
        while (shops.rowsAsSuperuser(
                        US, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE 'COPY%orders%'")
                .isEmpty()) {
            Thread.onSpinWait();
        }
        assertTrue(copying.handle((done, failure) -> failure != null || !done).join());
        for (int i = 0; i < 20; i++) {
            assertEquals(before.own(), shops.store(EU).inspect(large).own());
            assertEquals(before.snapshot(), shops.store(EU).inspect(large).snapshot());
        }
    }

    /** Two customers in the first shop. Only the test vacuums. */
    private static void fill(TwoShops empty) throws SQLException {
        for (PartitionId id : List.of(EU, US)) {
            empty.execute(id, """
                    ALTER TABLE visits ADD COLUMN id uuid PRIMARY KEY DEFAULT gen_random_uuid();
                    ALTER TABLE orders SET (autovacuum_enabled = off);
                    ALTER TABLE order_lines SET (autovacuum_enabled = off)""");
            try (TableGroupInstallation installation = empty.installation(id)) {
                installation.install(Optional.of(EU));
            }
        }
        empty.execute(EU, """
                INSERT INTO customers (id, name) VALUES (42, 'Ann'), (43, 'Bob');
                INSERT INTO orders (customer_id, amount) SELECT 42, n FROM generate_series(1, 15000) n;
                INSERT INTO orders (customer_id, amount) SELECT 43, n FROM generate_series(1, 500) n;
                INSERT INTO order_lines (order_id, article) SELECT id, 'pen' FROM orders""");
    }

    @Test
    void theApplicationsFirstQueriesArePlannedWithTheRowsThatHaveArrived() throws SQLException, IOException {
        try (TwoShops empty = new TwoShops()) {
            fill(empty);
            ItemId large = new ItemId("42", "shop");
            Fence there = new Fence(7, 1);
            InstallShadow install = new InstallShadow(there, StoreFixture.snapshot(empty.store(EU), large), 1);
            StoreFixture.done(empty.store(US), large, install);
            empty.execute(US, "VACUUM (ANALYZE, SKIP_LOCKED) orders, order_lines"); // as autovacuum does
            StoreFixture.move(empty.store(EU), empty.store(US), large, there);

            assertEquals(
                    List.of("(order_lines,15000)", "(orders,15000)"),
                    empty.rows(
                            US, "SELECT relname, reltuples FROM pg_class WHERE relname IN ('orders', 'order_lines')"));
            assertEquals(
                    List.of("({42})"),
                    empty.rows(
                            US,
                            "SELECT most_common_vals FROM pg_stats WHERE (tablename, attname) = ('orders', 'customer_id')"));
        }
    }

    /** A vacuum during the copy finds many pages without a row, and the planner then takes any join to be cheap. */
    @Test
    void statisticsFromTheTimeOfACopyHoldUpNoMigration() throws SQLException, IOException {
        try (TwoShops empty = new TwoShops()) {
            fill(empty);
            ItemId large = new ItemId("42", "shop");
            ItemId small = new ItemId("43", "shop");
            Fence there = new Fence(7, 1);
            InstallShadow install = new InstallShadow(there, StoreFixture.snapshot(empty.store(EU), large), 1);
            try (Connection vacuum = empty.connect(US);
                    Statement statement = vacuum.createStatement()) {
                statement.execute("BEGIN; LOCK orders, order_lines IN SHARE UPDATE EXCLUSIVE MODE");
                StoreFixture.done(empty.store(US), large, install);
                statement.execute("COMMIT");
                statement.execute("VACUUM ANALYZE orders, order_lines");
            }
            StoreFixture.move(empty.store(EU), empty.store(US), large, there);
            StoreFixture.move(empty.store(EU), empty.store(US), small, there);

            Fence back = new Fence(8, 1);
            for (ItemId customer : List.of(small, large)) {
                StoreFixture.move(empty.store(US), empty.store(EU), customer, back);
                StoreFixture.done(empty.store(US), customer, new DeleteReleased(back));
            }
            assertEquals(15_500, empty.rows(EU, "SELECT FROM order_lines").size());
            assertEquals(List.of(), empty.rows(US, "SELECT FROM order_lines"));
        }
    }

    @Test
    void rowsWithoutAnIndexOnTheirParentMoveToo() throws SQLException, IOException {
        try (TwoShops unindexed = new TwoShops()) {
            for (PartitionId id : List.of(EU, US)) {
                unindexed.execute(
                        id, "ALTER TABLE order_lines DROP CONSTRAINT order_lines_pkey, ADD PRIMARY KEY (number)");
            }
            unindexed.execute(EU, """
                    INSERT INTO customers (id, name) VALUES (42, 'Ann'), (43, 'Bob');
                    INSERT INTO orders (customer_id, amount) VALUES (42, 1), (43, 2);
                    INSERT INTO order_lines (order_id, article) SELECT id, 'for' || customer_id FROM orders""");
            ItemId customer = new ItemId("42", "shop");
            Fence fence = new Fence(7, 1);
            StoreFixture.move(unindexed.store(EU), unindexed.store(US), customer, fence);
            StoreFixture.done(unindexed.store(EU), customer, new DeleteReleased(fence));
            assertEquals(List.of("(for42)"), unindexed.rows(US, "SELECT article FROM order_lines"));
            assertEquals(List.of("(for43)"), unindexed.rows(EU, "SELECT article FROM order_lines"));
        }
    }

    private void awaitNoLog() {
        String left =
                "SELECT FROM foreshard_tables.owner WHERE log IS NOT NULL UNION ALL SELECT FROM foreshard_tables.touched";
        Await.atMost(Duration.ofSeconds(20))
                .until("the end of the log", () -> shops.rows(EU, left).isEmpty());
    }

    @Test
    void writersOfEveryKindLoseNothing() throws Exception {
        int before = TableGroupStore.fewRows;
        TableGroupStore.fewRows = 0;
        try {
            Storm storm = new Storm(shops);
            int minutes = Integer.getInteger("foreshard.soak.minutes", 0);
            storm.run(minutes == 0 ? 8 : minutes * 60);
            assertEquals(List.of(), storm.wrong());
        } finally {
            TableGroupStore.fewRows = before;
        }
    }
}
