package io.foreshard.partitions.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.RemovalContractTest;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The contract of forgetting, on two real servers. */
class PostgresForgettingIT extends RemovalContractTest {

    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-forgetting");
    private final PostgresServer hereServer = PostgresServer.start(folder.resolve("here"), PostgresOptions.relaxed());
    private final PostgresServer thereServer = PostgresServer.start(folder.resolve("there"), PostgresOptions.relaxed());
    private final PartitionStore here = open(HERE, hereServer);
    private final PartitionStore there = open(THERE, thereServer);

    private static PartitionStore open(PartitionId id, PostgresServer server) {
        PartitionStore store = PartitionStores.open(
                PartitionOptions.of(id, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), server.database())
                        .withCredentials(Optional.of(server.user()), Optional.empty()));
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

    /** The open transaction stands for a first write that has read the floor, and would commit below a version that a client has seen since. */
    @Test
    void theFloorDoesNotRiseDuringAFirstWrite() throws Exception {
        ItemId item = itemAt(HERE);
        StoreFixture.write(here, item, 1, StoreFixture.put("one"));
        StoreFixture.write(here, item, 1, new Mutation.Delete(false));
        ItemId unwritten = itemAt(HERE);
        ReadOutcome before = here.read(unwritten, 1);
        try (Connection sql =
                DriverManager.getConnection(hereServer.jdbcUrl(), hereServer.user(), hereServer.password())) {
            sql.setAutoCommit(false);
            Statements.call(sql, "SELECT pg_advisory_xact_lock_shared(?)", PostgresSchema.RULE_LOCK);
            forget();
            assertEquals(before, here.read(unwritten, 1));
            assertEquals(List.of(item), here.listKnown(item.customerId()));
            sql.commit();
        }
        forget();
        assertEquals(List.of(), here.listKnown(item.customerId()));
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
