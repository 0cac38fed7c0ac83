package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The settings that a connection may have got from code whose text cannot be read, such as a function in C. They are found by their effect: every setting that
 * the server can list or that the database's SQL reads is compared with its default. Not thread-safe.
 */
final class UnseenSettings {

    /** Setting a null returns the default. That lasts for the transaction, which must therefore end after this query. */
    private static final String CHANGED = """
            WITH asked AS MATERIALIZED (
                SELECT name, value FROM unnest(?::text[]) name, pg_catalog.current_setting(name, true) value
                WHERE value IS NOT NULL AND name NOT IN (SELECT lower(name) FROM pg_catalog.pg_settings) ORDER BY name = 'role')
            SELECT name || '=' || value FROM (
                SELECT name, pg_catalog.current_setting(name) FROM pg_catalog.pg_settings
                WHERE source = 'session' AND context = 'user' AND name NOT IN ('transaction_isolation', 'transaction_read_only', 'transaction_deferrable')
                UNION ALL SELECT * FROM asked WHERE value <> pg_catalog.set_config(name, NULL, true)) changed (name, value)""";

    private static final String RESET = "SELECT pg_catalog.set_config(name, NULL, false) FROM unnest(?::text[]) name";

    /** The names that unused sessions have had set. Their values may differ between partitions on purpose. */
    private final Set<String> ofPools = new HashSet<>();

    /** The names that are compared although the server does not list them. */
    private final Set<String> asked = new HashSet<>();

    /** Each is written as {@code name=value}. */
    private List<String> settings = List.of();

    /** @param known the names of further settings that may have been changed */
    void readFrom(PartitionSession former, Set<String> known) throws SQLException {
        asked.addAll(known);
        asked.addAll(CatalogCode.settingsThatAreRead(former));
        // The server lists those of its own settings that may be changed, and refuses to show or to set some others.
        asked.removeIf(name -> !name.contains("."));
        asked.add("role");
        settings = changedAt(former);
    }

    void forget() {
        asked.clear();
        settings = List.of();
    }

    /**
     * Returns the settings that the next session has to get. One that this connection has used before first loses those that the connection has reset since.
     */
    List<String> prepare(PartitionSession next, boolean isUnused) throws SQLException {
        Set<String> there = names(changedAt(next));
        if (isUnused) {
            ofPools.addAll(there);
        }
        there.removeAll(ofPools);
        there.removeAll(names(settings));
        var unused = ArrayQuery.run(next.driver(), RESET, there);
        return settings.stream().filter(one -> !ofPools.contains(name(one))).toList();
    }

    private List<String> changedAt(PartitionSession session) throws SQLException {
        List<String> changed = ArrayQuery.run(session.driver(), CHANGED, asked);
        session.end(true);
        return changed;
    }

    private static Set<String> names(List<String> settings) {
        return settings.stream().map(UnseenSettings::name).collect(Collectors.toCollection(HashSet::new));
    }

    private static String name(String setting) {
        return setting.substring(0, setting.indexOf('='));
    }
}
