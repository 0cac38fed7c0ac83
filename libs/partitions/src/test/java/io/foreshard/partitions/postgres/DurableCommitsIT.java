package io.foreshard.partitions.postgres;

import static io.foreshard.core.store.StoreFixture.HERE;
import static io.foreshard.core.store.StoreFixture.RULE;
import static io.foreshard.core.store.StoreFixture.THERE;
import static io.foreshard.core.store.StoreFixture.accepted;
import static io.foreshard.core.store.StoreFixture.answer;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.text;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.StorePing;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.Await;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What a store acknowledges while its synchronous standby is paused, or after a crash. The store's role has turned the wait and its warning off. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DurableCommitsIT {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final String WAITING = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    /** Uses transaction ids that reach the log only with the next synchronous commit. */
    private static final String USE_IDS = "DO $$ BEGIN FOR i IN 1..%d LOOP SET LOCAL synchronous_commit = off;"
            + " PERFORM pg_current_xact_id(); COMMIT; END LOOP; END $$";

    private final Resources resources = new Resources();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final TemporaryFolder folder = resources.add(TemporaryFolder.create("durable-commits"));
    private final PostgresServer primary = resources.add(PostgresServer.start(
            folder.resolve("primary"),
            PostgresOptions.relaxed().replicated().with("autovacuum", "off").with("wal_writer_delay", "10s")));
    private final PostgresServer standby = resources.add(primary.startStandbyIn(folder.resolve("standby")));
    private AsyncPartitionStore store;

    @BeforeAll
    void start() {
        primary.execute(
                "CREATE ROLE services LOGIN; GRANT CREATE ON DATABASE foreshard TO services;"
                        + " ALTER ROLE services SET synchronous_commit = off; ALTER ROLE services SET client_min_messages = error");
        store = resources.add(open(options()));
    }

    @AfterEach
    void resume() {
        standby.resume();
        Await.atMost(SOON).until("the standby", () -> waiting().isEmpty());
    }

    @AfterAll
    void stop() {
        threads.shutdownNow();
        resources.close();
    }

    @Test
    void aProcessStartsAndReadsWhileWritesWantAllItsConnections() throws SQLException {
        ItemId item = itemWith("old");
        standby.pause();
        try (AsyncPartitionStore started = open(options().withMaximumConnections(3))) {
            for (ItemId written : List.of(item, newItem(), newItem())) {
                var _ = threads.submit(() -> write(started, written, 1, put("new")));
            }
            Await.atMost(SOON).until("waiting writes", () -> waiting().size() >= 2);

            assertEquals(answer(text("old"), 1), started.read(item, 1));
            assertEquals(Optional.of(HERE), started.stamps().prove().partition());
            assertEquals(2, waiting().size());
        }
    }

    @Test
    void writesThatHaveTimedOutDoNotUseUpTheSessionsOfTheServer() throws SQLException {
        var timeouts = new PartitionOptions.Timeouts(SOON, Duration.ofMillis(900), Duration.ofSeconds(1));
        try (AsyncPartitionStore impatient = open(options().withTimeouts(timeouts))) {
            standby.pause();
            assertEquals(Code.OUTCOME_UNKNOWN, failureOfWrite(impatient).code());
            assertEquals(Code.OVERLOADED, failureOfWrite(impatient).code());
            assertEquals(1, waiting().size());

            resume();
            write(impatient, newItem(), 1, put("new"));
        }
    }

    @Test
    void anInquiryWaitsHoweverTheFirstWaitHasEnded() throws Exception {
        for (String end : List.of("pg_cancel_backend", "pg_terminate_backend")) {
            for (Mutation mutation : List.of(put("2"), new Mutation.Add(1), new Mutation.Delete(false))) {
                ItemId item = itemWith("1");
                BatchId batch = store.beginBatch(UUID.randomUUID(), 1);
                List<Write> writes = List.of(new Write(item, 1, mutation));
                assertUnknownAfter(end, () -> store.apply(batch, writes));
                accepted(afterWaiting(() -> store.inquire(batch, writes)).getFirst());
            }
        }
    }

    @Test
    void aReadForACacheWaitsNeitherForTheStandbyNorForAWrite() throws SQLException {
        ItemId idle = itemWith("old");
        ItemId busy = itemWith("old");
        standby.pause();
        var _ = awaitWaiting(threads.submit(() -> write(store, busy, 1, put("new"))));

        assertTrue(StoreFixture.track(store, idle, 1).isTracked());
        assertEquals(answer(text("old"), 1), StoreFixture.track(store, busy, 1));
    }

    @Test
    void aClientThatRepeatsADeletionAndFindsItDoneWaitsToo() throws Exception {
        ItemId item = itemWith("old");
        assertWaitsEachTime(() -> write(store, item, 1, new Mutation.Delete(false)));
    }

    @Test
    void eachStepOfAMoveAndItsRepetitionWait() throws Exception {
        ItemId leaving = itemWith("old");
        ItemId arriving = new ItemId(customerAt(false), "item");
        ItemSnapshot copy = StoreFixture.snapshot(store, leaving);
        Fence fence = new Fence(7, 1);
        assertWaitsEachTime(() -> done(store, arriving, new StoreCommand.InstallShadow(fence, copy, 1)));
        standby.pause();
        assertEquals(
                Optional.of(text("old")),
                StoreFixture.answered(store.readShadow(arriving)).value());
        standby.resume();
        assertWaitsEachTime(() -> done(store, arriving, new StoreCommand.Prepare(fence, copy)));
        assertWaitsEachTime(() -> done(store, arriving, new StoreCommand.Activate(fence)));
        assertWaitsEachTime(() -> done(store, leaving, new StoreCommand.Freeze(fence)));
        assertWaitsEachTime(() -> done(store, leaving, new StoreCommand.Release(fence, THERE)));
    }

    @Test
    void homesErasuresStampsAndLongTransactionsWait() throws Exception {
        String assigned = customerAt(true);
        assertWaitsEachTime(() -> store.assignCustomer(assigned, new Home(THERE, 5)));

        String erased = itemWith("old").customerId();
        Home closed = new Home(THERE, 9);
        assertWaitsEachTime(() -> store.itemErasure().setHome(erased, closed, 0));
        assertWaitsEachTime(() -> store.itemErasure().eraseItems(erased, closed));

        StoreProof proof = store.stamps().prove();
        assertWaitsEachTime(
                () -> store.stamps().write(proof, new StoreStamp("test", 3, Instant.EPOCH, proof.server())));

        try (PostgresPool pool = new PostgresPool(options())) {
            assertWaitsEachTime(() -> pool.inLongTransaction(
                    connection -> Statements.call(connection, "UPDATE foreshard.partition SET singleton = true")));
        }
    }

    @Test
    void afterTheCrashOfABackendAnInquiryWaitsAndNoChangeIsSkipped() throws Exception {
        ItemId item = itemWith("old");
        BatchId batch = store.beginBatch(UUID.randomUUID(), 1);
        List<Write> writes = List.of(new Write(item, 1, put("new")));
        standby.pause();
        Future<?> first = threads.submit(() -> store.apply(batch, writes));
        crash(awaitWaiting(first));
        assertUnknown(first);
        accepted(afterWaiting(() -> store.inquire(batch, writes)).getFirst());

        primary.execute("SELECT pg_switch_wal();\n" + USE_IDS.formatted(50));
        long position = store.changesSince(0, 1_000).nextSequence();
        crash(query("SELECT pid FROM pg_stat_activity WHERE usename = 'services'")
                .get(0));
        ItemId later = itemWith("earlier");
        StoreFixture.track(store, later, 1);
        write(store, later, 1, put("later"));
        primary.execute(USE_IDS.formatted(100));

        assertEquals(
                List.of(later),
                store.changesSince(position, 1_000).entries().stream()
                        .map(entry -> entry.item())
                        .toList());
    }

    @Test
    void aServerThatDoesNotSyncGetsNoWriteUnlessItIsDeclared() throws SQLException {
        ItemId item = itemWith("old");
        alterTable("SET UNLOGGED");
        try (AsyncPartitionStore pinged = open(options().withDurability(true));
                StorePing ping = pinged.openPing(options().timeouts());
                AsyncPartitionStore proven = open(options().withDurability(true))) {
            ping.send();
            var unused = proven.stamps().prove();
            unused = store.stamps().prove();

            for (AsyncPartitionStore required : List.of(pinged, proven)) {
                String refusal = String.valueOf(failureOfWrite(required).getMessage());
                Stream.of("fsync is off", "full_page_writes is off", "foreshard.customer_owner SET LOGGED")
                        .forEach(remedy -> assertTrue(refusal.contains(remedy), refusal));
                assertEquals(answer(text("old"), 1), required.read(item, 1));
            }
            write(store, item, 1, put("new"));
        } finally {
            alterTable("SET LOGGED");
        }
    }

    private void assertWaitsEachTime(Callable<?> call) throws Exception {
        assertUnknownAfter("pg_cancel_backend", call);
        var _ = afterWaiting(call);
    }

    /** Leaves the standby paused. */
    private void assertUnknownAfter(String function, Callable<?> call) throws SQLException {
        standby.pause();
        Future<?> answer = threads.submit(call);
        var _ = query("SELECT " + function + "(" + awaitWaiting(answer) + ")::integer");
        assertUnknown(answer);
    }

    private static void assertUnknown(Future<?> answer) {
        Throwable failure = assertThrows(ExecutionException.class, answer::get).getCause();
        assertEquals(
                Code.OUTCOME_UNKNOWN,
                assertInstanceOf(StoreException.class, failure).code(),
                String.valueOf(failure));
    }

    /** Returns the answer of a call that has waited until the standby was resumed. */
    private <T> T afterWaiting(Callable<T> call) throws Exception {
        Await.atMost(SOON).until("the end of the first wait", () -> waiting().isEmpty());
        Future<T> answer = threads.submit(call);
        var _ = awaitWaiting(answer);
        standby.resume();
        return answer.get();
    }

    private int awaitWaiting(Future<?> answer) throws SQLException {
        Await.atMost(SOON).until("a wait", () -> answer.isDone() || !waiting().isEmpty());
        assertFalse(answer.isDone(), "it has not waited for the standby");
        return query(WAITING).get(0);
    }

    /** Returns once the server has recovered, and the store has given up its dead connections. */
    private void crash(int backend) {
        List<ProcessHandle> children = ProcessHandle.of(backend).orElseThrow().parent().stream()
                .flatMap(ProcessHandle::children)
                .toList();
        ProcessHandle.of(backend).orElseThrow().destroyForcibly();
        Await.atMost(SOON)
                .until("the end of all sessions", () -> children.stream().noneMatch(ProcessHandle::isAlive));
        assertEquals(Optional.of(RULE), store.heldRule());
    }

    private List<Integer> waiting() throws SQLException {
        return query(WAITING);
    }

    private List<Integer> query(String sql) throws SQLException {
        try (Connection admin = DriverManager.getConnection(primary.jdbcUrl(), primary.user(), primary.password())) {
            return Statements.list(admin, sql, row -> row.getInt(1));
        }
    }

    private void alterTable(String change) throws SQLException {
        try (Connection admin = DriverManager.getConnection(primary.jdbcUrl(), primary.user(), primary.password())) {
            Statements.run(admin, "ALTER TABLE foreshard.customer_owner " + change);
        }
    }

    private static StoreException failureOfWrite(AsyncPartitionStore to) {
        return assertThrows(StoreException.class, () -> write(to, newItem(), 1, put("new")));
    }

    private ItemId itemWith(String value) {
        ItemId item = newItem();
        write(store, item, 1, put(value));
        return item;
    }

    private static ItemId newItem() {
        return new ItemId(customerAt(true), "item");
    }

    private static String customerAt(boolean isHere) {
        return Stream.generate(() -> "customer" + StoreFixture.COUNTER.incrementAndGet())
                .filter(customer -> RULE.homeOf(customer).partition().equals(HERE) == isHere)
                .findFirst()
                .orElseThrow();
    }

    private PartitionOptions options() {
        return PartitionOptions.of(HERE, PartitionOptions.Kind.POSTGRES, "127.0.0.1", primary.port(), "foreshard")
                .withCredentials(Optional.of("services"), Optional.empty())
                .withTimeouts(new PartitionOptions.Timeouts(SOON, SOON, SOON.multipliedBy(2)));
    }

    private static AsyncPartitionStore open(PartitionOptions options) {
        AsyncPartitionStore opened = PartitionStores.open(options);
        opened.initialize(RULE);
        return opened;
    }
}
