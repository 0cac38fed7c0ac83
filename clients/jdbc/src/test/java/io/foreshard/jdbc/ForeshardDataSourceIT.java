package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Await;
import io.foreshard.servers.BreakingRelay;
import io.foreshard.servers.PgBouncerServer;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Customers who move between two PostgreSQL servers while plain JDBC, Spring, Hibernate and jOOQ work for them. The second server is behind a PgBouncer in transaction
 * mode, where the application has no right but to read and write its tables. */
@ExtendWith(TwoPartitions.Resolver.class)
class ForeshardDataSourceIT {

    private static final String INSERT = "INSERT INTO orders VALUES (?, ?, ?)";
    private static final String COUNT = "UPDATE customers SET orders = orders + 1 WHERE id = ?";

    private static TwoPartitions partitions;
    private static PostgresServer eu;
    private static PgBouncerServer pooler;
    private static HomeServer map;
    private static Movers movers;
    private static ForeshardDataSource shop;

    @BeforeAll
    static void start(TwoPartitions shared) throws Exception {
        partitions = shared;
        eu = shared.eu;
        map = shared.map;
        movers = shared.movers;
        try (Connection owner = Movers.connect(TwoPartitions.home("us-1", shared.us))) {
            owner.createStatement()
                    .execute("CREATE ROLE app LOGIN; GRANT SELECT, INSERT, UPDATE, DELETE ON customers, orders TO app");
        }
        pooler = PgBouncerServer.start(shared.folder.resolve("pgbouncer"), shared.us, "app");
        shop = partitions
                .builder()
                .withoutCustomer(shared.plain())
                .pool((home, config) -> {
                    if (home.partition().equals("us-1")) {
                        config.setJdbcUrl("jdbc:postgresql://" + pooler.endpoint() + "/" + PgBouncerServer.TRANSACTIONS
                                + "?prepareThreshold=0");
                    }
                })
                .build();
    }

    @AfterAll
    static void stop() {
        shop.close();
        pooler.close();
    }

    /** Stores an order and counts it, for the customer of the thread's scope. */
    @FunctionalInterface
    private interface Buyer {
        void buy(long customer) throws SQLException;
    }

    private static void plain(long customer) throws SQLException {
        try (Connection connection = shop.getConnection()) {
            connection.setAutoCommit(false);
            update(connection, INSERT, UUID.randomUUID(), customer, "plain");
            update(connection, COUNT, customer);
            connection.commit();
        }
    }

    private static void update(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            assertEquals(1, statement.executeUpdate());
        }
    }

    private static void autocommit(long customer) throws SQLException {
        try (Connection connection = shop.getConnection()) {
            update(
                    connection,
                    "WITH counted AS (" + COUNT
                            + " RETURNING id) INSERT INTO orders SELECT ?, id, 'autocommit' FROM counted",
                    customer,
                    UUID.randomUUID());
        }
    }

    private static Buyer spring() {
        JdbcTemplate jdbc = new JdbcTemplate(shop);
        TransactionTemplate transactions = new TransactionTemplate(new DataSourceTransactionManager(shop));
        return customer -> transactions.executeWithoutResult(status -> {
            assertEquals(1, jdbc.update(INSERT, UUID.randomUUID(), customer, "spring"));
            assertEquals(1, jdbc.update(COUNT, customer));
        });
    }

    private static Buyer hibernate(SessionFactory sessions) {
        return customer -> sessions.inTransaction(session -> {
            Order order = new Order();
            order.id = UUID.randomUUID();
            order.customer = customer;
            order.buyer = "hibernate";
            session.persist(order);
            assertEquals(
                    1,
                    session.createNativeMutationQuery("UPDATE customers SET orders = orders + 1 WHERE id = :id")
                            .setParameter("id", customer)
                            .executeUpdate());
        });
    }

    private static Buyer jooq() {
        DSLContext jooq = DSL.using(shop, SQLDialect.POSTGRES);
        return customer -> jooq.transaction(transaction -> {
            assertEquals(1, transaction.dsl().execute(INSERT, UUID.randomUUID(), customer, "jooq"));
            assertEquals(1, transaction.dsl().execute(COUNT, customer));
        });
    }

    @Test
    void a_pool_whose_first_connection_breaks_is_replaced() throws Exception {
        Home home = TwoPartitions.home("eu-1", eu);
        try (BreakingRelay relay = new BreakingRelay(home.port(), "TRANSACTION ISOLATION", 1);
                ForeshardDataSource unlucky = partitions
                        .builder()
                        .pool((partition, config) -> {
                            config.setJdbcUrl(config.getJdbcUrl().replace(":" + home.port(), ":" + relay.port()));
                            config.setConnectionTimeout(1000);
                        })
                        .build()) {
            movers.create("99");
            try (Connection connection = unlucky.forCustomer("99").getConnection()) {
                assertTrue(connection.createStatement().execute("SELECT 1"));
            }
        }
    }

    @Test
    void a_partition_may_have_several_hosts() throws Exception {
        try (PortLease nobody = PortLease.take();
                Connection connection = Movers.connect(new Home(
                        "eu-1", "eu", "127.0.0.1:" + nobody.port() + ", 127.0.0.1", eu.port(), eu.database(), 1))) {
            assertEquals("" + eu.port(), Movers.text(connection, "SHOW port"));
        }
    }

    /** With {@code -Dforeshard.test.migrations=300} there are at least 10,000 purchases. */
    @Test
    void every_purchase_is_found_although_the_customers_move_all_the_time() throws Exception {
        int migrations = Integer.getInteger("foreshard.test.migrations", 40);
        int customers = 6;
        for (int i = 0; i < customers; i++) {
            movers.create("" + i);
        }
        Configuration configuration = new Configuration().addAnnotatedClass(Order.class);
        configuration.getProperties().put("hibernate.connection.datasource", shop);
        Semaphore sold = new Semaphore(0);
        AtomicInteger moved = new AtomicInteger();
        List<Future<Integer>> purchases = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (SessionFactory sessions = configuration.buildSessionFactory()) {
            for (Buyer buyer : List.<Buyer>of(
                    ForeshardDataSourceIT::plain,
                    ForeshardDataSourceIT::autocommit,
                    spring(),
                    hibernate(sessions),
                    jooq())) {
                Buyer counted = customer -> {
                    buyer.buy(customer);
                    sold.release();
                };
                purchases.add(threads.submit(() -> buyUntil(counted, customers, moved, migrations)));
            }
            Random random = new Random(1);
            while (moved.get() < migrations) {
                assertTrue(sold.tryAcquire(34, 30, TimeUnit.SECONDS), "nobody buys");
                movers.move("" + random.nextInt(customers));
                moved.incrementAndGet();
            }
            int bought = sum(purchases);
            System.out.println(bought + " purchases during " + migrations + " migrations");
            assertEquals(bought, found(customers, "SELECT count(*) FROM orders WHERE customer_id = "));
            assertEquals(bought, found(customers, "SELECT orders FROM customers WHERE id = "));
        } finally {
            threads.shutdownNow();
        }
    }

    @SuppressWarnings("try") // the scope only has to be open
    private static int buyUntil(Buyer buyer, int customers, AtomicInteger moved, int migrations) throws SQLException {
        Random random = new Random(buyer.hashCode());
        int bought = 0;
        while (moved.get() < migrations) {
            long customer = random.nextInt(customers);
            try (var scope = shop.customer("" + customer)) {
                buyer.buy(customer);
            }
            bought++;
        }
        return bought;
    }

    private static int sum(List<Future<Integer>> purchases) throws InterruptedException, ExecutionException {
        int sum = 0;
        for (Future<Integer> buyer : purchases) {
            assertTrue(buyer.get() > 0);
            sum += buyer.get();
        }
        return sum;
    }

    private static int found(int customers, String query) throws SQLException {
        int found = 0;
        for (int i = 0; i < customers; i++) {
            try (Connection connection = Movers.connect(movers.homeOf("" + i))) {
                found += Integer.parseInt(Movers.text(connection, query + i));
            }
        }
        return found;
    }

    @Test
    @SuppressWarnings("try") // the scope only has to be open
    void hibernate_starts_without_a_connection_if_it_is_told_the_database() throws Exception {
        String customer = partitions.newCustomer();
        Configuration configuration = new Configuration()
                .addAnnotatedClass(Order.class)
                .setProperty("hibernate.boot.allow_jdbc_metadata_access", "false")
                .setProperty("jakarta.persistence.database-product-name", "PostgreSQL");
        try (ForeshardDataSource strict = partitions.builder().build()) {
            configuration.getProperties().put("hibernate.connection.datasource", strict);
            try (SessionFactory sessions = configuration.buildSessionFactory();
                    var scope = strict.customer(customer)) {
                hibernate(sessions).buy(Long.parseLong(customer));
            }
        }
        try (Connection home = Movers.connect(movers.homeOf(customer))) {
            assertEquals("hibernate", Movers.text(home, "SELECT buyer FROM orders WHERE customer_id = " + customer));
        }
    }

    @Test
    void a_statement_with_its_batch_and_a_result_outlive_a_move() throws Exception {
        movers.create("100");
        try (Connection connection = shop.forCustomer("100").getConnection();
                PreparedStatement insert = connection.prepareStatement(INSERT);
                PreparedStatement all = connection.prepareStatement("SELECT generate_series(1, ?)")) {
            all.setFetchSize(1);
            all.setInt(1, 3);
            try (var numbers = all.executeQuery()) {
                assertTrue(numbers.next());
                for (int i = 0; i < 3; i++) {
                    insert.setObject(1, UUID.randomUUID());
                    insert.setLong(2, 100);
                    insert.setString(3, "batch " + i);
                    insert.addBatch();
                    movers.move("100");
                }
                assertEquals(3, insert.executeBatch().length);
                assertTrue(numbers.next());
                assertEquals(2, numbers.getInt(1));
            }
        }
        try (Connection home = Movers.connect(movers.homeOf("100"))) {
            assertEquals("3", Movers.text(home, "SELECT count(DISTINCT buyer) FROM orders WHERE customer_id = 100"));
        }
    }

    @Test
    @SuppressWarnings("try") // it is closed to use it then
    void a_transaction_waits_for_a_frozen_customer_but_not_for_ever() throws Exception {
        movers.create("200");
        movers.freeze("200");
        try (ForeshardDataSource hasty =
                        partitions.builder().maximumWait(Duration.ofSeconds(2)).build();
                Connection connection = hasty.forCustomer("200").getConnection()) {
            SQLException late = assertThrows(SQLTransientException.class, () -> update(connection, COUNT, 200L));
            assertEquals("FS002", late.getSQLState());
            movers.thaw("200");
            update(connection, COUNT, 200L);
            connection.close();
            SQLException closed = assertThrows(SQLException.class, () -> update(connection, COUNT, 200L));
            assertTrue(closed.toString().contains("is closed"), closed::toString); // without a wait
        }
    }

    @Test
    void settings_and_savepoints_work_and_the_sidecar_gets_the_accesses() throws Exception {
        movers.create("300");
        try (Connection connection = shop.forCustomer("300").getConnection()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setAutoCommit(false);
            update(connection, COUNT, 300L);
            var before = connection.setSavepoint();
            update(connection, COUNT, 300L);
            connection.rollback(before);
            connection.commit();
            movers.move("300");
            connection.setReadOnly(true);
            assertEquals("repeatable read", Movers.text(connection, "SHOW transaction_isolation"));
            assertEquals("1", Movers.text(connection, "SELECT orders FROM customers WHERE id = 300"));
            connection.rollback();
        }
        for (String access : List.of("300:shop WRITE", "300:shop READ")) {
            Await.atMost(Duration.ofSeconds(20)).until(access, () -> map.accesses.containsKey(access));
            assertEquals(
                    1, map.accesses.getOrDefault(access, new AtomicInteger()).get(), access);
        }
    }

    @Test
    void behind_a_forwarding_proxy_the_sidecar_gets_no_accesses() throws Exception {
        movers.create("310");
        try (ForeshardDataSource silent =
                        partitions.builder().reportAccesses(false).build();
                Connection behindProxy = silent.forCustomer("310").getConnection();
                Connection reporting = shop.forCustomer("310").getConnection()) {
            update(behindProxy, COUNT, 310L);
            assertEquals("1", Movers.text(reporting, "SELECT orders FROM customers WHERE id = 310"));
            Await.atMost(Duration.ofSeconds(20))
                    .until("the report of the read", () -> map.accesses.containsKey("310:shop READ"));
            assertEquals(
                    List.of("310:shop READ"),
                    map.accesses.keySet().stream()
                            .filter(access -> access.startsWith("310:"))
                            .toList());
        }
    }

    @Test
    void what_is_missing_is_named() throws Exception {
        try (ForeshardDataSource strict =
                partitions.builder().maximumWait(Duration.ofSeconds(2)).build()) {
            SQLException nobody = assertThrows(SQLException.class, strict::getConnection);
            assertTrue(nobody.toString().contains("customer(id)"), nobody::toString);
            assertThrows(IllegalArgumentException.class, () -> strict.customer("42:shop"));
            assertThrows(IllegalArgumentException.class, () -> ForeshardDataSource.builder("127.0.0.1:1", "shop"));
            try (Connection nowhere = strict.forCustomer("400").getConnection()) {
                SQLException unknown = assertThrows(SQLException.class, () -> update(nowhere, COUNT, 400L));
                assertTrue(unknown.toString().contains("no home"), unknown::toString);
            }
        }
    }
}
