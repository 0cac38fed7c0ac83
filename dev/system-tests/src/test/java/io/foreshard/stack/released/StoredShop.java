package io.foreshard.stack.released;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.servers.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.function.Executable;
import org.postgresql.util.PSQLException;

/** The table group {@code shop} of a fixture, checked in plain SQL as an application would use it. The checks commit nothing. */
final class StoredShop {

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final String ENTER = "SELECT foreshard_tables.enter('shop', ?)";
    private static final String BUY = "INSERT INTO public.orders VALUES (gen_random_uuid(), ?) RETURNING customer_id";
    private static final String ROWS = """
            SELECT json_build_object(
                'balance', (SELECT balance FROM public.customers WHERE id = wanted),
                'orders', (SELECT json_agg(json_build_array(id, extract(epoch FROM placed_at)::bigint) ORDER BY id)
                           FROM public.orders WHERE customer_id = wanted),
                'lines', (SELECT json_agg(json_build_array(order_id, number, article, cents) ORDER BY order_id, number)
                          FROM public.order_lines JOIN public.orders ON id = order_id WHERE customer_id = wanted))
            FROM CAST(? AS text) AS wanted""";

    private final Fixture fixture;
    private final PostgresServer postgres;
    private final List<String> partitions;
    private final Map<String, JsonNode> rows = new LinkedHashMap<>();
    private final Map<String, String> homes = new LinkedHashMap<>();

    StoredShop(Fixture fixture, PostgresServer postgres, List<String> partitions) throws IOException {
        this.fixture = fixture;
        this.postgres = postgres;
        this.partitions = partitions;
        for (String line : fixture.text("customers.jsonl").lines().toList()) {
            JsonNode customer = JSON.readTree(line);
            rows.put(customer.path("customer").asText(), customer.path("rows"));
            homes.put(customer.path("customer").asText(), customer.path("home").asText());
        }
    }

    /** Returns the partition where each customer is expected. */
    Map<String, String> homes() {
        return Map.copyOf(homes);
    }

    void expectAt(String customer, String partition) {
        homes.put(customer, partition);
    }

    /** Each customer's rows are complete and writable at its home. Every other partition refuses the customer and names the home. */
    void requireWholeAndFenced() throws SQLException, IOException {
        for (String partition : partitions) {
            for (Map.Entry<String, String> home : homes.entrySet()) {
                String customer = home.getKey();
                if (partition.equals(home.getValue())) {
                    assertEquals(rows.get(customer), JSON.readTree(query(partition, customer, ENTER, ROWS)), customer);
                    assertEquals(customer, query(partition, customer, BUY));
                } else {
                    requireRefused(home.getValue(), () -> query(partition, customer, ENTER));
                    requireRefused(home.getValue(), () -> query(partition, customer, BUY));
                }
            }
        }
    }

    /** Returns whether a partition has the customer's row, be it as its home or as an old copy. */
    boolean holds(String partition, String customer) throws SQLException {
        return query(partition, customer, "SELECT count(*) FROM public.customers WHERE id = ?")
                .equals("1");
    }

    /** Changes and deletes rows of every customer, as a faulty application would. No old copy may be in the tables. */
    void damageRows() throws SQLException {
        int damaged = 0;
        for (String partition : partitions) {
            try (Connection connection = connect(partition);
                    Statement statement = connection.createStatement()) {
                damaged += statement.executeUpdate("UPDATE public.customers SET balance = 0, photo = NULL");
                statement.executeUpdate("DELETE FROM public.remarks");
            }
        }
        assertEquals(homes.size(), damaged);
    }

    private static void requireRefused(String home, Executable access) {
        PSQLException refusal = assertThrows(PSQLException.class, access);
        assertEquals("FS001", refusal.getSQLState(), refusal.getMessage());
        assertEquals(home, requireNonNull(refusal.getServerErrorMessage()).getDetail());
    }

    Connection connect(String partition) throws SQLException {
        String url = "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/" + fixture.database(partition);
        return DriverManager.getConnection(url, postgres.user(), "");
    }

    /** Runs statements about one customer in one transaction, and returns the value that the last one selects. */
    private String query(String partition, String customer, String... statements) throws SQLException {
        try (Connection connection = connect(partition)) {
            connection.setAutoCommit(false);
            String value = "";
            for (String sql : statements) {
                try (PreparedStatement statement = connection.prepareStatement(sql)) {
                    statement.setString(1, customer);
                    try (ResultSet result = statement.executeQuery()) {
                        result.next();
                        value = result.getString(1);
                    }
                }
            }
            connection.rollback();
            return value;
        }
    }
}
