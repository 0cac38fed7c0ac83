package io.foreshard.benchmarks.strict;

import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.PostgresServer;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.soak.Keys;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Reads and upserts the rows of a plain table. A pipeline is one statement for all its rows. For one thread. */
final class SqlClients implements Clients, AutoCloseable {
    private static final String SELECT = "SELECT value FROM plain WHERE key = ?";
    private static final String ON_CONFLICT = " ON CONFLICT (key) DO UPDATE SET value = excluded.value";
    private static final String UPSERT = "INSERT INTO plain VALUES (?, ?)" + ON_CONFLICT;
    private static final String UPSERT_ALL = "INSERT INTO plain SELECT unnest(?::bytea[]), ?" + ON_CONFLICT;
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private final Resources open = new Resources();
    private final List<Connection> connections = new ArrayList<>();
    private final byte[] value = new byte[Keys.VALUE_BYTES];
    private final int keys;

    /** Creates the table, and fills it. */
    SqlClients(PostgresServer server, int keys) throws SQLException {
        this.keys = keys;
        for (int i = 0; i < Load.SET.connections; i++) {
            connections.add(open.add(DriverManager.getConnection(server.jdbcUrl(), server.user(), server.password())));
        }
        try (Statement statement = connections.get(0).createStatement()) {
            statement.execute("CREATE TABLE plain (key bytea PRIMARY KEY, value bytea NOT NULL)");
        }
        upsert(connections.get(0), IntStream.range(0, keys).toArray());
    }

    @Override
    public Speed send(Load load, int requests) throws InterruptedException {
        if (load.isSingle()) {
            return Speed.ofSingleClient(requests, keys, key -> perform(load, connections.get(0), key));
        }
        int callsOfEach = requests / load.connections / load.pipeline;
        Stopwatch since = new Stopwatch();
        try (Tasks clients = new Tasks("client", load.connections)) {
            for (Connection connection : connections) {
                clients.start(() -> IntStream.range(0, callsOfEach)
                        .forEach(call -> perform(load, connection, draw(load.pipeline))));
            }
            clients.awaitAll(TIMEOUT);
        }
        return Speed.of(requests / since.seconds());
    }

    /** Returns different keys in ascending order, so that no two statements wait for each other's rows. */
    private int[] draw(int count) {
        return ThreadLocalRandom.current()
                .ints(0, keys)
                .distinct()
                .limit(Math.min(count, keys))
                .sorted()
                .toArray();
    }

    private void perform(Load load, Connection connection, int... numbers) {
        try {
            if (load.writes) {
                upsert(connection, numbers);
            } else {
                select(connection, numbers[0]);
            }
        } catch (SQLException e) {
            throw new IllegalStateException("PostgreSQL has failed: " + e.getMessage(), e);
        }
    }

    private void upsert(Connection connection, int[] numbers) throws SQLException {
        byte[][] names = IntStream.of(numbers).mapToObj(Keys::name).toArray(byte[][]::new);
        try (PreparedStatement upsert = connection.prepareStatement(names.length == 1 ? UPSERT : UPSERT_ALL)) {
            upsert.setObject(1, names.length == 1 ? names[0] : connection.createArrayOf("bytea", names));
            upsert.setBytes(2, value);
            upsert.executeUpdate();
        }
    }

    private static void select(Connection connection, int number) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(SELECT)) {
            select.setBytes(1, Keys.name(number));
            try (ResultSet row = select.executeQuery()) {
                if (!row.next()) {
                    throw new IllegalStateException("key " + number + " has no row");
                }
            }
        }
    }

    @Override
    public void close() {
        open.close();
    }
}
