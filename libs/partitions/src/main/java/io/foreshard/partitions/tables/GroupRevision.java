package io.foreshard.partitions.tables;

import io.foreshard.partitions.postgres.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The one check that makes the moves and erasures of a group wait for {@code tables install}. What only ends a move, such as a thaw or the deletion of an old
 * copy, does not wait.
 *
 * <p>The functions generate each group's triggers, so installing one group leaves those of the others as they were. The comment of one trigger function
 * therefore records the revision that has generated it. That comment is committed together with the last of the {@link InstallationSteps}, so it stands for
 * those too. Every installation drops the function first.
 */
final class GroupRevision {

    private static final String GUARD = "format('foreshard_tables.%%I', 'guard_' || %s || '_truncate')";

    private static final String IS_CURRENT = "substring(obj_description(to_regproc(" + GUARD.formatted("g.name")
            + "), 'pg_proc') FROM 'revision=([0-9]+)')::integer >= " + InstallationSteps.SQL.revision();

    private static final String FAULT = "CASE WHEN (" + IS_CURRENT
            + ") IS NOT TRUE THEN 'the installation of the group ' || g.name || ' is missing or out of date' END";

    /** An SQL expression in place of a parameter that names a group. It refuses unless the group's installation is current, and costs no round trip. */
    static final String CHECKED_GROUP = "(SELECT g.name FROM (VALUES (?::text)) g (name), foreshard_tables.refuse("
            + FAULT + " || '; run foreshard tables install ' || g.name))";

    private GroupRevision() {}

    /** The statement that ends an installation. */
    static String recording(String group) {
        return "DO $$ BEGIN EXECUTE format('COMMENT ON FUNCTION %%s() IS %%L', %s, concat('Foreshard: revision=', %s)); END $$;\n"
                .formatted(GUARD.formatted(Scripts.literal(group)), InstallationSteps.SQL.revisionExpression());
    }

    /** Says why {@link #CHECKED_GROUP} would refuse. */
    static Optional<String> fault(Connection connection, String group) throws SQLException {
        return Statements.text(connection, "SELECT " + FAULT + " FROM (VALUES (?::text)) g (name)", group);
    }
}
