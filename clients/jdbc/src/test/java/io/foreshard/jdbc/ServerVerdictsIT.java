package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.servers.Await;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which servers the data source uses while the sidecar trusts them, refuses them, or says nothing. */
@ExtendWith(TwoPartitions.Resolver.class)
class ServerVerdictsIT {

    private static final String OUTDATED = "-TRYAGAIN partition eu-1 is an outdated copy";
    private static final Duration HANGS = Duration.ofSeconds(60);

    private final TwoPartitions partitions;
    private final HomeServer sidecar = new HomeServer();
    private final String customer;
    private final ForeshardDataSource shop;

    ServerVerdictsIT(TwoPartitions partitions) throws SQLException, IOException {
        this.partitions = partitions;
        this.customer = partitions.newCustomer();
        sidecar.homes.put(customer + ":shop", partitions.movers.homeOf(customer));
        this.shop = ForeshardDataSource.builder(sidecar.address(), "shop")
                .user("foreshard", "")
                .maximumWait(Duration.ofSeconds(2))
                .reportAccesses(false)
                .build();
    }

    @AfterEach
    void close() throws IOException {
        shop.close();
        sidecar.close();
    }

    private String query(String sql) throws SQLException {
        try (Connection connection = shop.forCustomer(customer).getConnection()) {
            return Movers.text(connection, sql);
        }
    }

    private boolean isServed() {
        try {
            return query("SELECT 1").equals("1");
        } catch (SQLException e) {
            return false;
        }
    }

    private void awaitRefusal() {
        sidecar.verdict = OUTDATED;
        Await.atMost(HANGS).until("the refusal", () -> {
            try {
                return query("SELECT 1").isEmpty();
            } catch (SQLException e) {
                return "57P03".equals(e.getSQLState());
            }
        });
    }

    @Test
    void a_trusted_server_is_asked_about_once_and_outlasts_the_sidecar() throws SQLException {
        assertEquals("1", query("SELECT 1"));
        sidecar.verdict = null;
        assertEquals("1", query("SELECT 1"));
        assertEquals(1, sidecar.questionsAboutServers.get());
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "-ERR the partition has not been examined yet")
    void a_server_without_a_verdict_is_used_until_it_turns_out_to_be_outdated(@Nullable String silence)
            throws SQLException {
        sidecar.verdict = silence;
        String backend = query("SELECT pg_backend_pid()");
        try (Connection open = shop.forCustomer(customer).getConnection()) {
            open.setAutoCommit(false);
            Movers.execute(open, "INSERT INTO notes VALUES (" + customer + ", 1)");

            awaitRefusal();
            Await.atMost(HANGS).until("the end of the open transaction", () -> !isServed() && !open.isValid(10));

            assertThrows(SQLException.class, open::commit);
        }
        sidecar.verdict = null;
        assertThrows(SQLTransientConnectionException.class, () -> query("SELECT 1"));
        assertEquals("0", partitions.notes(customer, "count(*)"));
        sidecar.verdict = "+OK";
        Await.atMost(HANGS).until("the consent", this::isServed);
        assertNotEquals(backend, query("SELECT pg_backend_pid()"));
    }

    @Test
    void a_short_objection_ends_no_open_transaction_and_does_not_outlast_the_sidecar() throws SQLException {
        sidecar.verdict = null;
        try (Connection open = shop.forCustomer(customer).getConnection()) {
            open.setAutoCommit(false);
            Movers.execute(open, "INSERT INTO notes VALUES (" + customer + ", 1)");

            awaitRefusal();
            sidecar.verdict = null;

            open.commit();
        }
        Await.atMost(HANGS).until("the use without a verdict", this::isServed);
        assertEquals("1", partitions.notes(customer, "count(*)"));
    }
}
