package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What each middleware refuses to a worker that names no customer. */
class MiddlewareGuardIT extends MiddlewareFixture {

    MiddlewareGuardIT() throws SQLException {}

    /** The last statement would outlast the timeout if its search took quadratic time. */
    @ParameterizedTest
    @EnumSource
    void workWithoutACustomerIsRefusedTheTablesOfTheGroup(Framework framework) throws Exception {
        regions.run(TwoRegions.A, """
                CREATE TABLE plans (users int); CREATE VIEW names AS SELECT email FROM users;
                CREATE FUNCTION user_count() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM public."names"); END';
                CREATE FUNCTION "Twice"() RETURNS bigint LANGUAGE sql AS 'SELECT 2 * user_count()'; CREATE VIEW totals AS SELECT "Twice"();
                CREATE FUNCTION touch() RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE format('UPDATE %I SET visits = 1', 'users'); END $$;
                CREATE FUNCTION plan_count() RETURNS bigint LANGUAGE sql AS 'SELECT count(users) FROM plans /* and nothing from users */'""");
        String expected = """
                refused: UPDATE ONLY "public"."users" SET visits = 1
                refused: SELECT 1 FROM plans AS p, Users u
                refused: SELECT 1 FROM plans WHERE EXISTS (SELECT FROM (plans p JOIN names ON true))
                refused: SELECT 1 FROM (SELECT 1) s JOIN plans ON true, users
                refused: TABLE users
                refused: SELECT public.user_count ()
                refused: SELECT * FROM totals
                refused: SELECT touch()
                done: SELECT plan_count()
                done: SELECT 'from users', users FROM plans /* join users */
                done: SELECT 1 FROM plans WHERE %s true
                """.formatted("\"plans\".\"users\" = 1 OR ".repeat(5000));
        String statements = expected.replaceAll("(?m)^\\w+: ", "").strip();
        try (ChildProcess process = startWith(framework, Map.of("STATEMENTS", statements))) {
            awaitStart(process);
            assertEquals(
                    expected + "refused: a job\nrefused: another way in\ndone: local customers\ndone: a migration\n",
                    outcomes(process));
        }
    }

    @ParameterizedTest
    @EnumSource
    void workWithoutACustomerNamesAFenceThatIsTooOld(Framework framework) throws Exception {
        regions.run(TwoRegions.A, "DROP FUNCTION foreshard_tables.guarded_names");
        try (ChildProcess process = startWith(framework, Map.of("STATEMENTS", "TABLE users"))) {
            Await.atMost(TIMEOUT).until("the remedy", () -> linesWith(process, "run foreshard tables install") > 0);
        }
    }

    @Test
    void aCursorWaitsForARenewedCatalogAndSoDoesItsClose() throws Exception {
        try (ChildProcess process = startWith(Framework.EXPRESS, Map.of("CURSORS", "late"))) {
            awaitStart(process);
            assertEquals("refused: a new view\ndone: after a cursor that was never read\n", outcomes(process));
        }
    }

    /** It would give out a name that another region may have. */
    @Test
    void createsuperuserIsRefused() throws Exception {
        try (ChildProcess process = startWith(Framework.DJANGO, Map.of("SUPERUSER", "root@example.org"))) {
            awaitStart(process);
            assertEquals("refused: createsuperuser\n", outcomes(process));
        }
    }

    /** A dump of the schema, such as structure.sql, has the triggers and no group. */
    @Test
    void aTestDatabaseRefusesNothing() throws Exception {
        var _ = regions.asSuperuser(TwoRegions.A, "TRUNCATE foreshard_tables.table_group CASCADE");
        try (ChildProcess process = startWith(Framework.RAILS, Map.of("STATEMENTS", "SELECT FROM users"))) {
            awaitStart(process);
            assertEquals(0, linesWith(process, "refused: "));
            assertEquals(1, linesWith(process, "done: SELECT FROM users"));
        }
    }

    /** A worker would otherwise never load the file. */
    @Test
    void djangosMiddlewareNeedsItsApp() throws Exception {
        try (ChildProcess process = startWith(Framework.DJANGO, Map.of("APP", " "))) {
            Await.atMost(TIMEOUT).until("the end of the shop", () -> !process.isAlive());
            assertTrue(linesWith(process, "Add \"foreshard.App\" to INSTALLED_APPS") > 0);
        }
    }

    private static String outcomes(ChildProcess process) throws IOException {
        return Files.readAllLines(process.log()).stream()
                .filter(line -> line.matches("(done|refused): .*"))
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
