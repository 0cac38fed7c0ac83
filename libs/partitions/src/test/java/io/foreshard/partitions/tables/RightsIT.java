package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Compares what other roles can read and call before an installation, and after each of its transactions. The role {@code reports} has default privileges
 * on all that the owner creates. A new table fails these tests until it is protected, or listed here as one without customers' rows.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RightsIT {

    private static final PartitionId US = new PartitionId("us-east-1");
    private static final TableGroupConfiguration SHOP = new TableGroupConfiguration(
            "shop",
            "customer_id",
            SchemaCase.group("customer_id customers(id) orders order_lines>orders remarks>order_lines")
                    .tables(),
            List.of("audit_log"),
            List.of("products"));

    /** The three relations of set-aside rows count as one. No test creates a policy, so row-level security hides all rows. */
    private static final String RIGHTS = """
            WITH other (name) AS (VALUES ('reports'), ('support'), ('auditor'))
            SELECT concat_ws(' ', name, CASE WHEN has_table_privilege(name, c.oid, privilege) THEN privilege ELSE privilege || ' (columns)' END,
                regexp_replace(relname, 'old_batch|unpacked_row', 'old_row'))
            FROM other, pg_class c, unnest('{SELECT, INSERT, UPDATE}'::text[]) privilege
            WHERE relnamespace::regnamespace::text IN ('public', 'foreshard', 'foreshard_tables') AND relkind IN ('r', 'p', 'v', 'm') AND NOT relrowsecurity
                AND relname NOT IN ('table_group', 'member', 'owner', 'away', 'group_options', 'old_copy', 'request_hold', 'policy_rule')
                AND has_schema_privilege(name, relnamespace, 'USAGE') AND has_any_column_privilege(name, c.oid, privilege)
            UNION
            SELECT name || ' EXECUTE ' || proname FROM other, pg_proc p
            WHERE prosecdef AND has_function_privilege(name, p.oid, 'EXECUTE')
                AND proname NOT IN ('enter', 'is_home', 'hold', 'release_hold', 'holds_of')""";

    private static final String GRANTS_OF_OLD_ROW = """
            SELECT array_agg(concat(name, ' ', item) ORDER BY name, item::text) FROM (
                SELECT '', unnest(relacl) FROM pg_class WHERE oid = 'foreshard_tables.old_row'::regclass
                UNION ALL SELECT attname::text, unnest(attacl) FROM pg_attribute WHERE attrelid = 'foreshard_tables.old_row'::regclass) g (name, item)""";

    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-rights");
    private final PostgresServer server = PostgresServer.start(folder.resolve("server"), PostgresOptions.relaxed());
    private final String address = "postgresql://" + server.endpoint() + "/shop?user=";
    private final PartitionOptions options = PartitionOptions.of(
                    US, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), "shop")
            .withCredentials(Optional.of("app"), Optional.empty());

    RightsIT() {
        server.execute("CREATE USER app; CREATE USER reports; CREATE USER support; CREATE USER auditor;");
    }

    @BeforeEach
    void createDatabase() {
        server.execute("DROP DATABASE IF EXISTS shop WITH (FORCE);\nCREATE DATABASE shop OWNER app;");
    }

    @AfterAll
    void stop() {
        server.close();
        folder.close();
    }

    @Test
    void aFirstInstallationGivesNoRowsToRolesWithDefaultPrivileges() throws SQLException {
        restore("0.4");
        run("app", "DROP SCHEMA foreshard_tables CASCADE");
        try (PartitionStore store = PartitionStores.open(options)) {
            store.initialize(new DefaultRule(List.of(US), 1));
        }

        installWithoutNewRights();

        assertEquals(Set.of(), rights());
        assertEquals("0", run("reports", "SELECT count(*) FROM foreshard_tables.away"));
    }

    @Test
    void theViewOfOldRowsKeepsItsGrantsAndShowsRowsOnlyToReadersOfTheTables() throws SQLException {
        restore("0.4");
        run("app", "GRANT SELECT ON foreshard_tables.old_row TO auditor WITH GRANT OPTION");
        run("app", "GRANT SELECT (customer) ON foreshard_tables.old_row TO support");
        String grants = run("app", GRANTS_OF_OLD_ROW);
        String count = "SELECT count(customer) FROM foreshard_tables.old_row";
        String rows = run("support", count);

        installWithoutNewRights();

        assertEquals(grants, run("app", GRANTS_OF_OLD_ROW));
        assertEquals("0", run("support", count));
        run("app", "GRANT SELECT ON ALL TABLES IN SCHEMA public TO support");
        assertEquals(rows, run("support", count));
    }

    @Test
    void rowsThatRowLevelSecurityHidesStayHidden() throws SQLException {
        restore("0.4");
        run("app", "GRANT SELECT ON foreshard_tables.old_row TO support");
        run("app", "ALTER TABLE foreshard_tables.old_row ENABLE ROW LEVEL SECURITY");
        String announced = warnings();

        installWithoutNewRights();

        assertTrue(announced.contains("old_row has row-level security"), announced);
        assertEquals("0", run("support", "SELECT count(*) FROM foreshard_tables.unpacked_row"));
        assertFalse(findings(Finding.Severity.BLOCKS).contains("support"));
    }

    @Test
    void rowLevelSecurityStillHidesTheRowsFromReadersOfAllData() throws SQLException {
        restore("0.4");
        server.execute("CREATE USER analyst IN ROLE pg_read_all_data, pg_write_all_data;");
        try {
            run("app", "ALTER TABLE foreshard_tables.old_row ENABLE ROW LEVEL SECURITY");
            String count = "SELECT count(*) FROM foreshard_tables.old_row";
            String rows = run("app", count);
            assertEquals("0", run("analyst", count));

            installWithoutNewRights();

            assertEquals(rows, run("app", count));
            assertEquals("0", run("analyst", count));
            assertEquals("t", run("analyst", "SELECT row_security_active('foreshard_tables.old_batch')"));
            assertFalse(findings(Finding.Severity.BLOCKS).contains("analyst"));
            server.execute("ALTER USER analyst BYPASSRLS;");
            assertEquals(rows, run("analyst", count));
        } finally {
            server.execute("DROP USER analyst;");
        }
    }

    @Test
    void theCheckNamesTheReadersThatRelease05HasLeft() throws SQLException {
        restore("0.5");
        run("app", "GRANT SELECT ON foreshard_tables.old_batch TO reports");
        run("app", "GRANT SELECT (content) ON foreshard_tables.old_row TO support");

        installWithoutNewRights();

        String named = findings(Finding.Severity.BLOCKS);
        assertTrue(named.contains("not all tables of the group: reports,"), named);
        assertEquals("0", run("support", "SELECT count(content) FROM foreshard_tables.old_row"));
        int remedy = named.indexOf("REVOKE");
        run("app", named.substring(remedy, named.indexOf(';', remedy)));
        assertFalse(findings(Finding.Severity.BLOCKS).contains("can read"));
        run("app", "GRANT SELECT ON foreshard_tables.old_batch TO PUBLIC");
        assertTrue(findings(Finding.Severity.BLOCKS).contains("FROM PUBLIC"));
    }

    @Test
    void readersOfAllDataDoNotGetPastTheRowLevelSecurityOfTheGroup() throws SQLException {
        restore("0.5");
        server.execute("CREATE USER viewer IN ROLE pg_read_all_data;");
        try {
            run("app", "ALTER TABLE orders ENABLE ROW LEVEL SECURITY");
            String count =
                    "SELECT (SELECT count(*) FROM foreshard_tables.old_row) + (SELECT count(*) FROM foreshard_tables.old_batch)";
            String rows = run("viewer", count);
            assertNotEquals("0", rows);

            installWithoutNewRights();

            assertEquals("0", run("viewer", count));
            assertEquals(rows, run("app", count));
        } finally {
            server.execute("DROP USER viewer;");
        }
    }

    private void installWithoutNewRights() throws SQLException {
        Set<String> before = rights();
        try (TableGroupInstallation installation = new TableGroupInstallation(options, SHOP, "app")) {
            for (String transaction :
                    Splitter.on("\nCOMMIT;\n").omitEmptyStrings().split(installation.script(Optional.of(US)))) {
                run("app", transaction + " COMMIT");
                assertEquals(Set.of(), Sets.difference(rights(), before));
            }
            assertEquals(Optional.empty(), installation.fault());
        }
    }

    private Set<String> rights() throws SQLException {
        try (Connection connection = connect("app")) {
            return new TreeSet<>(Statements.<String>list(connection, RIGHTS, row -> row.getString(1)));
        }
    }

    private String warnings() {
        return findings(Finding.Severity.WARNING);
    }

    private String findings(Finding.Severity severity) {
        try (TableGroupInstallation installation = new TableGroupInstallation(options, SHOP, "app")) {
            return installation.survey().findings().stream()
                    .filter(finding -> finding.severity() == severity)
                    .toList()
                    .toString();
        }
    }

    private void restore(String release) throws SQLException {
        Programs.Result restored = Programs.run(List.of(
                Programs.requirePostgres("pg_restore").toString(),
                "--no-owner",
                "--no-acl",
                "--exclude-schema=foreshard",
                "--dbname=" + address + "app",
                "../../dev/system-tests/src/test/resources/released/" + release + "/postgres/us-east-1.dump"));
        assertEquals(0, restored.exitCode(), restored.output());
        run("app", """
                GRANT USAGE ON SCHEMA foreshard_tables TO PUBLIC; SELECT foreshard_tables.grant_rights('app');
                ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO reports; ALTER DEFAULT PRIVILEGES GRANT ALL ON FUNCTIONS TO reports""");
    }

    private String run(String role, String sql) throws SQLException {
        try (Connection connection = connect(role)) {
            return TwoRegions.lastValue(connection, sql);
        }
    }

    private Connection connect(String role) throws SQLException {
        return DriverManager.getConnection("jdbc:" + address + role);
    }
}
