package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoRegions.A;
import static io.foreshard.partitions.tables.TwoRegions.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.partitions.RowErasure;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.servers.Await;
import io.foreshard.servers.Programs;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** What else uses the database while customers move: other transactions, subscribers, consumers of changes, and dumps. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NeighboursIT {

    private static final TableGroupConfiguration GROUP = SchemaCase.group("owner_id posts marks>posts -plans");
    private static final String TABLES = """
            CREATE TABLE posts (owner_id int NOT NULL, id int PRIMARY KEY, quotes int REFERENCES posts ON DELETE CASCADE, UNIQUE (id, owner_id));
            CREATE TABLE marks (post int PRIMARY KEY REFERENCES posts)""";
    private static final String POSTS = "SELECT coalesce(string_agg(id::text, ' ' ORDER BY id), 'none') FROM posts";

    private static final String CHANGES = """
            SELECT string_agg(CASE WHEN data LIKE 'message%' THEN substring(data FROM 'content:(.*)')::json ->> 'step' ELSE split_part(data, ': ', 2) END, ' ')
            FROM pg_logical_slot_get_changes('consumer', NULL, NULL) WHERE data ~ '^(table public.posts|message: transactional: 1 prefix: foreshard)'""";

    private static final String SET_UP = """
            SELECT (ARRAY(SELECT indexname FROM pg_indexes WHERE schemaname = 'public' ORDER BY 1), has_table_privilege('mover', 'posts', 'SELECT'),
                ARRAY(SELECT (increment_by, min_value, max_value) FROM pg_sequences WHERE schemaname = 'public' ORDER BY sequencename))""";

    private final TwoRegions regions = new TwoRegions();

    NeighboursIT() throws SQLException {}

    @AfterAll
    void stop() throws SQLException {
        regions.close();
    }

    /** @param silenced whether moves switch off triggers, and with them the foreign keys */
    private void install(boolean silenced) throws SQLException {
        regions.reset(silenced);
        for (PartitionId id : TwoRegions.BOTH) {
            regions.run(id, TABLES);
            if (silenced) {
                regions.run(
                        id,
                        "CREATE TRIGGER quiet BEFORE UPDATE ON posts FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()");
            }
        }
        regions.run(A, "INSERT INTO posts VALUES (1, 10); INSERT INTO marks VALUES (10)");
        regions.install(GROUP);
    }

    private void moveWholly(PartitionId to) {
        Move move = regions.move("1", to);
        assertEquals(Optional.empty(), move.commit().or(move::cleanUp));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeletionWaitsForAReferenceThatIsNotCommittedYet(boolean silenced) throws Exception {
        install(silenced);
        assertTrue(raceWithDeletion("INSERT INTO posts VALUES (2, 20, 10)").contains("belongs to customer 2"));
        assertEquals("10 20", regions.run(A, POSTS));
    }

    @Test
    void aDeletionWaitsForATableThatIsNotCommittedYet() throws Exception {
        install(false);
        String refusal = raceWithDeletion(
                "CREATE TABLE invoices (post int REFERENCES posts ON DELETE CASCADE); INSERT INTO invoices VALUES (10)");
        assertTrue(refusal.contains("a row of public.invoices"), refusal);
        assertEquals("1", regions.run(A, "SELECT count(*) FROM invoices"));
    }

    /** Commits the statements when the deletion of the old copy has begun to wait for them, and returns its refusal. */
    private String raceWithDeletion(String sql) throws Exception {
        Move move = regions.move("1", B);
        assertEquals(Optional.empty(), move.commit());
        try (Connection application = regions.connect(A, "app")) {
            application.setAutoCommit(false);
            Statements.run(application, sql);
            CompletableFuture<Optional<String>> deletion = CompletableFuture.supplyAsync(
                    move::cleanUp, Thread.ofPlatform().daemon()::start);
            while (!deletion.isDone()
                    && regions.asSuperuser(A, "SELECT 1 FROM pg_locks WHERE NOT granted")
                            .isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(5);
            }
            application.commit();
            return deletion.get().orElse("deleted");
        }
    }

    @Test
    void aWriteFarBelowTheCustomerFollowsAndHoldsEveryRowAboveIt() throws Exception {
        regions.reset(false);
        for (PartitionId id : TwoRegions.BOTH) {
            regions.run(
                    id,
                    TABLES
                            + "; ALTER TABLE marks ADD id int UNIQUE; CREATE TABLE stars (mark int REFERENCES marks (id))");
        }
        regions.run(A, "INSERT INTO posts VALUES (1, 10), (3, 30); INSERT INTO marks VALUES (10, 100)");
        regions.install(SchemaCase.group("owner_id posts marks>posts stars>marks"));
        try (Connection giver = regions.connect(A, "app");
                Connection writer = regions.connect(A, "app")) {
            Statements.run(giver, "BEGIN; INSERT INTO posts VALUES (2, 20); UPDATE marks SET post = 20");
            FutureTask<String> write = new FutureTask<>(() ->
                    TwoRegions.lastValue(writer, "BEGIN; INSERT INTO stars VALUES (100); SHOW foreshard.entered_g"));
            new Thread(write).start();
            await(giver, "SELECT count(*) FROM pg_locks WHERE NOT granted", "1");
            Statements.run(giver, "COMMIT");
            assertEquals("2", write.get());

            assertTrue(regions.move("2", B).commit().orElseThrow().contains("open transaction"));
            for (String gift : List.of("UPDATE marks SET post = 30", "UPDATE posts SET owner_id = 3 WHERE id = 20")) {
                SQLException waits =
                        assertThrows(SQLException.class, () -> regions.run(A, "SET lock_timeout = '50ms'; " + gift));
                assertEquals("55P03", waits.getSQLState());
            }
        }
    }

    @Test
    void aTransactionOfAStrangerThatHoldsUpAMoveIsNamed() throws SQLException {
        install(false);
        String stranger = regions.run(
                A,
                "SELECT min(n) FROM generate_series(2, 99999) n WHERE foreshard_tables.slot(n::text) = foreshard_tables.slot('1')");
        try (Connection application = regions.connect(A, "app")) {
            application.setAutoCommit(false);
            Statements.run(application, "SELECT foreshard_tables.enter('g', '" + stranger + "')");
            String refusal = regions.move("1", B).commit().orElseThrow();
            int process = application.unwrap(PGConnection.class).getBackendPID();
            assertTrue(refusal.contains("open transaction of process " + process + " (user app"), refusal);
        }
    }

    @Test
    void aJobKeepsTheCustomersThatItFindsAtHomeAndSkipsThoseThatMove() throws SQLException {
        install(false);
        String job =
                "WITH j AS (UPDATE posts SET quotes = id WHERE foreshard_tables.is_home('g', owner_id) RETURNING 1) SELECT count(*) FROM j";
        String away = "SELECT count(*) FROM foreshard_tables.away";
        try (Connection application = regions.connect(A, "app")) {
            Statements.run(application, "BEGIN; SELECT foreshard_tables.is_home('g', 1)");
            assertTrue(regions.move("1", B).commit().orElseThrow().contains("open transaction"));
            assertEquals("1", TwoRegions.lastValue(application, job + "; COMMIT"));
        }
        Move move = regions.move("1", B);
        try (Connection early = regions.connect(B, "app")) {
            assertEquals(Optional.empty(), move.copy().or(move::prepare));
            for (PartitionId id : TwoRegions.BOTH) {
                assertEquals("0", regions.run(id, job));
                assertEquals("1", regions.run(id, away));
            }
            Statements.run(early, "BEGIN; SELECT 1");
            move.release();
            assertEquals("0", TwoRegions.lastValue(early, job + "; COMMIT"));
            assertEquals("1", TwoRegions.lastValue(early, job));
        }
    }

    @Test
    void anOldCopyIsForgottenWithTheRowThatIsJustBeingCorrected() throws Exception {
        install(false);
        assertEquals(Optional.empty(), regions.move("1", B).commit());
        String correction = "UPDATE foreshard_tables.old_row SET content = content";
        regions.run(A, "SELECT foreshard_tables.set_aside('g', '1', 0); " + correction);
        try (Connection owner = regions.connect(A, "app")) {
            Statements.run(owner, "BEGIN; " + correction);
            FutureTask<String> deletion =
                    new FutureTask<>(() -> regions.run(A, "SELECT foreshard_tables.forget_old_copy('g', '1')"));
            new Thread(deletion).start();
            await(owner, "SELECT count(*) FROM pg_locks WHERE NOT granted", "1");
            Statements.run(owner, "COMMIT");
            deletion.get();
        }
        assertEquals("0", regions.run(A, "SELECT count(*) FROM foreshard_tables.old_row"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"away", "old_row"})
    void aRemovalKeepsTheViewsThatUseTheSchema(String view) throws SQLException {
        install(false);
        String hasSchema = "SELECT to_regnamespace('foreshard_tables') IS NOT NULL";
        regions.run(A, "CREATE VIEW visitors AS SELECT customer FROM foreshard_tables." + view);
        for (PartitionId id : TwoRegions.BOTH) {
            try (TableGroupInstallation installation = regions.installation(id, GROUP)) {
                installation.remove();
            }
        }
        assertEquals("0", regions.run(A, "SELECT count(*) FROM visitors"));
        assertEquals("f", regions.run(B, hasSchema));
    }

    @Test
    void aConsumerOfChangesGetsAMessageBeforeTheRowsOfAMove() throws SQLException {
        install(false);
        for (PartitionId id : TwoRegions.BOTH) {
            regions.asSuperuser(id, "SELECT pg_create_logical_replication_slot('consumer', 'test_decoding')");
        }
        regions.run(A, "INSERT INTO posts VALUES (2, 20)");
        moveWholly(B);
        assertEquals("INSERT delete DELETE", regions.asSuperuser(A, CHANGES));
        assertEquals("arrive INSERT", regions.asSuperuser(B, CHANGES));
    }

    @Test
    void importsRestoresAndErasuresAreNotMarkedAsMoves(@TempDir Path folder) throws Exception {
        install(false);
        ItemId item = new ItemId("1", TwoRegions.GROUP);
        regions.asSuperuser(A, "SELECT pg_create_logical_replication_slot('consumer', 'test_decoding')");
        regions.exportAndImport(A, item, folder.resolve("rows.sql"));
        assertEquals("DELETE INSERT", regions.asSuperuser(A, CHANGES));

        assertEquals(Optional.empty(), regions.move("1", B).commit());
        regions.run(A, "SELECT foreshard_tables.set_aside('g', '1', 0)");
        assertEquals("delete DELETE", regions.asSuperuser(A, CHANGES));
        regions.run(A, "SELECT foreshard_tables.bring_back('g', '1')");
        assertEquals("INSERT", regions.asSuperuser(A, CHANGES));

        RowErasure erasure =
                ((AsyncPartitionStore) regions.store(A)).rowErasure().orElseThrow();
        assertTrue(erasure.close(item, 1_000_000));
        assertEquals(2, erasure.eraseRows(item, 1_000_000).rows());
        assertEquals("DELETE", regions.asSuperuser(A, CHANGES));
    }

    @Test
    void aRepairMarksTheDeletionOfASurplusCopyButNoRepeatedErasure() throws SQLException {
        install(false);
        regions.run(A, "INSERT INTO posts VALUES (2, 20)");
        assertEquals(Optional.empty(), regions.move("1", B).commit());
        regions.asSuperuser(A, "SELECT pg_create_logical_replication_slot('consumer', 'test_decoding')");
        OwnerRecords records = ((AsyncPartitionStore) regions.store(A))
                .records(Optional.of(TwoRegions.GROUP))
                .orElseThrow();
        ItemId moved = new ItemId("1", TwoRegions.GROUP);
        OwnerRecord released = regions.store(A).inspect(moved).own();
        assertTrue(records.replace(moved, new ItemRecord(released, 1), released, OwnerRecords.Data.DISCARD));
        assertEquals("delete DELETE", regions.asSuperuser(A, CHANGES));

        OwnerRecord erased = new OwnerRecord(Role.RELEASED, 0, new Fence(9, 0), true, false, Optional.empty());
        assertTrue(
                records.replace(new ItemId("2", TwoRegions.GROUP), ItemRecord.NONE, erased, OwnerRecords.Data.DISCARD));
        assertEquals("DELETE", regions.asSuperuser(A, CHANGES));
    }

    @Test
    void theStatementsOfARemovalUndoTheSetUp() throws SQLException {
        regions.reset(false);
        for (PartitionId id : TwoRegions.BOTH) {
            regions.run(id, """
                    CREATE TABLE posts (owner_id int NOT NULL, id serial PRIMARY KEY, title text); CREATE INDEX ON posts (title);
                    CREATE UNIQUE INDEX ON posts (owner_id, title);
                    CREATE TABLE marks (id bigint GENERATED ALWAYS AS IDENTITY (INCREMENT 50) PRIMARY KEY, post int NOT NULL REFERENCES posts)""");
        }
        String before = regions.run(A, SET_UP);
        regions.withInstallations(GROUP, NeighboursIT::prepare);
        regions.install(GROUP);
        regions.run(A, "INSERT INTO posts VALUES (1)");
        moveWholly(B);
        regions.run(B, "INSERT INTO marks (post) SELECT id FROM posts");
        moveWholly(A);

        List<String> statements = regions.withInstallations(GROUP, NeighboursIT::remove);
        assertEquals("DROP SCHEMA foreshard CASCADE;", statements.getLast());
        for (String statement : statements.subList(0, statements.size() - 1)) {
            regions.run(A, statement);
        }
        assertEquals(before, regions.run(A, SET_UP));
        assertEquals("t", regions.run(A, "SELECT nextval('marks_id_seq') >= max(id) + 50 FROM marks"));

        regions.asSuperuser(A, "CREATE TYPE foreshard.mood AS ENUM (); ALTER TYPE foreshard.mood OWNER TO app");
        assertEquals(
                List.of("ALTER TYPE foreshard.mood SET SCHEMA public;"),
                regions.withInstallations(GROUP, NeighboursIT::remove));
    }

    private static boolean prepare(Map<PartitionId, TableGroupInstallation> both) {
        both.values().forEach(installation -> installation.createIndexes(statement -> {}));
        SequenceSeparation.plan(both, OptionalInt.empty()).forEach(separation -> separation.apply(both));
        return true;
    }

    /** Returns the statements for the first partition, as they are once the other is no longer configured. */
    private static List<String> remove(Map<PartitionId, TableGroupInstallation> both) {
        both.values().forEach(TableGroupInstallation::remove);
        return Leftover.of(Map.of(A, Objects.requireNonNull(both.get(A)))).values().stream()
                .flatMap(List::stream)
                .flatMap(one -> one.statements().stream())
                .toList();
    }

    @Test
    void aSubscriberThatWasMadeFromADumpFollowsArrivalsAndDeletions(@TempDir Path folder) throws Exception {
        install(false);
        regions.asSuperuser(
                B,
                "CREATE PUBLICATION everything FOR ALL TABLES; COMMENT ON PUBLICATION everything IS 'prepared for moves'");
        try (Connection subscriber = copyOf(B, "subscriber", folder, "--no-publications")) {
            // A subscription cannot create its slot in its own server.
            regions.asSuperuser(B, "SELECT pg_create_logical_replication_slot('follower', 'pgoutput')");
            Statements.run(
                    subscriber,
                    "CREATE SUBSCRIPTION follower CONNECTION '" + address(B, "foreshard")
                            + "' PUBLICATION everything WITH (create_slot = false, copy_data = false)");
            try {
                moveWholly(B);
                await(subscriber, POSTS, "10");
                moveWholly(A);
                await(subscriber, POSTS, "none");
            } finally {
                Statements.run(subscriber, "DROP SUBSCRIPTION follower");
            }
        }
    }

    @Test
    void rowLevelSecurityThatAnotherGroupGetsLaterStopsNoMove() throws SQLException {
        install(false);
        for (PartitionId id : TwoRegions.BOTH) {
            regions.run(id, "CREATE TABLE bills (payer int PRIMARY KEY)");
        }
        regions.install(new TableGroupConfiguration(
                "bank", "payer", SchemaCase.group("payer bills").tables()));
        regions.run(A, "ALTER TABLE bills ENABLE ROW LEVEL SECURITY");

        moveWholly(B);
    }

    @Test
    void customersMoveBesideAReferenceTableThatIsReplicated() throws Exception {
        regions.reset(false);
        for (PartitionId id : TwoRegions.BOTH) {
            regions.run(
                    id,
                    "CREATE TABLE plans (id int PRIMARY KEY); " + TABLES
                            + "; ALTER TABLE posts ADD plan int REFERENCES plans");
        }
        regions.install(GROUP);
        regions.asSuperuser(A, "CREATE PUBLICATION reference FOR TABLE plans");
        regions.asSuperuser(
                B, "CREATE SUBSCRIPTION reference CONNECTION '" + address(A, "foreshard") + "' PUBLICATION reference");
        try (Connection subscriber = regions.connect(B, "app")) {
            regions.run(A, "INSERT INTO plans VALUES (1); INSERT INTO posts VALUES (1, 10, NULL, 1)");
            await(subscriber, "SELECT count(*) FROM plans", "1");
            moveWholly(B);
            moveWholly(A);
            String findings = regions.check(GROUP).toString();
            assertFalse(findings.contains("references plans"), findings);

            regions.asSuperuser(B, "ALTER SUBSCRIPTION reference DISABLE");
            await(subscriber, "SELECT count(pid) FROM pg_stat_subscription", "0");
            regions.run(A, "INSERT INTO plans VALUES (2); UPDATE posts SET plan = 2");
            String behind = regions.move("1", B).commit().orElseThrow();
            assertTrue(behind.contains("Key (plan)=(2) is not present"), behind);

            regions.install(SchemaCase.group("owner_id posts marks>posts +plans"));
            String both = regions.move("1", B).commit().orElseThrow();
            assertTrue(both.contains("plans is filled by a subscription"), both);
        } finally {
            regions.asSuperuser(B, "DROP SUBSCRIPTION reference");
            regions.asSuperuser(A, "DROP PUBLICATION reference");
        }
    }

    @Test
    void aDatabaseThatWasMadeFromTheSchemaAloneAcceptsEverything(@TempDir Path folder) throws SQLException {
        install(false);
        try (Connection test = copyOf(B, "development", folder, "--schema-only")) {
            Statements.run(test, "SELECT foreshard_tables.enter('g', '7')");
            Statements.run(test, "INSERT INTO posts VALUES (1, 10), (2, 20); INSERT INTO marks VALUES (10)");
            assertEquals("10 20", TwoRegions.lastValue(test, POSTS));
            Statements.run(test, "TRUNCATE posts, marks");
        }
    }

    @Test
    void theRoleOfThePartitionCanAdoptAndSpell() throws SQLException {
        install(false);
        try (TableGroupInstallation asMover = new TableGroupInstallation(regions.options(A, "mover"), GROUP, "mover");
                Connection sidecar = regions.connect(A, "mover")) {
            assertEquals(Set.of("1"), asMover.holders());
            asMover.forgetAllBut(List.of());
            asMover.settle(A);
            assertEquals("4", TwoRegions.lastValue(sidecar, "SELECT foreshard_tables.spelling('g', '04')"));
        }
    }

    private static void await(Connection connection, String query, String value) throws Exception {
        Await.atMost(Duration.ofMinutes(1))
                .everyMillis(50)
                .until(
                        "the database answers " + query + " with " + value,
                        () -> TwoRegions.lastValue(connection, query).equals(value));
    }

    /** Makes another database in the same server with pg_dump, and connects to it as a superuser. */
    private Connection copyOf(PartitionId id, String name, Path folder, String option) throws SQLException {
        String dump = folder.resolve("dump").toString();
        regions.asSuperuser(id, "CREATE DATABASE " + name);
        runTool("pg_dump", "--format=custom", "--file=" + dump, option, address(id, "foreshard"));
        runTool("pg_restore", "--dbname=" + address(id, name), dump);
        return DriverManager.getConnection("jdbc:" + address(id, name));
    }

    private String address(PartitionId id, String database) {
        return "postgresql://" + regions.server(id).endpoint() + "/" + database + "?user=" + TwoRegions.SUPERUSER;
    }

    private static void runTool(String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, Programs.requirePostgres(program).toString());
        Programs.Result result = Programs.run(command);
        assertEquals(0, result.exitCode(), result.output());
    }
}
