package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static io.foreshard.partitions.tables.TwoShops.US;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.StoreCommand.Thaw;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.TableCustomers;
import io.foreshard.partitions.postgres.Statements;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Why the fence is as it is: simpler ones lose writes in these situations. Then writers of every kind against migrations. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FenceIT {

    private static final AtomicLong NUMBERS = new AtomicLong(1_000);
    private static final String OWNER =
            "FROM foreshard_tables.owner WHERE table_group = p_group AND customer = p_customer;";
    private static final String LOCK = "pg_advisory_xact_lock_shared(1179861074, foreshard_tables.slot(p_customer))";
    private static final String LOCKED = "IF " + LOCK + " IS NULL THEN NULL; END IF;";
    private static final String READ_COMMITTED = "current_setting('transaction_isolation') = 'read committed'";
    private static final String DEFERRED =
            "DROP TRIGGER zz_foreshard_row ON visits; CREATE CONSTRAINT TRIGGER zz_foreshard_row AFTER INSERT ON visits"
                    + " INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION foreshard_tables.guard_shop_3();"
                    + " ALTER TABLE visits ENABLE ALWAYS TRIGGER zz_foreshard_row";

    private final TwoShops shops = new TwoShops();

    FenceIT() throws SQLException, IOException {}

    @AfterAll
    void stop() {
        shops.close();
    }

    @Test
    void theFenceScansNoOwnerRecordsHoweverFewThereWere() throws SQLException {
        shops.executeAsSuperuser(EU, "VACUUM ANALYZE foreshard_tables.owner");
        try (Connection application = shops.connect(EU)) {
            application.setAutoCommit(false);
            Statements.run(application, "SELECT foreshard_tables.is_home('shop', " + NUMBERS.incrementAndGet() + ")");
            Statements.run(application, "SELECT foreshard_tables.enter('shop', '" + NUMBERS.incrementAndGet() + "')");

            assertEquals(
                    Optional.of("0"),
                    Statements.text(
                            application, "SELECT seq_scan FROM pg_stat_xact_user_tables WHERE relname = 'owner'"));
            assertEquals(Optional.of("on"), Statements.text(application, "SHOW enable_seqscan"));
        }
    }

    /** The executor that aborts a move may not know yet that customers start elsewhere. */
    @Test
    void aLateAbortLeavesNoCopyOfACustomerWithoutRows() {
        ItemId customer = new ItemId(Long.toString(NUMBERS.incrementAndGet()), "shop");
        AsyncPartitionStore store = (AsyncPartitionStore) shops.store(EU);
        TableCustomers customers = store.tables().orElseThrow();
        customers.close("shop", US);
        try {
            StoreFixture.done(store, customer, new Thaw(new Fence(NUMBERS.incrementAndGet(), 1)));
            Map<String, StoreRecords> read = store.records(Optional.of("shop"))
                    .orElseThrow()
                    .read(Map.of(customer.customerId(), Set.of(customer)));
            StoreRecords left = requireNonNull(read.get(customer.customerId()));
            assertEquals(0, left.of(customer).version());
        } finally {
            customers.redirect("shop", US, EU);
        }
    }

    /** A fence that looks right, made of the real one, and the situation that shows what it lacks. */
    enum SimplerFence {
        WITHOUT_LOCK(Situation.COMMITTED_AFTER_THE_FREEZE),
        LOCK_AND_ROLE_IN_ONE_STATEMENT(Situation.WAITED_FOR_THE_FREEZE),
        PLAIN_READ_AT_EVERY_LEVEL(Situation.SNAPSHOT_BEFORE_THE_FREEZE),
        KEY_SHARE_IN_PLACE_OF_THE_LOCK(Situation.COMMITTED_AFTER_THE_FREEZE),
        READ_AT_COMMIT(Situation.SNAPSHOT_BEFORE_THE_FREEZE),
        READ_AT_COMMIT_WITH_THE_LOCK(Situation.SNAPSHOT_BEFORE_THE_FREEZE);

        private final Situation situation;

        SimplerFence(Situation situation) {
            this.situation = situation;
        }

        String sql() {
            String fence = Scripts.resource("fence.sql");
            int start = fence.indexOf("CREATE OR REPLACE FUNCTION foreshard_tables.admit");
            String enter = fence.substring(start, fence.indexOf("$$;", start) + 3);
            String unlocked = replace(enter, LOCKED, "");
            return switch (this) {
                case WITHOUT_LOCK -> unlocked;
                case LOCK_AND_ROLE_IN_ONE_STATEMENT ->
                    replace(unlocked, OWNER, OWNER.replace("FROM ", "FROM " + LOCK + " l, "));
                case PLAIN_READ_AT_EVERY_LEVEL -> replace(enter, READ_COMMITTED, "true");
                case KEY_SHARE_IN_PLACE_OF_THE_LOCK -> replace(unlocked, OWNER, OWNER.replace(";", " FOR KEY SHARE;"));
                case READ_AT_COMMIT -> replace(unlocked, READ_COMMITTED, "true") + DEFERRED;
                case READ_AT_COMMIT_WITH_THE_LOCK -> replace(enter, READ_COMMITTED, "true") + DEFERRED;
            };
        }

        private static String replace(String sql, String part, String simpler) {
            assertTrue(sql.contains(part), "the fence has no " + part);
            return sql.replace(part, simpler);
        }
    }

    private enum Situation {
        COMMITTED_AFTER_THE_FREEZE,
        WAITED_FOR_THE_FREEZE,
        SNAPSHOT_BEFORE_THE_FREEZE
    }

    @ParameterizedTest
    @EnumSource
    void simplerFencesLoseAWriteAndThisOneDoesNot(SimplerFence fence) throws SQLException {
        assertEquals(0, lostIn(fence.situation));
        shops.execute(EU, fence.sql());
        try {
            assertEquals(1, lostIn(fence.situation));
        } finally {
            try (TableGroupInstallation installation = shops.installation(EU)) {
                installation.install(Optional.of(EU));
            }
        }
    }

    /** How many acknowledged writes are missing at the new home. */
    private int lostIn(Situation situation) throws SQLException {
        long id = NUMBERS.incrementAndGet();
        ItemId customer = new ItemId(Long.toString(id), "shop");
        String write = "INSERT INTO visits VALUES (" + id + ", 'late')";
        shops.execute(EU, "INSERT INTO customers (id, name) VALUES (" + id + ", 'Ann')");
        StoreFixture.snapshot(shops.store(EU), customer);
        // An owner record, as after an earlier attempt.
        Fence earlier = new Fence(NUMBERS.incrementAndGet(), 1);
        StoreFixture.done(shops.store(EU), customer, new Thaw(earlier));
        boolean acknowledged;
        try (Connection writer = shops.connect(EU);
                Statement statement = writer.createStatement()) {
            writer.setAutoCommit(false);
            acknowledged = switch (situation) {
                case COMMITTED_AFTER_THE_FREEZE -> {
                    statement.execute(write);
                    boolean moved = moves(customer);
                    writer.commit();
                    yield moved;
                }
                case SNAPSHOT_BEFORE_THE_FREEZE -> {
                    writer.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
                    statement.execute("SELECT count(*) FROM visits");
                    moves(customer);
                    yield commits(writer, write);
                }
                case WAITED_FOR_THE_FREEZE -> writesDuringAFreeze(writer, write, customer);
            };
        }
        if (!acknowledged) {
            return 0;
        }
        return 1
                - shops.rows(US, "SELECT FROM visits WHERE customer_id = " + id).size();
    }

    private boolean moves(ItemId customer) {
        try {
            StoreFixture.move(shops.store(EU), shops.store(US), customer, new Fence(NUMBERS.incrementAndGet(), 1));
            return true;
        } catch (StoreException waitsForTheWriter) {
            return false;
        }
    }

    /** The freeze by hand, so that it lasts until the writer waits for it. */
    private boolean writesDuringAFreeze(Connection writer, String write, ItemId customer) throws SQLException {
        try (Connection mover = shops.connect(EU);
                Statement statement = mover.createStatement()) {
            mover.setAutoCommit(false);
            String id = "'" + customer.customerId() + "'";
            statement.execute("SELECT pg_advisory_xact_lock(1179861074, foreshard_tables.slot(" + id + "))");
            statement.execute("UPDATE foreshard_tables.owner SET role = 'FROZEN' WHERE customer = " + id);
            CompletableFuture<Boolean> waiting = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return commits(writer, write);
                        } catch (SQLException e) {
                            throw new CompletionException(e);
                        }
                    },
                    Thread.ofPlatform().daemon()::start);
            while (shops.rows(EU, "SELECT FROM pg_locks WHERE locktype = 'advisory' AND NOT granted")
                    .isEmpty()) {
                Thread.onSpinWait();
            }
            mover.commit();
            return waiting.join();
        }
    }

    private static boolean commits(Connection writer, String write) throws SQLException {
        try (Statement statement = writer.createStatement()) {
            statement.execute(write);
            writer.commit();
            return true;
        } catch (SQLException e) {
            if (Set.of("FS001", "FS002", "40001").contains(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }

    /** For minutes in scripts/soak. */
    @Test
    void everyAcknowledgedWriteIsAtItsCustomersHomeOnce() throws Exception {
        Storm storm = new Storm(shops);
        int minutes = Integer.getInteger("foreshard.soak.minutes", 0);
        storm.run(minutes == 0 ? 8 : minutes * 60);
        assertEquals(List.of(), storm.wrong());
    }
}
