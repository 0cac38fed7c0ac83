package io.foreshard.partitions.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.postgres.VersionedSql.State;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The item schema in a database that an earlier or a later release has set up. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class VersionedSqlIT {

    private static final PartitionId ID = new PartitionId("eu");
    private static final VersionedSql SQL = PostgresSchema.SQL;
    private static final String OWNER = "keeper";
    private static final String OTHER_SIZE =
            "CREATE OR REPLACE FUNCTION foreshard.element_count(p_fields jsonb) RETURNS bigint LANGUAGE sql IMMUTABLE AS $$ SELECT 77::bigint $$;";
    private static final String SIZE = "SELECT foreshard.element_count('{}')";
    private static final String FORGET = "COMMENT ON TABLE foreshard.partition IS NULL;";

    private final TemporaryFolder folder = TemporaryFolder.create("versioned-sql");
    private final PostgresServer server = PostgresServer.start(folder.resolve("server"), PostgresOptions.relaxed());
    private final Connection owner;

    VersionedSqlIT() throws SQLException {
        server.execute(
                "CREATE ROLE keeper LOGIN; CREATE ROLE services LOGIN; GRANT CREATE ON DATABASE foreshard TO keeper;");
        owner = DriverManager.getConnection(server.jdbcUrl(), OWNER, "");
    }

    @BeforeEach
    void create() throws SQLException {
        Statements.run(owner, "DROP SCHEMA IF EXISTS foreshard CASCADE");
        assertEquals(List.of(), startAs(OWNER));
        Statements.run(
                owner,
                "GRANT ALL ON SCHEMA foreshard TO services; GRANT ALL ON ALL TABLES IN SCHEMA foreshard TO services");
    }

    @AfterAll
    void stop() throws SQLException {
        owner.close();
        server.close();
        folder.close();
    }

    @Test
    void aCorrectedFunctionReachesADatabaseWithoutARecord() throws SQLException {
        Statements.run(owner, FORGET + OTHER_SIZE);
        assertEquals(List.of(), startAs(OWNER));
        assertEquals(0, number(SIZE));
        assertEquals(State.CURRENT, SQL.state(owner));
    }

    /** Other functions may ignore the version floor. A changed identity would make the store pass for a loaded dump. */
    @Test
    void theSchemaVersionRisesOnlyWithTheseFunctionsAndKeepsTheIdentity() throws SQLException {
        Statements.run(owner, "UPDATE foreshard.schema_version SET version = 3;" + OTHER_SIZE);
        try (AsyncPartitionStore store = openAs("services")) {
            StoreProof before = store.stamps().prove();
            assertTrue(before.lacksStep());
            String refusal = assertThrows(StoreException.class, store.conversion()::raiseSchemaVersion)
                    .getMessage();
            assertTrue(String.valueOf(refusal).contains("run foreshard init as the role that owns"), refusal);

            assertEquals(List.of(), startAs(OWNER));
            assertTrue(store.stamps().prove().lacksStep(), "a start takes no step");
            assertTrue(store.conversion().raiseSchemaVersion());

            assertFalse(store.conversion().raiseSchemaVersion());
            assertEquals(4, number("SELECT max(version) FROM foreshard.schema_version"));
            assertFalse(store.stamps().prove().lacksStep());
            assertEquals(before.server(), store.stamps().prove().server());
        }
    }

    @Test
    void aLaterReleaseTakesItsStepOnceAndKeepsItsFunctions() throws SQLException {
        List<String> steps = new ArrayList<>(SQL.steps());
        steps.add("ALTER TABLE foreshard.item ADD COLUMN note text;");
        VersionedSql later = new VersionedSql(SQL.schema(), steps, SQL.revision() + 1, SQL.functions() + OTHER_SIZE);
        assertEquals(State.EARLIER, later.state(owner));
        install(later);
        install(later);
        assertEquals(0, number("SELECT count(note) FROM foreshard.item"));

        assertEquals(List.of(), startAs(OWNER));
        install(SQL);
        assertEquals(77, number(SIZE));
        assertEquals(State.LATER, SQL.state(owner));
        assertEquals(State.CURRENT, later.state(owner));
    }

    /** An upgrade needs no new grant, also where functions are not public. */
    @Test
    void whoeverMayChangeItemsGetsTheNewTableAndFunctions() throws SQLException {
        Statements.run(
                owner,
                "DROP TABLE foreshard.batch_receipt; REVOKE EXECUTE ON ALL FUNCTIONS IN SCHEMA foreshard FROM PUBLIC, services;"
                        + FORGET);

        assertEquals(List.of(), startAs(OWNER));

        try (AsyncPartitionStore store = openAs("services")) {
            store.initialize(store.heldRule().orElseThrow());
            assertEquals(
                    1,
                    StoreFixture.write(store, new ItemId("ada", "cart"), 1, new Mutation.Add(1))
                            .version());
        }
    }

    @Test
    void aRoleThatOwnsNothingStartsAndReportsAChangedFunction() throws SQLException {
        Statements.run(owner, OTHER_SIZE);
        List<String> warnings = startAs("services");
        assertTrue(warnings.toString().contains("has functions that differ"), warnings::toString);
        assertEquals(List.of(), startAs(OWNER));
        assertEquals(0, number(SIZE));
    }

    @Test
    void aCurrentDatabaseIsNotWrittenWhateverElseItsSchemaHolds() throws SQLException {
        String writer = "SELECT xmin::text::bigint FROM pg_proc WHERE proname = 'element_count'";
        long before = number(writer);
        Statements.run(owner, "CREATE FUNCTION foreshard.users_own() RETURNS integer LANGUAGE sql AS 'SELECT 1'");
        assertEquals(List.of(), startAs(OWNER));
        assertEquals(before, number(writer));
    }

    private void install(VersionedSql sql) throws SQLException {
        Statements.run(owner, sql.stepsScript() + sql.functionsScript());
    }

    private AsyncPartitionStore openAs(String user) {
        return PartitionStores.open(
                PartitionOptions.of(ID, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), server.database())
                        .withCredentials(Optional.of(user), Optional.empty()));
    }

    /** Returns the store's warnings about its SQL. */
    private List<String> startAs(String user) {
        try (PartitionStore store = openAs(user)) {
            store.initialize(new DefaultRule(List.of(ID), 1));
            return store.warnings().stream()
                    .filter(warning -> warning.contains("foreshard init"))
                    .toList();
        }
    }

    private long number(String query) throws SQLException {
        return Statements.one(owner, query, row -> row.getLong(1));
    }
}
