package io.foreshard.partitions.postgres;

import static io.foreshard.core.store.StoreFixture.HERE;

import io.foreshard.core.DefaultRule;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.TableGroupStore;
import io.foreshard.runtime.Ticker;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One server, on which each test makes databases of its own. */
final class StoreDatabases implements AutoCloseable {

    static final DefaultRule RULE = new DefaultRule(List.of(HERE), 1);
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final PartitionOptions.Timeouts TIMEOUTS =
            new PartitionOptions.Timeouts(TIMEOUT, TIMEOUT, TIMEOUT.multipliedBy(2));

    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-stores");
    private final PostgresServer server = PostgresServer.start(
            folder.resolve("server"), PostgresOptions.relaxed().with("autovacuum", "off"));

    /** Creates a database, and a role of the same name that owns it. */
    PartitionOptions create(String name) throws SQLException {
        try (Connection admin = admin(server.database())) {
            Statements.run(admin, "CREATE ROLE " + name + " LOGIN");
            Statements.run(admin, "CREATE DATABASE " + name + " OWNER " + name);
        }
        return PartitionOptions.of(HERE, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), name)
                .withCredentials(Optional.of(name), Optional.empty())
                .withTimeouts(TIMEOUTS);
    }

    Connection admin(String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://" + server.endpoint() + "/" + database, server.user(), server.password());
    }

    static PostgresPartitionStore open(PartitionOptions options, Ticker ticker) {
        var store = new PostgresPartitionStore(options, TableGroupStore::new, ticker);
        store.initialize(RULE);
        return store;
    }

    static long number(Connection connection, String query) throws SQLException {
        return Statements.one(connection, query, row -> row.getLong(1));
    }

    @Override
    public void close() {
        server.close();
        folder.close();
    }
}
