package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static io.foreshard.partitions.tables.TwoShops.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.CutoverReservation;
import io.foreshard.partitions.CutoverWorker;
import io.foreshard.partitions.postgres.PostgresPartitionStore;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.Statements;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** What keeps the pause of a table group short. Each store has two connections, so it has one worker to reserve. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class CutoverIT {

    private static final AtomicLong NUMBERS = new AtomicLong(100);

    private final TwoShops shops = new TwoShops();
    private final List<PostgresPool> pools = new ArrayList<>();
    private final AsyncPartitionStore eu = open(EU);
    private final AsyncPartitionStore us = open(US);

    CutoverIT() throws SQLException, IOException {}

    private AsyncPartitionStore open(PartitionId id) {
        var store =
                new PostgresPartitionStore(shops.options(id, "mover").withMaximumConnections(2), (options, pool) -> {
                    pools.add(pool);
                    return new TableGroupStore(options, pool);
                });
        store.initialize(new DefaultRule(List.of(EU, US), 1).withTableGroups(Map.of("shop", EU)));
        return store;
    }

    @AfterAll
    void stop() {
        eu.close();
        us.close();
        shops.close();
    }

    private ItemId customer() throws SQLException {
        long id = NUMBERS.incrementAndGet();
        shops.execute(EU, "INSERT INTO customers (id, name) VALUES (" + id + ", 'Zoë')");
        return new ItemId(Long.toString(id), "shop");
    }

    private static String visit(ItemId customer) {
        return "INSERT INTO visits VALUES (" + customer.customerId() + ", 'home')";
    }

    @Test
    void aReservedCutoverNeedsNoOtherConnection() throws SQLException {
        ItemId customer = customer();
        Move move = new Move(eu, us, customer);
        assertEquals(Optional.empty(), move.copy());
        try (CutoverReservation reservation = new CutoverReservation(customer, eu, us)) {
            reservation.ready().join();
            // These reads hold the last connection of each pool.
            assertEquals(
                    Optional.empty(), pools.get(0).read(lastInEu -> pools.get(1).read(lastInUs -> move.cutOver())));
        }
        shops.execute(US, visit(customer));
    }

    @Test
    void aCutoverSurvivesTheLossOfItsConnections() throws SQLException {
        ItemId customer = customer();
        Move move = new Move(eu, us, customer);
        assertEquals(Optional.empty(), move.copy());
        try (CutoverReservation reservation = new CutoverReservation(customer, eu, us)) {
            reservation.ready().join();
            for (PartitionId id : List.of(EU, US)) {
                var _ = shops.rowsAsSuperuser(
                        id, "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'mover'");
            }
            assertEquals(Optional.empty(), move.cutOver());
        }
        shops.execute(US, visit(customer));
    }

    @Test
    @SuppressWarnings("try") // the second move continues when the first is closed
    void movesInOppositeDirectionsDoNotWaitForEachOther() throws SQLException {
        // Both workers are taken at first, so that both moves have asked before either gets one.
        CutoverReservation earlier = new CutoverReservation(customer(), eu, us);
        earlier.ready().join();
        try (CutoverReservation there = new CutoverReservation(customer(), eu, us);
                CutoverReservation back = new CutoverReservation(customer(), us, eu)) {
            earlier.close();
            await(there.ready());
            assertFalse(back.ready().isDone());
            there.close();
            await(back.ready());
        }
    }

    @Test
    void aReservationThatIsGivenUpWhileItWaitsKeepsNoWorker() throws SQLException {
        try (CutoverWorker busy = us.reserveWorker(customer()).orElseThrow()) {
            await(busy.ready());
            CutoverReservation waitsInUs = new CutoverReservation(customer(), eu, us);
            CutoverReservation waitsInEu = new CutoverReservation(customer(), eu, us);
            waitsInEu.close();
            waitsInUs.close();
        }
        try (CutoverReservation next = new CutoverReservation(customer(), eu, us)) {
            await(next.ready());
        }
    }

    @Test
    void theWaitForALullHoldsNoWriterUpAndEndsWithTheLongTransaction() throws Exception {
        ItemId customer = customer();
        try (Connection distant = shops.connect(EU)) {
            distant.setAutoCommit(false);
            Statements.run(distant, visit(customer));
            assertFalse(awaitLull(customer, 300));
            CompletableFuture<Boolean> lull = CompletableFuture.supplyAsync(
                    () -> awaitLull(customer, 60_000), Thread.ofPlatform().daemon()::start);
            String sleeping = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
            while (shops.rowsAsSuperuser(EU, sleeping).isEmpty()) {
                assertFalse(lull.isDone());
            }
            shops.execute(EU, visit(customer));
            assertTrue(awaitLull(customer(), 0));
            assertFalse(lull.isDone());
            distant.commit();
            assertTrue(lull.get());
        }
    }

    private boolean awaitLull(ItemId customer, long millis) {
        try (Connection connection = pools.get(0).bulkConnection()) {
            return Statements.one(
                    connection,
                    "SELECT foreshard_tables.await_lull(?, ?)",
                    row -> row.getBoolean(1),
                    customer.customerId(),
                    millis);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private static void await(CompletableFuture<?> ready) {
        var _ = ready.copy().orTimeout(1, TimeUnit.MINUTES).join();
    }
}
