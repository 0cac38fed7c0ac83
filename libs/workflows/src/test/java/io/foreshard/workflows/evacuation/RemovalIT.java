package io.foreshard.workflows.evacuation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.Remnant.Kind;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What is lost with a partition whose database has tables of the application, and no table group. */
class RemovalIT {

    private static final PartitionId ID = new PartitionId("eu-1");
    private static final DefaultRule RULE = new DefaultRule(List.of(ID), 1);

    @Test
    void tablesWithRowsRemainAlthoughNoGroupNamesThem() {
        try (TemporaryFolder folder = TemporaryFolder.create("removal");
                PostgresServer server = PostgresServer.start(folder.resolve("server"), PostgresOptions.relaxed())) {
            server.execute("CREATE ROLE services LOGIN; GRANT CREATE ON DATABASE foreshard TO services");
            try (AsyncPartitionStore store = PartitionStores.open(PartitionOptions.of(
                            ID, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), server.database())
                    .withCredentials(Optional.of("services"), Optional.empty()))) {
                store.initialize(RULE);
                assertEquals(List.of(), Removal.remainingRows(store, List.of(), RULE));

                server.execute("""
                        \\connect foreshard
                        CREATE TABLE public."Invoices" AS SELECT 'kenji' AS customer_id;
                        CREATE TABLE public.drafts (customer_id text);
                        CREATE TABLE public.filtered AS SELECT 'kenji' AS customer_id;
                        ALTER TABLE public.filtered ENABLE ROW LEVEL SECURITY;
                        GRANT SELECT ON ALL TABLES IN SCHEMA public TO services;
                        CREATE SCHEMA private;
                        CREATE TABLE private.notes (customer_id text)""");

                assertEquals(
                        List.of(
                                new Remnant(Kind.CLOSED, "private.notes"),
                                new Remnant(Kind.ROWS, "public.\"Invoices\""),
                                new Remnant(Kind.CLOSED, "public.filtered")),
                        Removal.remainingRows(store, List.of(), RULE));
            }
        }
    }
}
