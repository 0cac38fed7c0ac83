package io.foreshard.workflows.evacuation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.Remnant.Kind;
import io.foreshard.partitions.RemnantSearch;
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

                findsIdsInEverySpelling(server, store.tables().orElseThrow().remnants());
            }
        }
    }

    /** The escapes are those that Python, Rails and PostgreSQL write. */
    private static void findsIdsInEverySpelling(PostgresServer server, RemnantSearch search) {
        server.execute("""
                \\connect foreshard
                DROP TABLE public."Invoices", public.filtered, private.notes;
                CREATE TABLE public.letters (bytes bytea, parsed jsonb, raw json, list text[], body text);
                INSERT INTO public.letters VALUES (convert_to(U&' j\\00FCrgen a\\\\b', 'UTF8'), jsonb_build_object('c', 'q"u'),
                    '["\\u003cb\\u003eanna", "zo\\u00EB", "\\ud83d\\ude00x"]', ARRAY['c\\d'], U&'\\5BA2\\674E\\660E\\7684');
                GRANT SELECT ON public.letters TO services""");
        for (String id : List.of("jürgen", "a\\b", "q\"u", "anna", "zoë", "😀x", "c\\d", "李明")) {
            assertEquals(List.of(new Remnant(Kind.MENTIONED, "public.letters")), search.tablesMentioning(id), id);
        }
        for (String id : List.of("jörgen", "ann", "a.b", "李华", "(")) {
            assertEquals(List.of(), search.tablesMentioning(id), id);
        }

        server.execute("""
                \\connect foreshard
                REVOKE SELECT ON public.letters FROM services; GRANT SELECT (body) ON public.letters TO services;
                SELECT lo_from_bytea(0, 'a letter to anna')""");
        assertEquals(
                List.of(new Remnant(Kind.UNKEYED, "pg_largeobject"), new Remnant(Kind.CLOSED, "public.letters")),
                search.tablesMentioning("anna"));
    }
}
