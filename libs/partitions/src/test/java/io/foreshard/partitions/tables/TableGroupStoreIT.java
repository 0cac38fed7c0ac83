package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static io.foreshard.partitions.tables.TwoShops.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand.DeleteReleased;
import io.foreshard.core.store.StoreCommand.Drop;
import io.foreshard.core.store.StoreCommand.Freeze;
import io.foreshard.core.store.StoreCommand.InstallShadow;
import io.foreshard.core.store.StoreCommand.Thaw;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.SignUpRefusedException;
import io.foreshard.partitions.TableCustomers;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.postgresql.util.PSQLException;

/** A customer's rows in the user's own tables, on two real servers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TableGroupStoreIT {

    private static final AtomicLong NUMBERS = new AtomicLong(100);

    private final TwoShops shops = new TwoShops();

    TableGroupStoreIT() throws SQLException, IOException {}

    @AfterAll
    void stop() {
        shops.close();
    }

    /** With two orders of two lines each. */
    private ItemId customer() throws SQLException {
        long id = NUMBERS.incrementAndGet();
        shops.execute(EU, """
                INSERT INTO customers (id, name, email, tags) VALUES (%1$s, 'Zoë', '%1$s@example.com', '{"a,b", "\\\\"}');
                INSERT INTO orders (customer_id, amount) VALUES (%1$s, 5), (%1$s, 7);
                INSERT INTO order_lines (order_id, article) SELECT o.id, a FROM orders o, unnest('{pen, ink}'::text[]) a WHERE customer_id = %1$s;
                INSERT INTO visits VALUES (%1$s, NULL), (%1$s, E'tab\\t and line\\n');
                """.formatted(id));
        return new ItemId(Long.toString(id), "shop");
    }

    private List<String> rows(PartitionId at, ItemId customer) throws SQLException {
        return shops.rows(at, """
                SELECT c::text FROM customers c WHERE id = %1$s UNION ALL SELECT o::text FROM orders o WHERE customer_id = %1$s
                UNION ALL SELECT l::text FROM order_lines l JOIN orders o ON o.id = l.order_id WHERE customer_id = %1$s
                UNION ALL SELECT v::text FROM visits v WHERE customer_id = %1$s""".formatted(customer.customerId()));
    }

    private void write(PartitionId at, ItemId customer) throws SQLException {
        shops.execute(at, "INSERT INTO visits VALUES (" + customer.customerId() + ", 'later')");
    }

    private String refusal(PartitionId at, ItemId customer) {
        return assertThrows(SQLException.class, () -> write(at, customer)).getSQLState();
    }

    private static Fence attempt() {
        return new Fence(NUMBERS.incrementAndGet(), 1);
    }

    private void move(PartitionId from, PartitionId to, ItemId customer, Fence fence) {
        StoreFixture.move(shops.store(from), shops.store(to), customer, fence);
    }

    @Test
    void allRowsOfACustomerMoveAndOnlyTheNewHomeTakesWrites() throws SQLException {
        ItemId customer = customer();
        ItemId other = customer();
        List<String> before = rows(EU, customer);
        assertEquals(9, before.size());
        assertEquals("FS001", refusal(US, customer));
        Fence fence = attempt();
        StoreFixture.moveUpToCommit(shops.store(EU), shops.store(US), customer, fence);
        assertEquals("FS002", refusal(EU, customer));
        assertEquals("FS002", refusal(US, customer));
        StoreFixture.finishMove(shops.store(EU), shops.store(US), customer, fence);
        assertEquals(before, rows(US, customer));
        assertEquals("FS001", refusal(EU, customer));
        write(US, customer);
        write(EU, other);
        assertEquals(List.of(), rows(US, other));
    }

    @Test
    void theOldHomeKeepsTheRowsForTheCooldownAndTakesThemBackWithWhatCameSince() throws SQLException {
        ItemId customer = customer();
        Fence there = attempt();
        move(EU, US, customer, there);
        assertEquals(9, rows(EU, customer).size());
        write(US, customer);
        move(US, EU, customer, attempt());
        assertEquals(10, rows(EU, customer).size());
        assertFalse(
                shops.store(EU).execute(customer, new DeleteReleased(there)).done(), "a clean-up that came too late");
        write(EU, customer);
        Fence last = attempt();
        move(EU, US, customer, last);
        StoreFixture.done(shops.store(EU), customer, new DeleteReleased(last));
        assertEquals(List.of(), rows(EU, customer));
        assertEquals(11, rows(US, customer).size());
        assertEquals("FS001", refusal(EU, customer));
    }

    @Test
    void anAbortLeavesEverythingAsItWas() throws SQLException {
        ItemId customer = customer();
        List<String> before = rows(EU, customer);
        Fence fence = attempt();
        StoreFixture.moveUpToCommit(shops.store(EU), shops.store(US), customer, fence);
        StoreFixture.done(shops.store(EU), customer, new Thaw(fence));
        StoreFixture.done(shops.store(US), customer, new Drop(fence));
        assertEquals(before, rows(EU, customer));
        assertEquals(List.of(), rows(US, customer));
        write(EU, customer);
        assertEquals("FS001", refusal(US, customer));
        move(EU, US, customer, attempt());
        assertEquals(10, rows(US, customer).size());
    }

    @Test
    void theRefusalNamesTheHomeAlsoAfterAnAbortedReturn() throws SQLException {
        ItemId customer = customer();
        assertEquals("eu", namedHome(US, customer));
        move(EU, US, customer, attempt());
        assertEquals("us", namedHome(EU, customer));
        Fence back = attempt();
        StoreFixture.moveUpToCommit(shops.store(US), shops.store(EU), customer, back);
        StoreFixture.done(shops.store(US), customer, new Thaw(back));
        StoreFixture.done(shops.store(EU), customer, new Drop(back));
        assertEquals("us", namedHome(EU, customer));
    }

    @Test
    void aReturnThatIsAbortedBeforeItsCopyDeletesTheOldRows() throws SQLException {
        ItemId customer = customer();
        move(EU, US, customer, attempt());
        StoreFixture.done(shops.store(EU), customer, new Drop(attempt()));
        assertEquals(List.of(), rows(EU, customer));
        move(US, EU, customer, attempt());
        assertEquals(9, rows(EU, customer).size());
    }

    private String namedHome(PartitionId at, ItemId customer) {
        return assertThrows(PSQLException.class, () -> write(at, customer))
                .getServerErrorMessage()
                .getDetail();
    }

    @Test
    void aRowThatDoesNotFitIsFoundBeforeAnybodyHasToWait() throws SQLException {
        ItemId customer = customer();
        ItemId rival = customer();
        move(EU, US, rival, attempt());
        shops.execute(US, "UPDATE customers SET email = 'taken' WHERE id = " + rival.customerId());
        shops.execute(EU, "UPDATE customers SET email = 'taken' WHERE id = " + customer.customerId());
        ItemSnapshot copy = StoreFixture.snapshot(shops.store(EU), customer);
        CommandOutcome refused = shops.store(US).execute(customer, new InstallShadow(attempt(), copy, 1));
        assertFalse(refused.done());
        assertTrue(refused.why().orElseThrow().contains("customers_email_key"), refused.why()::get);
        assertEquals(List.of(), rows(US, customer));
    }

    /** What was written before the freeze is in the final copy, or the freeze does not happen. */
    @Test
    void aFreezeWaitsForTheTransactionsInFlight() throws SQLException {
        ItemId customer = customer();
        try (Connection writer = shops.connect(EU);
                Statement statement = writer.createStatement()) {
            writer.setAutoCommit(false);
            statement.execute("UPDATE orders SET amount = 9 WHERE customer_id = " + customer.customerId());
            StoreException busy =
                    assertThrows(StoreException.class, () -> shops.store(EU).execute(customer, new Freeze(attempt())));
            assertEquals(StoreException.Code.OVERLOADED, busy.code());
            writer.commit();
        }
        move(EU, US, customer, attempt());
        assertEquals(
                2,
                shops.rows(US, "SELECT FROM orders WHERE amount = 9 AND customer_id = " + customer.customerId())
                        .size());
    }

    /** Such a transaction sees neither the freeze nor the rows that have arrived. */
    @Test
    void aTransactionWithAnOlderSnapshotIsRefused() throws SQLException {
        ItemId customer = customer();
        for (int isolation : List.of(Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ)) {
            for (PartitionId at : List.of(EU, US)) {
                try (Connection writer = shops.connect(at);
                        Statement statement = writer.createStatement()) {
                    writer.setAutoCommit(false);
                    writer.setTransactionIsolation(isolation);
                    statement.execute("SELECT count(*) FROM customers");
                    move(EU, US, customer, attempt());
                    SQLException refused = assertThrows(
                            SQLException.class,
                            () -> statement.execute(
                                    "INSERT INTO visits VALUES (" + customer.customerId() + ", 'late')"));
                    boolean sees = isolation == Connection.TRANSACTION_READ_COMMITTED;
                    String expected = sees ? at.equals(EU) ? "FS001" : "FS002" : "40001";
                    assertEquals(expected, refused.getSQLState(), refused.getMessage());
                }
                move(US, EU, customer, attempt());
            }
        }
    }

    /** For policies, which are enforced on what is there. */
    @Test
    void customersAreListedWhereTheyAre() throws SQLException {
        ItemId stays = customer();
        ItemId moves = customer();
        move(EU, US, moves, attempt());
        Map<ItemId, Role> found = new HashMap<>();
        String cursor = ItemPage.START;
        do {
            ItemPage page = shops.store(EU).listAll(cursor, 2);
            page.items().forEach(listed -> found.put(listed.item(), listed.role()));
            cursor = page.next();
        } while (!cursor.equals(ItemPage.END));
        assertEquals(Role.INHERIT, found.get(stays));
        assertEquals(Role.RELEASED, found.get(moves));
        for (String other : List.of("0" + stays.customerId(), "not-a-number")) {
            assertTrue(
                    shops.store(EU)
                            .inspect(new ItemId(other, "shop"))
                            .snapshot()
                            .isEmpty(),
                    other);
        }
    }

    @Test
    void theFenceComesOffOnlyWhenEverybodyIsBack() throws SQLException {
        ItemId customer = customer();
        move(EU, US, customer, attempt());
        for (PartitionId id : List.of(EU, US)) {
            try (TableGroupInstallation installation = shops.installation(id)) {
                assertThrows(StoreException.class, installation::remove);
                assertTrue(installation.isInstalled());
            }
        }
    }

    private TableCustomers customers(PartitionId at) {
        return ((AsyncPartitionStore) shops.store(at)).tables().orElseThrow();
    }

    private static ItemId newcomer() {
        return new ItemId(Long.toString(NUMBERS.incrementAndGet()), "shop");
    }

    @Test
    void aCustomerWhoHasSignedUpMovesWithoutRowsToWhereTheFirstCallWanted() throws SQLException {
        ItemId customer = newcomer();
        assertEquals(Optional.empty(), shops.store(EU).inspect(customer).snapshot());
        assertEquals(Optional.of(US), customers(EU).signUp(customer, US));
        assertEquals(Optional.of(US), customers(EU).signUp(customer, EU));
        assertEquals(Optional.empty(), customers(EU).signUp(customer(), US));

        Move move = new Move(shops.store(EU), shops.store(US), customer);
        assertEquals(Optional.empty(), move.commit().or(move::cleanUp));
        assertEquals("FS001", refusal(EU, customer));
        write(US, customer);
    }

    @Test
    void aSignUpWithAnIdOfTheWrongTypeIsRefusedWithTheTypeOfTheKey() {
        SignUpRefusedException refused =
                assertThrows(SignUpRefusedException.class, () -> customers(EU).signUp(new ItemId("anna", "shop"), US));
        assertEquals("'anna' is no customer of shop: the key column has the type bigint", refused.getMessage());
    }

    @Test
    void aPartitionThatCannotKnowWhetherACustomerIsNewNamesTheSignUp() {
        ItemId customer = newcomer();
        SQLException refused = assertThrows(SQLException.class, () -> write(US, customer));
        assertEquals("FS001", refused.getSQLState());
        assertTrue(
                String.valueOf(refused.getMessage()).contains("foreshard tables sign-up " + customer.key()),
                refused.getMessage());
    }

    @Test
    void aFirstRowThatIsWrittenDuringTheSignUpMovesAlong() throws SQLException {
        ItemId customer = newcomer();
        customers(EU).signUp(customer, US);
        Move move = new Move(shops.store(EU), shops.store(US), customer);
        assertEquals(Optional.empty(), move.copy());
        write(EU, customer);
        assertEquals(Optional.empty(), move.cutOver().or(move::cleanUp));
        assertEquals(1, rows(US, customer).size());
    }

    @Test
    void aPolicyRefusesTheFirstRowOfAForbiddenCustomerAndNoOther() throws SQLException {
        ItemId existing = customer();
        ItemId exempt = newcomer();
        ItemId arrived = newcomer();
        customers(EU).signUp(arrived, US);
        assertEquals(Optional.empty(), new Move(shops.store(EU), shops.store(US), arrived).commit());
        List<TableCustomers.Rule> rules = List.of(
                new TableCustomers.Rule(new Glob(exempt.customerId()), false),
                new TableCustomers.Rule(new Glob("%"), false),
                new TableCustomers.Rule(new Glob("?*"), true));
        try {
            customers(EU).restrict("shop", rules);
            customers(US).restrict("shop", rules);
            assertEquals("FS001", refusal(EU, newcomer()));
            assertEquals("FS001", refusal(US, arrived));
            write(EU, existing);
            write(EU, exempt);
        } finally {
            customers(EU).restrict("shop", List.of());
            customers(US).restrict("shop", List.of());
        }
        write(US, arrived);
    }

    /** The expected values are those of the first rule that {@link Glob} matches. Each round changes the rules of the one before. */
    @Test
    void theFenceDecidesAsTheFirstMatchingRuleDoes() throws SQLException {
        Random random = new Random(81);
        try {
            for (int round = 0; round < 40; round++) {
                List<TableCustomers.Rule> rules = Stream.generate(() ->
                                new TableCustomers.Rule(new Glob(text(random, "aab_%*?\\")), random.nextBoolean()))
                        .limit(12)
                        .toList();
                customers(EU).restrict("shop", rules);
                for (int look = 0; look < 10; look++) {
                    String customer = text(random, "aab_%*\\");
                    boolean expected = rules.stream()
                            .filter(rule -> rule.customers().matches(customer))
                            .findFirst()
                            .map(TableCustomers.Rule::forbidden)
                            .orElse(false);
                    assertEquals(
                            List.of(expected ? "(t)" : "(f)"),
                            shops.rows(EU, "SELECT foreshard_tables.is_forbidden('shop', '%s')".formatted(customer)),
                            customer + " under " + rules);
                }
            }
        } finally {
            customers(EU).restrict("shop", List.of());
        }
        assertEquals(List.of(), shops.rows(EU, "SELECT customer FROM foreshard_tables.policy_rule"));
    }

    @Test
    void policiesThatArriveWithoutTheTriggerCountToo() throws SQLException {
        ItemId customer = newcomer();
        String change = "ALTER TABLE foreshard_tables.table_group DISABLE TRIGGER index_policies;"
                + " UPDATE foreshard_tables.table_group SET patterns = '{%}', forbids = '{t}' WHERE name = 'shop';"
                + " ALTER TABLE foreshard_tables.table_group ENABLE TRIGGER index_policies";
        try {
            customers(EU).restrict("shop", List.of(new TableCustomers.Rule(new Glob("nobody"), true)));
            shops.executeAsSuperuser(EU, change);
            assertEquals("FS001", refusal(EU, customer));
        } finally {
            customers(EU).restrict("shop", List.of());
        }
    }

    private static String text(Random random, String letters) {
        return random.ints(1L + random.nextInt(2), 0, letters.length())
                .mapToObj(i -> letters.substring(i, i + 1))
                .collect(Collectors.joining());
    }

    @Test
    void theSizeCountsTheRowsThatAreThereAndNotTheFiles() throws SQLException {
        String id = customer().customerId();
        String size = "SELECT foreshard_tables.size(2000) BETWEEN %d AND %d";
        shops.execute(
                EU, "INSERT INTO visits SELECT %s, repeat('x', 1000) FROM generate_series(1, 30000)".formatted(id));
        assertEquals(List.of("(t)"), shops.rows(EU, size.formatted(20_000_000, 40_000_000)));
        shops.execute(EU, "DELETE FROM visits WHERE customer_id = " + id);
        assertEquals(List.of("(t)"), shops.rows(EU, size.formatted(1, 10_000_000)));
    }
}
