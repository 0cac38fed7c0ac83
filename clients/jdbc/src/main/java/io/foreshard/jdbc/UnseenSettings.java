package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The settings that a session may have got from code whose text cannot be read, such as a function in C. They are found by their effect: every setting that
 * the server can list or that the database's SQL reads is compared with its default. Immutable.
 *
 * @param settings each as {@code name=value}
 */
record UnseenSettings(List<String> settings) {

    static final UnseenSettings NONE = new UnseenSettings(List.of());

    /** Setting a null returns the default. That lasts for the transaction, which must therefore end after this query. */
    private static final String CHANGED = """
            WITH asked AS MATERIALIZED (
                SELECT name, value FROM unnest(?::text[]) name, pg_catalog.current_setting(name, true) value
                WHERE value IS NOT NULL AND name NOT IN (SELECT lower(name) FROM pg_catalog.pg_settings) ORDER BY name = 'role')
            SELECT name || '=' || value FROM (
                SELECT name, pg_catalog.current_setting(name) FROM pg_catalog.pg_settings
                WHERE source = 'session' AND context = 'user' AND name NOT LIKE 'transaction%'
                UNION ALL SELECT * FROM asked WHERE value <> pg_catalog.set_config(name, NULL, true)) changed (name, value)""";

    /** @param known the names of further settings that may have been changed */
    static UnseenSettings of(PartitionSession session, Set<String> known) throws SQLException {
        Set<String> names = new HashSet<>(known);
        names.addAll(CatalogCode.settingsThatAreRead(session));
        names.add("role");
        return new UnseenSettings(changed(session, names));
    }

    /** Leaves out what the next session's pool has set, which may differ between partitions on purpose. */
    List<String> missingAt(PartitionSession next) throws SQLException {
        Set<String> ofPool = names(changed(next, names(settings)));
        return settings.stream().filter(one -> !ofPool.contains(name(one))).toList();
    }

    private static List<String> changed(PartitionSession session, Set<String> names) throws SQLException {
        List<String> changed = ArrayQuery.run(session.driver(), CHANGED, names);
        session.end(true);
        return changed;
    }

    private static Set<String> names(List<String> settings) {
        return settings.stream().map(UnseenSettings::name).collect(Collectors.toSet());
    }

    private static String name(String setting) {
        return setting.substring(0, setting.indexOf('='));
    }
}
