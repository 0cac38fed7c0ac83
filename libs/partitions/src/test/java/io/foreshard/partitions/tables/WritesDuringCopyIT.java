package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static io.foreshard.partitions.tables.TwoShops.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.StoreCommand.Freeze;
import io.foreshard.core.store.StoreCommand.InstallShadow;
import io.foreshard.core.store.StoreCommand.Prepare;
import io.foreshard.core.store.StoreFixture;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever is written between the copy of a large customer and the freeze, the target gets the rows of the source. In SQL, # is the customer. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WritesDuringCopyIT {

    private static final Fence FENCE = new Fence(7, 1);

    private final TwoShops shops = new TwoShops(
            "projects.sql",
            new TableGroupConfiguration(
                    "work",
                    "customer_id",
                    List.of(
                            new GroupedTable("projects", null, null),
                            new GroupedTable("tasks", null, null),
                            new GroupedTable("comments", null, "tasks"),
                            new GroupedTable("files", null, "tasks"),
                            new GroupedTable("reminders", null, null),
                            new GroupedTable("usage", null, null))));
    private int customers = 10;

    WritesDuringCopyIT() throws SQLException, IOException {}

    @AfterAll
    void stop() {
        shops.close();
    }

    enum Write {
        A_ROW_LEAVES_ITS_PARENT_WHICH_IS_THEN_DELETED(
                "UPDATE tasks SET project_id = #2 WHERE id = #1; DELETE FROM projects WHERE id = #1"),
        A_UNIQUE_VALUE_OF_A_DELETED_ROW_IS_USED_AGAIN(
                "DELETE FROM projects WHERE id = #1; INSERT INTO projects VALUES (#3, #, 'first')"),
        A_PARENT_IS_DELETED_AND_INSERTED_AGAIN("DELETE FROM tasks WHERE id = #1; INSERT INTO tasks VALUES (#1, #, #1)"),
        A_PARENT_GETS_ANOTHER_KEY("UPDATE tasks SET id = #5 WHERE id = #1; INSERT INTO tasks VALUES (#1, #, #1)"),
        CHILDREN_CHANGE_WHILE_THEIR_PARENT_IS_WITH_ANOTHER_CUSTOMER("""
                UPDATE tasks SET customer_id = 0 WHERE id = #1; DELETE FROM comments WHERE task_id = #1 AND number = 1;
                INSERT INTO comments VALUES (#1, 3, 'away'); UPDATE tasks SET customer_id = # WHERE id = #1"""),
        THE_KEY_OF_ANOTHER_CUSTOMERS_PARENT_IS_USED_AGAIN("""
                INSERT INTO tasks VALUES (#7, 0, #1); INSERT INTO comments VALUES (#7, 1, 'theirs'); DELETE FROM tasks WHERE id = #7;
                INSERT INTO tasks VALUES (#7, #, #1); INSERT INTO comments VALUES (#7, 2, 'ours')"""),
        THE_WRITER_SPELLS_DATES_DAY_FIRST(
                "SET datestyle = 'SQL, DMY'; UPDATE usage SET calls = 9 WHERE customer_id = # AND day = '2001-02-03'"),
        ROWS_OF_A_PARTITIONED_TABLE_GO_AND_MOVE("""
                DELETE FROM usage WHERE customer_id = # AND day < '2000-01-20';
                UPDATE usage SET day = day - 1000 WHERE customer_id = # AND day < '2000-03-01'"""),
        TEXT_NEEDS_ESCAPING(
                "INSERT INTO comments VALUES (#1, 3, E'Zoë \\\\n \\\\\\\\ \\t\\n\"{,}'), (#1, 4, NULL), (#1, 5, 'NULL'), (#1, 6, '')"),
        MORE_THAN_ONE_BATCH_IS_WRITTEN(
                "INSERT INTO comments SELECT #1, n, repeat('x', 1000) FROM generate_series(3, 10000) n");

        private final String sql;

        Write(String sql) {
            this.sql = sql;
        }
    }

    @ParameterizedTest
    @EnumSource
    void theTargetHoldsWhatTheSourceHolds(Write write) throws SQLException {
        ItemId customer = customer(2_500);
        CommandOutcome prepared = prepareAfter(write.sql, customer);
        assertTrue(prepared.done(), prepared::toString);
        assertEquals(rows(EU, customer), rows(US, customer));
    }

    @Test
    void aNewRowDoesNotReplaceAnotherCustomersRowWithTheSameKey() throws SQLException {
        ItemId other = customer(1);
        StoreFixture.move(shops.store(EU), shops.store(US), other, FENCE);
        execute(US, "INSERT INTO files VALUES (1, #1)", other);
        List<String> before = rows(US, other);
        CommandOutcome prepared = prepareAfter("INSERT INTO files VALUES (1, #1)", customer(2_500));
        assertEquals(before, rows(US, other));
        assertFalse(prepared.done());
        assertTrue(
                prepared.why().orElseThrow().contains("\"files_pkey\": Key (id)=(1) already exists"),
                prepared::toString);
    }

    /** After the commit there is no way back: a refusal would leave the customer frozen for good. */
    @Test
    void anExecutorThatTakesOverFindsTheRowsPrepared() {
        ItemId customer = customer(21_000);
        assertTrue(prepareAfter("SELECT", customer).done());
        CommandOutcome again = prepare(customer, new Fence(FENCE.epoch(), 2));
        assertTrue(again.done(), again::toString);
    }

    private ItemId customer(int days) {
        ItemId customer = new ItemId(Integer.toString(++customers), "work");
        execute(EU, """
                INSERT INTO projects VALUES (#1, #, 'first'), (#2, #, 'second');
                INSERT INTO tasks VALUES (#1, #, #1);
                INSERT INTO comments VALUES (#1, 1, 'one'), (#1, 2, 'two');
                INSERT INTO reminders VALUES (#1, #, #1);
                INSERT INTO usage SELECT #, date '2000-01-01' + n, 1 FROM generate_series(1, %s) n""".formatted(days), customer);
        return customer;
    }

    private CommandOutcome prepareAfter(String sql, ItemId customer) {
        StoreFixture.done(
                shops.store(US),
                customer,
                new InstallShadow(FENCE, StoreFixture.snapshot(shops.store(EU), customer), 1));
        execute(EU, sql, customer);
        return prepare(customer, FENCE);
    }

    private CommandOutcome prepare(ItemId customer, Fence fence) {
        CommandOutcome frozen = shops.store(EU).execute(customer, new Freeze(fence));
        return shops.store(US)
                .execute(customer, new Prepare(fence, frozen.finalCopy().orElseThrow()));
    }

    /** In one transaction, by psql: the JDBC driver allows no other DateStyle. */
    private void execute(PartitionId at, String sql, ItemId customer) {
        shops.server(at)
                .execute("\\connect foreshard app\nSET client_encoding = UTF8; BEGIN; "
                        + sql.replace("#", customer.customerId()) + "; COMMIT;");
    }

    private List<String> rows(PartitionId at, ItemId customer) throws SQLException {
        return shops.rows(at, """
                SELECT p::text FROM projects p WHERE customer_id = # UNION ALL SELECT t::text FROM tasks t WHERE customer_id = #
                UNION ALL SELECT c::text FROM comments c JOIN tasks t ON t.id = c.task_id WHERE customer_id = #
                UNION ALL SELECT f::text FROM files f JOIN tasks t ON t.id = f.task_id WHERE customer_id = #
                UNION ALL SELECT 'reminder ' || r::text FROM reminders r WHERE customer_id = #
                UNION ALL SELECT md5(string_agg(u::text, '' ORDER BY day)) FROM usage u WHERE customer_id = #""".replace("#", customer.customerId()));
    }
}
