package io.foreshard.partitions.tables;

import com.google.common.collect.ImmutableList;
import io.foreshard.partitions.postgres.VersionedSql;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The numbered steps of {@code tables install}, which alone know what earlier releases have stored. A database that has lost its record takes them again, so
 * each can be repeated.
 *
 * <p>An installation has two transactions. The first creates the fence's tables, because writers lock those and the application's in either order. The
 * second converts what is stored, and replaces the functions that would write the old forms again.
 */
final class InstallationSteps {

    /** Raise this with every change of a function, and with every new step. */
    private static final int REVISION = 14;

    /** The first step only adds what is missing, so it also completes the tables of the releases that have recorded no steps. */
    private static final VersionedSql.Schema SCHEMA = new VersionedSql.Schema("foreshard_tables", "table_group", 0);

    private static final List<String> CREATIONS = steps(1, 4);
    private static final List<String> CONVERSIONS = steps(5, 8);

    static final VersionedSql SQL = withSteps(CREATIONS, CONVERSIONS);

    /**
     * Release 0.3 recorded no steps, but a function that came with it proves the first one. Repeating that step would lock tables that the application's
     * writes use.
     */
    private static final String UNLESS_TAKEN = """
            DO $unless$ BEGIN IF to_regproc('foreshard_tables.close_group') IS NULL THEN
            EXECUTE $first$
            %s
            $first$;
            END IF; END $unless$;
            """;

    /** psql continues after an error, so the second transaction cannot count on the first. */
    private static final String NOT_CREATED =
            "DO $$ BEGIN RAISE 'the first transaction of the installation has failed; run both again'; END $$;";

    /** A subscriber has recorded step 5 without finishing it. */
    private static final String POSTPONED = """
            DO $postponed$ BEGIN IF (SELECT relkind <> 'v' FROM pg_class WHERE oid = 'foreshard_tables.old_row'::regclass) THEN
            EXECUTE $script$
            %s
            $script$;
            END IF; END $postponed$;
            """.formatted(step(5));

    /** Runs a script, and revokes what default privileges have granted on those objects of a query that it has created. Earlier objects keep their rights. */
    private static final String WITHOUT_DEFAULT_PRIVILEGES = """
            DO $private$
            DECLARE
                v_earlier oid[] := ARRAY(SELECT oid FROM (%1$s) o);
                v_revoke text;
            BEGIN
            EXECUTE $creation$
            %2$s
            $creation$;
            FOR v_revoke IN SELECT DISTINCT format('REVOKE ALL ON %%s FROM %%s', name, coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'))
                FROM (%1$s) o (oid, name, owner, acl), aclexplode(acl) WHERE oid <> ALL (v_earlier) AND grantee <> owner
            LOOP
                EXECUTE v_revoke;
            END LOOP;
            END $private$;
            """;

    /** The tables that hold customers' rows or their keys. Step 5 decides on the rights of the relations that it creates. */
    private static final String TABLES_WITH_ROWS = """
            SELECT oid, oid::regclass AS name, relowner, relacl FROM pg_class
            WHERE relnamespace = to_regnamespace('foreshard_tables') AND relname IN ('old_row', 'old_batch', 'staged', 'touched')""";

    private static final String MARKS = """
            SELECT oid, oid::regclass AS name, relowner, relacl FROM pg_class
            WHERE relnamespace = to_regnamespace('foreshard_tables') AND relname IN ('copied_row', 'deleted_row')""";

    private static final String FUNCTIONS_WITH_OWNER_RIGHTS = """
            SELECT oid, 'ROUTINE ' || oid::regprocedure::text, proowner, proacl FROM pg_proc
            WHERE pronamespace = to_regnamespace('foreshard_tables') AND prosecdef""";

    private InstallationSteps() {}

    static String firstTransaction() {
        return WITHOUT_DEFAULT_PRIVILEGES.formatted(
                TABLES_WITH_ROWS, withSteps(CREATIONS, List.of()).stepsScript());
    }

    static String secondTransaction() {
        VersionedSql conversions = withSteps(Collections.nCopies(CREATIONS.size(), NOT_CREATED), CONVERSIONS);
        return WITHOUT_DEFAULT_PRIVILEGES.formatted(MARKS, conversions.stepsScript())
                + POSTPONED
                + WITHOUT_DEFAULT_PRIVILEGES.formatted(FUNCTIONS_WITH_OWNER_RIGHTS, SQL.functionsScript());
    }

    private static VersionedSql withSteps(List<String> first, List<String> second) {
        List<String> steps =
                ImmutableList.<String>builder().addAll(first).addAll(second).build();
        return new VersionedSql(SCHEMA, steps, REVISION, Scripts.functions());
    }

    private static List<String> steps(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(InstallationSteps::step)
                .toList();
    }

    private static String step(int number) {
        String script = Scripts.resource("step-" + number + ".sql");
        return number == 1 ? UNLESS_TAKEN.formatted(script) : script;
    }
}
