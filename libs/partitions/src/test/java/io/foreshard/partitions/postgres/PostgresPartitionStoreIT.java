package io.foreshard.partitions.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.foreshard.configuration.TlsConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStoreContractTest;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.Manual;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.PolicySnapshotContract;
import io.foreshard.partitions.ServerWriteContract;
import io.foreshard.partitions.TrimmingContract;
import io.foreshard.servers.Await;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.Programs;
import io.foreshard.servers.SelfSigned;
import io.foreshard.servers.TemporaryFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/** The contract, on two real databases, with the roles and grants of the manual. */
@Tag("essential")
class PostgresPartitionStoreIT extends PartitionStoreContractTest
        implements PolicySnapshotContract, ServerWriteContract, TrimmingContract {

    private static final String OWNER = "foreshard";
    private static final String DATABASE = "foreshard";
    private static final PartitionOptions.Timeouts LONG_TIMEOUTS =
            new PartitionOptions.Timeouts(Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofMinutes(2));

    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-postgres");
    private final PostgresServer hereServer = start("here");
    private final PostgresServer thereServer = start("there");
    private final PartitionStore there = open(THERE, thereServer, OWNER);
    private final PartitionStore here = openAsService();

    /** With a superuser of another name, and the role and database of the manual. */
    private PostgresServer start(String name) {
        PostgresOptions options = new PostgresOptions(
                0, "admin", "", "other", PostgresOptions.relaxed().settings());
        PostgresServer server = PostgresServer.start(folder.resolve(name), options);
        execute(server, "other", Manual.lines("CREATE ROLE foreshard ", "CREATE DATABASE"));
        return server;
    }

    /** A role that owns nothing. */
    private PartitionStore openAsService() {
        open(HERE, hereServer, OWNER).close();
        execute(hereServer, DATABASE, Manual.lines("CREATE ROLE foreshard_services ", "GRANT USAGE", "GRANT SELECT"));
        return open(HERE, hereServer, "foreshard_services");
    }

    private static void execute(PostgresServer server, String database, List<String> statements) {
        try (Connection admin = admin(server, database);
                Statement statement = admin.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Connection admin(PostgresServer server, String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://" + server.endpoint() + "/" + database, server.user(), server.password());
    }

    @Override
    public PartitionStore here() {
        return here;
    }

    @Override
    public PartitionStore there() {
        return there;
    }

    @Test
    void aReaderAheadOfTheLogBeginsAnew() {
        ChangeLogPage page = here.changesSince(here.endOfChangeLog() + (1L << 40), 10);
        assertEquals(0, page.nextSequence());
        assertTrue(page.full(), "must not count as complete");
    }

    private List<PartitionStore.Write> batch(int size) {
        return IntStream.range(0, size)
                .mapToObj(i -> new PartitionStore.Write(
                        itemAt(HERE), 1, StoreFixture.put("v"), false, false, /* isCacheable= */ true))
                .toList();
    }

    /** The upper bits of a sequence are the transaction. The log shows nothing behind a transaction that is open, such as an automatic ANALYZE. */
    private long transactionsOf(PartitionStore store, List<PartitionStore.Write> batch) {
        long start = here.endOfChangeLog();
        store.apply(batch).forEach(StoreFixture::accepted);
        Set<ItemId> items = batch.stream().map(PartitionStore.Write::item).collect(Collectors.toSet());
        Supplier<List<ChangeLogPage.Entry>> logged = () -> here.changesSince(start, 1_000).entries().stream()
                .filter(entry -> items.contains(entry.item()))
                .toList();
        Await.atMost(Duration.ofSeconds(30))
                .until("the log shows the batch", () -> logged.get().size() >= batch.size());
        List<ChangeLogPage.Entry> entries = logged.get();
        assertEquals(batch.size(), entries.size());
        return entries.stream().map(entry -> entry.sequence() >> 20).distinct().count();
    }

    @Test
    void aBatchOfWritesIsOneTransaction() {
        assertEquals(1, transactionsOf(here, batch(50)));
    }

    /** This shows that the contract reaches the functions for plain writes. */
    @Test
    void plainWritesDoWithoutTheGeneralFunction() {
        execute(hereServer, DATABASE, List.of("REVOKE EXECUTE ON FUNCTION foreshard.apply_write FROM PUBLIC"));
        try {
            List<PartitionStore.Write> created = batch(16);
            ItemId item = created.get(0).item();
            assertEquals(1, transactionsOf(here, created));
            StoreFixture.write(here, item, 1, StoreFixture.put("41"));
            StoreFixture.write(here, item, 1, new Mutation.Add(1));
            assertEquals(StoreFixture.answer(StoreFixture.text("42"), 3), here.read(item, 1));
            assertThrows(StoreException.class, () -> StoreFixture.write(here, item, 1, new Mutation.Delete(false)));
        } finally {
            execute(hereServer, DATABASE, List.of("GRANT EXECUTE ON FUNCTION foreshard.apply_write TO PUBLIC"));
        }
    }

    /** Of a user who may use the tables and create nothing, in a database that takes no writes for now. */
    @Test
    void aStoreThatIsThereNeedsNeitherRightsToCreateNorWritesToStart() {
        ItemId item = itemAt(HERE);
        StoreFixture.write(here, item, 1, StoreFixture.put("v"));
        execute(
                hereServer,
                DATABASE,
                List.of(
                        "CREATE ROLE reader LOGIN",
                        "ALTER ROLE reader SET default_transaction_read_only = on",
                        "GRANT USAGE ON SCHEMA foreshard TO reader",
                        "GRANT SELECT ON ALL TABLES IN SCHEMA foreshard TO reader"));
        try (PartitionStore store = open(HERE, hereServer, "reader")) {
            assertEquals(StoreFixture.answer(StoreFixture.text("v"), 1), store.read(item, 1));
            assertEquals(StoreFixture.answer(StoreFixture.text("v"), 1), StoreFixture.track(store, item, 1));
        }
    }

    /** Transaction ids of the copy begin anew, far below those that it has brought along. */
    @Test
    void aLogicalCopyPublishesItsOwnChanges() throws Exception {
        ItemId item = itemAt(HERE);
        for (int i = 0; i < 300; i++) {
            StoreFixture.write(here, item, 1, StoreFixture.put("v" + i));
        }
        here.trim(here.endOfChangeLog());
        StoreFixture.write(here, item, 1, StoreFixture.put("last"));
        Path dump = folder.resolve("dump.sql");
        run(hereServer, "pg_dump", "--no-privileges", "--file=" + dump);
        try (PostgresServer copyServer = PostgresServer.start(folder.resolve("copy"), PostgresOptions.relaxed())) {
            run(copyServer, "psql", "--quiet", "--single-transaction", "--set=ON_ERROR_STOP=1", "--file=" + dump);
            try (PartitionStore copy = open(HERE, copyServer, OWNER)) {
                assertNotEquals(
                        here.changesSince(0, 1).server(),
                        copy.changesSince(0, 1).server());
                long before = System.currentTimeMillis();
                StoreFixture.track(copy, item, 1);
                StoreFixture.write(copy, item, 1, StoreFixture.put("in the copy"));
                ChangeLogPage page = copy.changesSince(0, 10);
                assertEquals(302, page.entries().get(0).version());
                assertTrue(page.asOfMillis() >= before, page + " was asked for after " + before);
                copy.trim(0);
                assertEquals(1, count(copyServer));
            }
        }
    }

    /** In another database of the server, by somebody else. */
    @Test
    void aTransactionThatHoldsTheChangeLogBackIsNamed() throws Exception {
        try (Connection admin = admin(hereServer, "other");
                Statement statement = admin.createStatement()) {
            admin.setAutoCommit(false);
            statement.execute("SELECT pg_current_xact_id()");
            StoreFixture.createLogged(here, itemAt(HERE));
            TimeUnit.SECONDS.sleep(6);
            String process = "process " + admin.unwrap(PGConnection.class).getBackendPID() + " ";
            assertTrue(here.warnings().toString().contains(process), here.warnings() + " names " + process);
            admin.rollback();
        }
        assertFalse(
                here.warnings().toString().contains("process"), here.warnings().toString());
    }

    /** As libpq users know it: a role that logs in with a certificate of its name. */
    @Test
    void aRoleLogsInWithItsCertificate() throws Exception {
        Path keys = Files.createDirectory(hereServer.folder().resolve("keys"));
        Files.setOwner(keys, Files.getOwner(hereServer.folder()));
        for (String name : List.of("server", "certified")) {
            SelfSigned.create(folder.path(), name, "RSA").write(keys.resolve(name + ".pem"), keys.resolve(name));
        }
        SelfSigned.create(folder.path(), "old", "EC", -3).write(keys.resolve("old.pem"), keys.resolve("old"));
        Path access = hereServer.folder().resolve("data/pg_hba.conf");
        Files.writeString(access, "hostssl all certified 127.0.0.1/32 cert\n" + Files.readString(access));
        execute(
                hereServer,
                DATABASE,
                List.of(
                        "CREATE ROLE certified LOGIN",
                        "GRANT foreshard TO certified",
                        "ALTER SYSTEM SET ssl_cert_file = '" + keys.resolve("server.pem") + "'",
                        "ALTER SYSTEM SET ssl_key_file = '" + keys.resolve("server") + "'",
                        "ALTER SYSTEM SET ssl_ca_file = '" + keys.resolve("certified.pem") + "'",
                        "ALTER SYSTEM SET ssl = on",
                        "SELECT pg_reload_conf()"));
        // The server reloads in the background, and the first handshake of a JVM takes seconds on a busy machine.
        Supplier<String> failure = () -> failureWith(keys, "certified.pem", "certified");
        Await.atMost(Duration.ofSeconds(30))
                .until(() -> "the login: " + failure.get(), () -> failure.get().isEmpty());
        String expired = failureWith(keys, "old.pem", "old");
        assertTrue(expired.contains("the certificate in " + keys.resolve("old.pem") + " is valid from"), expired);
        String missing = failureWith(keys, "none.pem", "certified");
        assertTrue(missing.contains("the file " + keys.resolve("none.pem") + " does not exist"), missing);
        String other = failureWith(keys, "certified.pem", "server");
        assertTrue(other.contains(keys.resolve("server") + " is not the key of"), other);
        assertEncryptsWithoutBeingAsked();
    }

    private void assertEncryptsWithoutBeingAsked() throws SQLException {
        HikariConfig settings = PostgresSettings.configuration(options(HERE, hereServer, "foreshard"));
        settings.setUsername("foreshard");
        try (HikariDataSource pool = new HikariDataSource(settings);
                Connection connection = pool.getConnection();
                ResultSet row = connection
                        .createStatement()
                        .executeQuery("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()")) {
            assertTrue(row.next() && row.getBoolean(1));
        }
    }

    private String failureWith(Path keys, String certificate, String key) {
        PartitionOptions options = options(HERE, hereServer, "certified")
                .withTls(new TlsConfiguration(
                        true,
                        keys.resolve("server.pem").toString(),
                        keys.resolve(certificate).toString(),
                        keys.resolve(key).toString()));
        try (PartitionStore store = PartitionStores.open(options)) {
            store.initialize(RULE);
            return "";
        } catch (StoreException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static long count(PostgresServer server) throws SQLException {
        try (Connection connection = admin(server, DATABASE);
                ResultSet row =
                        connection.createStatement().executeQuery("SELECT count(*) FROM foreshard.change_log")) {
            row.next();
            return row.getLong(1);
        }
    }

    private static void run(PostgresServer server, String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Programs.requirePostgres(program).toString(),
                "--host=127.0.0.1",
                "--port=" + server.port(),
                "--username=" + server.user(),
                "--dbname=" + DATABASE));
        command.addAll(List.of(arguments));
        assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor(), program + " failed");
    }

    @AfterAll
    void stop() {
        here.close();
        there.close();
        hereServer.close();
        thereServer.close();
        folder.close();
    }

    private static PartitionStore open(PartitionId id, PostgresServer server, String user) {
        PartitionStore store = PartitionStores.open(options(id, server, user).withTimeouts(LONG_TIMEOUTS));
        store.initialize(RULE);
        return store;
    }

    private static PartitionOptions options(PartitionId id, PostgresServer server, String user) {
        return PartitionOptions.of(id, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), DATABASE)
                .withCredentials(Optional.of(user), Optional.empty());
    }
}
