package io.foreshard.partitions.postgres;

import static io.foreshard.core.store.StoreFixture.THERE;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.write;
import static io.foreshard.partitions.postgres.StoreDatabases.TIMEOUT;
import static io.foreshard.partitions.postgres.StoreDatabases.number;
import static io.foreshard.partitions.postgres.StoreDatabases.open;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.StoreGate;
import io.foreshard.partitions.StorePing;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.servers.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Counts the rows that a store reads and the connections that it holds, by the server's statistics. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoreFootprintIT {

    private static final int ITEMS = 4_000;
    /** The receipts are a few rows for each sender, however many items there are. */
    private static final String SCANS =
            "SELECT sum(seq_scan) FROM pg_stat_user_tables WHERE relname <> 'batch_receipt'";

    private static final String ROWS =
            "SELECT (SELECT sum(seq_tup_read) FROM pg_stat_user_tables) + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes)";

    private final AtomicLong nanos = new AtomicLong();
    private final StoreDatabases databases = new StoreDatabases();

    @AfterAll
    void stop() {
        databases.close();
    }

    /** The store must have only one connection. */
    private static long statistic(PostgresPartitionStore store, String query) {
        try (PostgresPool pool = store.sharePool(0)) {
            return pool.read(connection -> {
                Statements.run(connection, "SELECT pg_stat_force_next_flush()");
                return number(connection, query);
            });
        }
    }

    private static List<Write> batch(String prefix, int size, Mutation mutation) {
        return IntStream.range(0, size)
                .mapToObj(i -> new Write(new ItemId(prefix + "-" + i, "item"), 1, mutation))
                .toList();
    }

    private static void fill(PartitionStore store) {
        IntStream.range(0, ITEMS / 500)
                .forEach(i -> store.apply(batch("filled" + i, 500, put("v"))).forEach(StoreFixture::accepted));
    }

    @Test
    void aBurstAfterAnAnalysisOfEmptyTablesScansNone() throws SQLException {
        try (var store = open(databases.create("burst").withMaximumConnections(1), nanos::get);
                Connection admin = databases.admin("burst")) {
            Statements.run(admin, "VACUUM ANALYZE");
            // The driver keeps a statement, and with it the plan, from its fifth use on.
            IntStream.range(0, 6).forEach(i -> useEverything(store, "early" + i));
            long scans = statistic(store, SCANS);
            fill(store);
            long rows = statistic(store, ROWS);

            useEverything(store, "late");

            assertEquals(scans, statistic(store, SCANS));
            long read = statistic(store, ROWS) - rows;
            assertTrue(read < ITEMS / 10, read + " rows were read");
        }
    }

    @Test
    void aNewExpiryDoesNotWriteALargeValueAgain() throws SQLException {
        byte[] incompressible = new byte[500_000];
        new Random(7).nextBytes(incompressible);
        ItemId item = new ItemId("ada", "photo");
        var value = new ItemValue.StringValue(Bytes.wrap(incompressible));
        String chunks = "SELECT sum(n_tup_ins) FROM pg_stat_all_tables WHERE schemaname = 'pg_toast'";
        try (var store = open(databases.create("expiry").withMaximumConnections(1), nanos::get)) {
            StoreFixture.write(
                    store,
                    item,
                    1,
                    new Mutation.Put(value, new Mutation.Expiry.Never(), Mutation.Condition.ALWAYS, false));
            long written = statistic(store, chunks);

            StoreFixture.write(store, item, 1, new Mutation.Expire(new Mutation.Expiry.After(200_000), false));

            assertEquals(written, statistic(store, chunks));
            assertEquals(
                    Optional.of(value),
                    StoreFixture.answered(store.read(item, 1)).value());
        }
    }

    private static void useEverything(PostgresPartitionStore store, String prefix) {
        List<Write> writes = batch(prefix, 3, put("1"));
        ItemId item = writes.get(0).item();
        store.apply(writes).forEach(StoreFixture::accepted);
        store.apply(writes).forEach(StoreFixture::accepted);
        store.apply(batch(prefix, 3, new Mutation.Append(Bytes.utf8("0")))).forEach(StoreFixture::accepted);
        write(store, item, 1, put("2"));
        StoreFixture.answered(store.read(item, 1));
        store.read(writes.stream()
                        .map(one -> new PartitionStore.Located(one.item(), 1))
                        .toList())
                .forEach(StoreFixture::answered);
        done(store, item, new StoreCommand.Freeze(new Fence(2, 1)));
        store.keepItems(List.of(item), 1, new Home(THERE, 3));
        store.disownItems(List.of(item), new Home(THERE, 3));
        assertEquals(1, store.changesSince(0, 1).entries().size());
        store.trim(0);
        erase(store, writes);
    }

    /** The first item has had a freeze. One receipt has the replies of all three. */
    private static void erase(PostgresPartitionStore store, List<Write> writes) {
        ItemId discarded = writes.get(2).item();
        assertTrue(store.records(Optional.empty())
                .orElseThrow()
                .replace(discarded, ItemRecord.NONE, OwnerRecord.NONE, OwnerRecords.Data.DISCARD));
        Home closed = new Home(THERE, 9);
        List<List<Long>> counts = new ArrayList<>();
        for (Write write : writes) {
            assertTrue(store.itemErasure().setHome(write.item().customerId(), closed));
            var erased = store.itemErasure().eraseItems(write.item().customerId(), closed);
            counts.add(List.of(erased.values(), erased.replies(), erased.fences()));
            assertEquals(Optional.empty(), store.inspect(write.item()).snapshot());
        }
        assertEquals(List.of(List.of(1L, 1L, 1L), List.of(1L, 0L, 0L), List.of(0L, 0L, 0L)), counts);
    }

    @Test
    void anIdleStoreIsNotCountedAgainUntilAnItemChanges() throws SQLException {
        try (var store = open(databases.create("counted").withMaximumConnections(1), nanos::get)) {
            fill(store);
            stampAndCount(store);
            stampAndCount(store);
            long rows = statistic(store, ROWS);

            for (int round = 0; round < 5; round++) {
                assertEquals(ITEMS, stampAndCount(store));
            }

            long read = statistic(store, ROWS) - rows;
            assertTrue(read < ITEMS / 10, read + " rows were read");
            write(store, new ItemId("filled0-0", "item"), 1, new Mutation.Delete(false));
            assertEquals(ITEMS - 1, stampAndCount(store));
        }
    }

    @Test
    void aBusyStoreIsCountedOncePerMinuteOrOnDemand() throws SQLException {
        try (var store = open(databases.create("busy").withMaximumConnections(1), nanos::get)) {
            fill(store);
            assertEquals(ITEMS, store.recentSize().items());
            long rows = statistic(store, ROWS);

            for (int probe = 0; probe < 25; probe++) {
                write(store, new ItemId("new" + probe, "item"), 1, put("v"));
                nanos.addAndGet(Duration.ofSeconds(2).toNanos());
                assertEquals(ITEMS, store.recentSize().items());
                assertTrue(statistic(store, ROWS) - rows < ITEMS);
            }

            assertEquals(ITEMS + 25, store.measureSize().items());
            assertEquals(ITEMS + 25, store.recentSize().items());
        }
    }

    private long stampAndCount(PostgresPartitionStore store) {
        StoreProof proof = store.stamps().prove();
        assertTrue(store.stamps()
                .write(proof, new StoreStamp("deployment", proof.epoch() + 1, Instant.now(), proof.server())));
        statistic(store, ROWS);
        nanos.addAndGet(LazyMeasurement.MAX_PAUSE.toNanos());
        return store.recentSize().items();
    }

    private static List<Integer> sessions(Connection admin) throws SQLException {
        return Statements.list(
                admin,
                "SELECT pid FROM pg_stat_activity WHERE usename = current_database() ORDER BY pid",
                row -> row.getInt(1));
    }

    @Test
    void fiftySidecarsStartTogetherAndKeepOneConnectionEach() throws SQLException {
        PartitionOptions options = databases.create("many");
        Set<Integer> served = ConcurrentHashMap.newKeySet();
        try (Connection admin = databases.admin("many");
                Resources resources = new Resources()) {
            resources.add(open(options, nanos::get));
            resources.add(open(options, nanos::get));
            Supervisor supervisor = new Supervisor(resources, Ticker.SYSTEM, List.of(StoreException.class));
            IntStream.range(0, 50).forEach(i -> {
                var store = resources.add(
                        PartitionStores.open(options.withIdleConnections(PartitionOptions.IdleConnections.ONE)));
                StorePing ping = resources.add(store.openPing(StoreDatabases.TIMEOUTS));
                supervisor.start(Task.every("ping-" + i, Duration.ofMillis(400), ping::send));
                supervisor.start(Task.every(
                        "guard-" + i,
                        Duration.ofMillis(400),
                        () -> store.heldRule().ifPresent(rule -> served.add(i))));
            });

            // An executor keeps four idle connections, and has a fifth if one was in use while its pool was filled.
            Await.atMost(TIMEOUT.multipliedBy(2))
                    .everyMillis(200)
                    .until(
                            "all are served with one connection each",
                            () -> served.size() == 50 && sessions(admin).size() <= 50 + 2 * 5);
        }
    }

    @Test
    void aPoolGrowsBehindAnOpenGateAndShrinksToTheConnectionOfTheNextRequest() throws SQLException {
        PartitionOptions options = databases.create("grown").withIdleConnections(PartitionOptions.IdleConnections.ONE);
        open(options, nanos::get).close();
        StoreGate gate = new StoreGate(options, () -> {});
        try (var store = open(options.withGate(gate), nanos::get);
                PostgresPool pool = store.sharePool(5);
                StorePing ping = store.openPing(StoreDatabases.TIMEOUTS);
                Connection admin = databases.admin("grown")) {
            try (Resources burst = new Resources()) {
                IntStream.range(0, 12).forEach(i -> burst.add(pool.reserve()));
                ping.send();
                assertTrue(sessions(admin).size() >= 13);
            }

            nanos.addAndGet(ConnectionTurn.QUIET_AFTER.toNanos());
            Await.atMost(TIMEOUT).until("one connection is left", () -> {
                ping.send();
                return sessions(admin).size() == 1;
            });

            long kept = sessions(admin).get(0);
            long used = pool.read(connection -> number(connection, "SELECT pg_backend_pid()"));
            assertEquals(kept, used);
            assertEquals(0, gate.changes());
        }
    }

    /** A new session warms up, so a locked table makes its login as slow as a long link does. */
    @Test
    void theFirstBurstWaitsForSlowLogins() throws Exception {
        Duration usualWait = Duration.ofSeconds(3);
        PartitionOptions options = databases.create("far").withIdleConnections(PartitionOptions.IdleConnections.ONE);
        open(options, nanos::get).close();
        var timeouts = new PartitionOptions.Timeouts(usualWait, TIMEOUT, TIMEOUT.multipliedBy(2));
        try (PostgresPool pool = new PostgresPool(options.withTimeouts(timeouts).withMaximumConnections(2));
                Resources firstRequest = new Resources();
                Connection admin = databases.admin("far")) {
            firstRequest.add(pool.reserve());
            admin.setAutoCommit(false);
            Statements.run(admin, "LOCK foreshard.partition");

            var second = CompletableFuture.supplyAsync(
                    () -> pool.read(connection -> number(connection, "SELECT 7")),
                    Thread.ofPlatform().daemon()::start);
            Thread.sleep(usualWait.plusSeconds(1).toMillis());
            admin.rollback();

            assertEquals(7L, second.get());
        }
    }

    @Test
    void aSingleSlotGoesFromThePingToThePoolAndServesAllRequests() throws Exception {
        PartitionOptions options = databases.create("narrow").withIdleConnections(PartitionOptions.IdleConnections.ONE);
        ExecutorService clients = Executors.newFixedThreadPool(4);
        try (var store = PartitionStores.open(options);
                StorePing ping = store.openPing(StoreDatabases.TIMEOUTS);
                Connection admin = databases.admin("narrow");
                Resources resources = new Resources()) {
            Statements.run(admin, "ALTER ROLE narrow CONNECTION LIMIT 1");
            ping.send();
            new Supervisor(resources, Ticker.SYSTEM, List.of(StoreException.class))
                    .start(Task.every("ping", Duration.ofMillis(400), ping::send));

            store.initialize(StoreDatabases.RULE);
            Callable<WriteOutcome> increment = () -> write(store, new ItemId("c", "i"), 1, new Mutation.Add(1));
            for (var answer : clients.invokeAll(Collections.nCopies(100, increment))) {
                answer.get();
            }

            assertEquals(100, number(admin, "SELECT version FROM foreshard.item"));
        } finally {
            clients.shutdownNow();
        }
    }
}
