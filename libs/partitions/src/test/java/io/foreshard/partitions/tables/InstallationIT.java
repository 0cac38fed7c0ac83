package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static io.foreshard.partitions.tables.TwoShops.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.postgres.VersionedSql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The application can work after every step of an installation, also after one that failed. */
class InstallationIT {

    private static final String PURCHASE =
            "WITH o AS (INSERT INTO orders (customer_id, amount) VALUES (1, 1) RETURNING id)"
                    + " INSERT INTO order_lines (order_id, article) SELECT id, 'pen' FROM o";
    private static final String OTHER_FUNCTION =
            "CREATE OR REPLACE FUNCTION foreshard_tables.column_changes(p_group text, p_customer text) RETURNS text LANGUAGE sql STABLE AS $$ SELECT 'other' $$;";
    private static final String CALL = "SELECT foreshard_tables.column_changes('shop', '1')";
    private static final String TRIGGERS = "SELECT FROM pg_trigger WHERE tgname LIKE 'zz_foreshard%'";

    private final TwoShops shops = new TwoShops();

    InstallationIT() throws SQLException, IOException {
        shops.execute(EU, "INSERT INTO customers (id, name) VALUES (1, 'Ann')");
    }

    @AfterEach
    void stop() {
        shops.close();
    }

    @Test
    void installationsAtTheSameTimeWaitForEachOther() throws Exception {
        ExecutorService operators = Executors.newFixedThreadPool(3);
        Callable<Boolean> install = () -> {
            try (TableGroupInstallation installation = shops.installation(EU)) {
                installation.install(Optional.of(EU));
                return installation.isInstalled();
            }
        };
        try {
            for (Future<Boolean> installed : operators.invokeAll(Collections.nCopies(3, install))) {
                assertTrue(installed.get());
            }
        } finally {
            operators.shutdownNow();
        }
    }

    @Test
    void removingInstallingHalfwayAndInstallingAgainLeaveWorkingTables() throws SQLException {
        try (TableGroupInstallation installation = shops.installation(EU);
                Connection application = shops.connect(EU)) {
            Statements.run(application, PURCHASE);
            installation.remove();
            assertFalse(installation.isInstalled());
            Statements.run(application, PURCHASE);

            Statements.run(application, "BEGIN; LOCK order_lines");
            assertThrows(StoreException.class, () -> installation.install(Optional.of(EU)));
            Statements.run(application, "COMMIT");
            assertEquals(List.of(), shops.rows(EU, TRIGGERS));
            Statements.run(application, PURCHASE);

            shops.execute(EU, installation.script(Optional.of(EU)));
            Statements.run(application, PURCHASE);
            StoreFixture.move(shops.store(EU), shops.store(US), new ItemId("1", "shop"), new Fence(5, 1));
            assertEquals(4, shops.rows(US, "SELECT FROM order_lines").size());

            installation.install(Optional.of(EU));
            assertEquals(
                    "FS001",
                    assertThrows(SQLException.class, () -> Statements.run(application, PURCHASE))
                            .getSQLState());
        }
    }

    @Test
    void aChangedFunctionIsReportedAndRepaired() throws SQLException {
        try (TableGroupInstallation installation = shops.installation(EU)) {
            shops.execute(EU, OTHER_FUNCTION);
            assertTrue(installation.fault().orElseThrow().contains("differ from those of this release"));
            installation.install(Optional.of(EU));
            assertEquals(Optional.empty(), installation.fault());
            assertEquals(List.of("()"), shops.rows(EU, CALL));

            shops.execute(EU, "COMMENT ON FUNCTION foreshard_tables.guard_shop_truncate IS 'Foreshard: revision=0'");
            assertTrue(installation.fault().orElseThrow().contains("out of date"), "the triggers are outdated");

            shops.execute(
                    EU,
                    "COMMENT ON FUNCTION foreshard_tables.guard_shop_truncate IS NULL; COMMENT ON TABLE foreshard_tables.table_group IS NULL");
            assertTrue(installation.fault().orElseThrow().contains("out of date"), "the record is lost");
        }
    }

    @Test
    void anUpgradeOfRelease03DoesNotLockTheTablesOfTheFence() throws SQLException {
        shops.execute(EU, "COMMENT ON TABLE foreshard_tables.table_group IS NULL");
        try (TableGroupInstallation installation = shops.installation(EU);
                Connection application = shops.connect(EU)) {
            Statements.run(application, "BEGIN; LOCK foreshard_tables.owner IN ACCESS SHARE MODE");

            installation.install(Optional.of(EU));

            assertEquals(VersionedSql.State.CURRENT, InstallationSteps.SQL.state(application));
        }
    }

    @Test
    void theSecondTransactionRefusesToRunWithoutTheFirst() throws SQLException {
        shops.execute(EU, "COMMENT ON TABLE foreshard_tables.table_group IS 'Foreshard: step=3 revision=3'");
        SQLException refusal =
                assertThrows(SQLException.class, () -> shops.execute(EU, InstallationSteps.secondTransaction()));
        assertTrue(String.valueOf(refusal.getMessage()).contains("run both again"), refusal::toString);
    }

    @Test
    void anInstallationKeepsTheFunctionsOfALaterRelease() throws SQLException {
        VersionedSql present = InstallationSteps.SQL;
        VersionedSql later = new VersionedSql(
                present.schema(), present.steps(), present.revision() + 1, present.functions() + OTHER_FUNCTION);
        shops.execute(EU, later.functionsScript());
        try (TableGroupInstallation installation = shops.installation(EU)) {
            installation.install(Optional.of(EU));
            shops.server(EU).execute("\\connect foreshard\nSET ROLE app;\n" + installation.script(Optional.of(EU)));
            assertEquals(Optional.empty(), installation.fault());
        }
        assertEquals(List.of("(other)"), shops.rows(EU, CALL));
        shops.execute(EU, PURCHASE);
    }

    /** It locks the tables in another order than the installation goes through them. */
    @Test
    void aBusyApplicationSeesNoErrorWhileTheFenceIsUpdatedRemovedAndInstalled() throws Exception {
        AtomicBoolean stops = new AtomicBoolean();
        try (TableGroupInstallation installation = shops.installation(EU);
                Connection application = shops.connect(EU)) {
            FutureTask<Integer> purchases = new FutureTask<>(() -> {
                int count = 0;
                for (; !stops.get(); count++) {
                    Statements.run(
                            application, "BEGIN; " + PURCHASE + "; UPDATE customers SET points = points + 1; COMMIT");
                }
                return count;
            });
            new Thread(purchases).start();
            for (int i = 0; i < 3; i++) {
                installation.install(Optional.of(EU));
                installation.remove();
                installation.install(Optional.of(EU));
            }
            stops.set(true);
            assertEquals(List.of("(" + purchases.get() + ")"), shops.rows(EU, "SELECT count(*) FROM orders"));
        }
    }

    @Test
    void aRoleThatMayNotCreateItsSchemaIsGivenTheGrantThatHelps() throws SQLException {
        shops.server(EU).execute("CREATE ROLE ordinary LOGIN;\nCREATE DATABASE feeds;");
        PartitionOptions options = PartitionOptions.of(
                        EU,
                        PartitionOptions.Kind.POSTGRES,
                        "127.0.0.1",
                        shops.server(EU).port(),
                        "feeds")
                .withCredentials(Optional.of("ordinary"), Optional.empty());
        try (PartitionStore store = PartitionStores.open(options)) {
            DefaultRule rule = new DefaultRule(List.of(EU), 1);
            String why = String.valueOf(assertThrows(StoreException.class, () -> store.initialize(rule))
                    .getMessage());
            String grant = "GRANT CREATE ON DATABASE \"feeds\" TO \"ordinary\"";
            assertTrue(why.contains(grant), why);
            shops.server(EU).execute(grant + ";");
            store.initialize(rule);
        }
    }

    @Test
    void sequencesContinueAboveTheNumbersOfEveryPartition() throws SQLException {
        shops.execute(EU, "ALTER SEQUENCE order_lines_number_seq INCREMENT BY 1 RESTART WITH 500000");
        shops.separateSequences();
        String next = "SELECT n % 16, n > 500000 FROM nextval('order_lines_number_seq') n";
        assertEquals(List.of("(0,t)"), shops.rows(EU, next));
        assertEquals(List.of("(1,t)"), shops.rows(US, next));
        assertTrue(shops.findings().keySet().stream()
                .noneMatch(finding -> finding.problem().startsWith("sequence")));
        assertTrue(shops.findings().values().stream().allMatch(List.of(EU, US)::equals));
    }

    @Test
    void sequencesWithARangeForEachPartitionAreLeftAlone() throws SQLException {
        shops.execute(EU, "ALTER SEQUENCE order_lines_number_seq INCREMENT BY 1 MAXVALUE 999999");
        shops.execute(
                US, "ALTER SEQUENCE order_lines_number_seq INCREMENT BY 1 MINVALUE 1000000 START 1000000 RESTART");
        assertEquals(
                List.of("do not sort by these ids"),
                shops.findings().keySet().stream()
                        .filter(finding -> finding.problem().startsWith("sequence"))
                        .map(Finding::remedy)
                        .toList());
    }
}
