package io.foreshard.jdbc;

import com.zaxxer.hikari.HikariConfig;
import java.net.URI;
import java.net.URISyntaxException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Connections for services whose customers' rows move between PostgreSQL partitions. Each connection works for one customer, and its
 * transactions run at that customer's home: while the customer is being moved they wait, and then continue at the next home.
 *
 * <pre>{@code
 * var shop = ForeshardDataSource.builder("redis://127.0.0.1:6400", "shop").user("shop", password).build();
 * try (var scope = shop.customer("42")) {
 *     // every connection that this thread gets from it, by Spring, Hibernate or jOOQ, works for customer 42
 * }
 * }</pre>
 *
 * A connection's settings follow the customer, also those of {@code SET}, but its temporary tables do not. Thread-safe.
 */
public final class ForeshardDataSource extends AbstractDataSource implements AutoCloseable {

    private final Shared shared;
    private final ScopeGuard guard = new ScopeGuard();
    private final GroupedTables tables = new GroupedTables();
    private final @Nullable DataSource withoutCustomer;

    private ForeshardDataSource(Builder builder) {
        this.withoutCustomer = builder.withoutCustomer;
        HomeCache homes = new HomeCache(builder.sidecar, builder.group);
        this.shared = new Shared(
                homes,
                new Pools(new PoolSettings(builder.user, builder.password, builder.maximumWait, builder.pool, homes)),
                builder.reportAccesses ? Optional.of(new AccessReports(builder.sidecar)) : Optional.empty(),
                builder.maximumWait);
    }

    /**
     * @param sidecar {@code redis://[user:password@]host:port} of a sidecar in the service's region; {@code rediss} for TLS
     * @param group the tables that move together, as {@code tables} in {@code foreshard.yaml} names them
     */
    public static Builder builder(String sidecar, String group) {
        return new Builder(sidecar, group);
    }

    /**
     * Says for which customer this thread works, until the scope is closed. Scopes can be nested, but a connection keeps the customer for
     * whom it was obtained, and refuses statements in another scope with {@code 25000}.
     */
    public Scope customer(String customer) {
        return guard.open(checked(customer));
    }

    /**
     * Says that this thread works for whichever customers are in the database of {@link Builder#withoutCustomer}, until the scope is closed. It suits a job
     * or a report that runs once for each partition. Tasks of other threads do not inherit this scope.
     */
    public Scope localCustomers() {
        return guard.open(null);
    }

    /** Returns the customer for whom this thread works. */
    public Optional<String> currentCustomer() {
        return guard.customer();
    }

    /** Returns a task that works for this thread's present customer on whichever thread runs it. Without a customer, it returns the task itself. */
    @SuppressWarnings("try") // the scope has an effect, though nothing refers to it
    public Runnable withCurrentCustomer(Runnable task) {
        Optional<String> current = currentCustomer();
        if (current.isEmpty()) {
            return task;
        }
        return () -> {
            try (Scope scope = customer(current.get())) {
                task.run();
            }
        };
    }

    /**
     * Returns the customer who has this value, in whichever partition. The sidecar remembers a customer for a minute, and an unknown value for a second.
     *
     * @param column one of the group's {@code lookUps}, such as {@code users.email}
     * @throws SQLException a transient one, without a wait, if the sidecar or a partition that may have the value does not answer, and a
     *     non-transient one if several customers have the value
     */
    public Optional<String> find(String column, String value) throws SQLException {
        return shared.homes().find(column, value);
    }

    /** As {@link #find}, for a registration: the partitions are always asked, and the value is not remembered as unknown. */
    public Optional<String> findFresh(String column, String value) throws SQLException {
        return shared.homes().find(column, value, "FRESH");
    }

    /** Returns a data source whose connections work for this customer on any thread, whatever scope is open there. */
    public DataSource forCustomer(String customer) {
        String id = checked(customer);
        return new AbstractDataSource() {
            @Override
            public Connection getConnection() {
                return CustomerConnection.open(id, shared, ScopeGuard.IGNORING_SCOPES);
            }
        };
    }

    /**
     * Gives a new customer a home in the sidecar's region, or in the nearest one that the placement policies allow. Call it before the customer's
     * first row is written, outside a transaction. It changes nothing for a customer who has rows or has signed up before, so it can be repeated.
     *
     * @return the customer's home
     * @throws SQLException a transient one if the customer has no home after {@link Builder#maximumWait}
     */
    public Home signUp(String customer) throws SQLException {
        Wait wait = new Wait(checked(customer), shared.maximumWait(), 0);
        while (true) {
            try {
                return shared.homes().signUp(customer).home();
            } catch (SQLTransientConnectionException e) {
                if (wait.isOver()) {
                    throw wait.expired(e);
                }
                wait.pause();
            }
        }
    }

    private static String checked(String customer) {
        if (customer.isEmpty() || customer.indexOf(':') >= 0) {
            throw new IllegalArgumentException("customer '" + customer + "': expected an id without a colon");
        }
        return customer;
    }

    @Override
    public Connection getConnection() throws SQLException {
        Optional<String> customer = currentCustomer();
        if (customer.isPresent()) {
            return CustomerConnection.open(customer.get(), shared, guard);
        }
        if (withoutCustomer == null) {
            throw new SQLException(
                    "this thread works for no customer: call customer(id) first, or give the builder"
                            + " a data source for such work with withoutCustomer, which Spring's starter makes from spring.datasource.url");
        }
        return UnscopedConnection.around(withoutCustomer.getConnection(), guard, tables);
    }

    @Override
    public void close() {
        shared.accesses().ifPresent(AccessReports::close);
        shared.pools().close();
        shared.homes().close();
    }

    /** Ends with {@link #close}, on the thread that began it. */
    @FunctionalInterface
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    /** Settings of a data source. */
    public static final class Builder {

        private final URI sidecar;
        private final String group;
        private @Nullable String user;
        private @Nullable String password;
        private Duration maximumWait = Duration.ofSeconds(10);
        private BiConsumer<Home, HikariConfig> pool = (home, config) -> {};
        private @Nullable DataSource withoutCustomer;
        private boolean reportAccesses = true;

        private Builder(String sidecar, String group) {
            this.sidecar = address(sidecar);
            this.group = group;
        }

        /** The text may hold a password, so neither it nor the parser's exception, which quotes it, appears in the error. */
        @SuppressWarnings("UnusedException")
        private static URI address(String text) {
            String expected = "address of the sidecar: expected redis://[user:password@]host:port, or rediss: for TLS;"
                    + " special characters of the password are percent-encoded";
            try {
                URI address = new URI(text);
                boolean redis = "redis".equals(address.getScheme()) || "rediss".equals(address.getScheme());
                if (!redis || address.getHost() == null || address.getPort() < 0) {
                    throw new IllegalArgumentException(expected);
                }
                return address;
            } catch (URISyntaxException e) {
                throw new IllegalArgumentException(expected);
            }
        }

        /** The application's own role, the same in every partition. */
        public Builder user(String newUser, String newPassword) {
            this.user = newUser;
            this.password = newPassword;
            return this;
        }

        /** How long a transaction waits for a customer who is being moved or whose home does not answer; 10 s by default. */
        public Builder maximumWait(Duration newMaximumWait) {
            this.maximumWait = newMaximumWait;
            return this;
        }

        /** Changes the pool of a partition before it is opened: its size, or the address of a PgBouncer. */
        public Builder pool(BiConsumer<Home, HikariConfig> newPool) {
            this.pool = newPool;
            return this;
        }

        /**
         * Serves threads that work for no customer, from one partition. Their statements on the group's tables are refused with {@code 25000}, except in
         * the scope of {@link ForeshardDataSource#localCustomers} and in the schema migrations of Flyway, Liquibase, Hibernate and Spring's scripts.
         */
        public Builder withoutCustomer(DataSource newWithoutCustomer) {
            this.withoutCustomer = newWithoutCustomer;
            return this;
        }

        /**
         * Whether each transaction is reported as an access from the sidecar's region, which is the default. Switch it off behind a proxy that forwards
         * requests to the home: the proxy has reported the region in which the request arrived, and a report from here would hold the customer in place.
         */
        public Builder reportAccesses(boolean newReportAccesses) {
            this.reportAccesses = newReportAccesses;
            return this;
        }

        public ForeshardDataSource build() {
            return new ForeshardDataSource(this);
        }
    }
}
