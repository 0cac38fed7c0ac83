package io.foreshard.partitions.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.store.ForgettingContractTest;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The contract of forgetting, on two real servers. */
class PostgresForgettingIT extends ForgettingContractTest {

    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-forgetting");
    private final PostgresServer hereServer = PostgresServer.start(folder.resolve("here"), PostgresOptions.relaxed());
    private final PostgresServer thereServer = PostgresServer.start(folder.resolve("there"), PostgresOptions.relaxed());
    private final PartitionStore here = open(HERE, hereServer);
    private final PartitionStore there = open(THERE, thereServer);

    private static PartitionStore open(PartitionId id, PostgresServer server) {
        PartitionStore store = PartitionStores.open(
                PartitionOptions.of(id, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), server.database())
                        .withCredentials(Optional.of(server.user()), Optional.empty())
                        .withRetryWindow(RETRY_WINDOW));
        store.initialize(RULE);
        return store;
    }

    @Override
    public PartitionStore here() {
        return here;
    }

    @Override
    public PartitionStore there() {
        return there;
    }

    /** Releases up to 0.5 open only version 3. A changed identity would make the store pass for a loaded dump. */
    @Test
    void aStoreThatForgetsHasAnotherSchemaVersionAndTheSameIdentity() throws SQLException {
        String version = "SELECT max(version) FROM foreshard.schema_version";
        StoreProof before = ((AsyncPartitionStore) there).stamps().prove();
        try (Connection sql =
                DriverManager.getConnection(thereServer.jdbcUrl(), thereServer.user(), thereServer.password())) {
            assertEquals(Optional.of("3"), Statements.text(sql, version));
            there.allowForgetting();
            assertEquals(Optional.of("4"), Statements.text(sql, version));
        }
        there.initialize(RULE);
        assertEquals(before, ((AsyncPartitionStore) there).stamps().prove());
    }

    @AfterAll
    void stop() {
        here.close();
        there.close();
        hereServer.close();
        thereServer.close();
        folder.close();
    }
}
