package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Searches the code that a database stores, such as functions and views, for what it does with the settings of a session. */
final class CatalogCode {

    /** This stands for the body of a function that may change any setting. */
    private static final String UNREADABLE = "-";

    /** Many schemas use these extensions of PostgreSQL in defaults and triggers, and none of them changes a setting. */
    private static final String MAY_SET = "coalesce(p.probin, '') !~ '/(uuid-ossp|pgcrypto|moddatetime)$'";

    private static final String IS_THE_APPLICATIONS =
            "p.pronamespace::regnamespace::text NOT IN ('pg_catalog', 'information_schema', 'foreshard', 'foreshard_tables')";

    private static final String BODY =
            "CASE WHEN p.prosrc = '' THEN pg_catalog.pg_get_functiondef(p.oid) ELSE p.prosrc END";

    /** If there were too many names to keep, every function may have been called. */
    private static final String CALLED_FUNCTIONS =
            """
            SELECT CASE WHEN l.lanname IN ('c', 'internal') AND p.provolatile = 'v' AND %s THEN '%s' ELSE %s END
            FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_language l ON l.oid = p.prolang, CAST(? AS text[]) called
            WHERE (lower(p.proname) = ANY (called) OR cardinality(called) >= %s) AND %s""".formatted(MAY_SET, UNREADABLE, BODY, SessionChanges.MAX_NAMES, IS_THE_APPLICATIONS);

    /** These are the views, rules, policies, defaults and checks that call a function of the given name. Only those are printed, since that locks their tables. */
    private static final String EXPRESSIONS = """
            WITH wanted AS (
                SELECT ':funcid (' || string_agg(oid::text, '|') || ') ' AS call, min(proname) AS name
                FROM pg_catalog.pg_proc WHERE proname = ANY (?::text[]))
            SELECT pg_catalog.pg_get_ruledef(oid) FROM pg_catalog.pg_rewrite, wanted WHERE oid >= 16384 AND ev_action::text ~ call
            UNION ALL SELECT pg_catalog.pg_get_expr(tree, owner) FROM wanted, (
                SELECT polqual, polrelid FROM pg_catalog.pg_policy UNION ALL SELECT polwithcheck, polrelid FROM pg_catalog.pg_policy
                UNION ALL SELECT adbin, adrelid FROM pg_catalog.pg_attrdef UNION ALL SELECT conbin, conrelid FROM pg_catalog.pg_constraint
            ) expression (tree, owner) WHERE tree::text ~ call
            UNION ALL
            """;

    /** The functions that triggers and expressions depend on read as calls, so that their bodies are searched like those of other functions. */
    private static final String IMPLICIT_CODE = EXPRESSIONS + """
            SELECT DISTINCT p.proname || '()' FROM pg_catalog.pg_depend d JOIN pg_catalog.pg_proc p ON (p.tableoid, p.oid) = (d.refclassid, d.refobjid)
            WHERE d.classid = ANY ('{pg_trigger, pg_rewrite, pg_policy, pg_attrdef, pg_constraint}'::regclass[]) AND %s""".formatted(IS_THE_APPLICATIONS);

    private static final String READING_CODE = EXPRESSIONS + """
            SELECT body FROM wanted, (SELECT %s FROM pg_catalog.pg_proc p WHERE %s) function (body)
            WHERE strpos(lower(body), name) > 0""".formatted(BODY, IS_THE_APPLICATIONS);

    private CatalogCode() {}

    /** Reads the functions that were called, then those that they call, and so on. It ends, since the number of names is limited. */
    static void addCalledFunctions(PartitionSession session, SessionChanges changes) throws SQLException {
        Set<String> read = new HashSet<>();
        while (read.addAll(changes.calls())) {
            for (String body : ArrayQuery.run(session.driver(), CALLED_FUNCTIONS, read)) {
                if (body.equals(UNREADABLE)) {
                    changes.addUnreadableCode();
                } else {
                    changes.add(body);
                }
            }
        }
    }

    /** Returns what any statement may have changed without saying so, through a trigger, a view, a policy, a default or a check. */
    static SessionChanges implicitChanges(PartitionSession session) throws SQLException {
        SessionChanges possible = new SessionChanges();
        ArrayQuery.run(session.driver(), IMPLICIT_CODE, List.of(SessionChanges.SET_CONFIG))
                .forEach(possible::add);
        addCalledFunctions(session, possible);
        return possible;
    }

    static Set<String> settingsThatAreRead(PartitionSession session) throws SQLException {
        SessionChanges code = new SessionChanges();
        ArrayQuery.run(session.driver(), READING_CODE, List.of(SessionChanges.CURRENT_SETTING))
                .forEach(code::add);
        return code.settingsThatAreRead();
    }
}
