package io.foreshard.jdbc;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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

    private static final String READ =
            "SELECT coalesce(pg_catalog.current_setting(name, true), '') FROM unnest(?::text[]) name";
    private static final String NOT_ALLOWED = "42501";

    private final Pools pools;

    /** What the pool of each server sets. The values may differ between partitions on purpose. */
    private final Map<String, Map<String, String>> ofPools = new HashMap<>();

    /** The names that are compared although the server does not list them. */
    private final Set<String> asked = new HashSet<>();

    private Map<String, String> settings = Map.of();

    /** Where the settings were read. It is null while there are none to carry. */
    private @Nullable Location origin;

    UnseenSettings(Pools pools) {
        this.pools = pools;
    }

    /** @param known the names of further settings that may have been changed */
    void readFrom(PartitionSession former, Set<String> known) throws SQLException {
        Set<String> names = new HashSet<>(known);
        names.addAll(CatalogCode.settingsThatAreRead(former));
        // The server lists those of its own settings that may be changed, and refuses to show or to set some others.
        names.removeIf(name -> !name.contains("."));
        names.add("role");
        names.removeAll(asked);
        if (asked.addAll(readable(former, names))) {
            ofPools.clear();
        }
        settings = changedAt(former);
        origin = former.location();
    }

    /** An extension may hide some of its settings from the application's role. Only a failed attempt to read one shows that. */
    private static Set<String> readable(PartitionSession session, Set<String> names) throws SQLException {
        try {
            var _ = ArrayQuery.run(session.driver(), READ, names);
            return names;
        } catch (SQLException e) {
            if (!NOT_ALLOWED.equals(e.getSQLState())) {
                throw e;
            }
            session.end(false);
        }
        Set<String> readable = new HashSet<>();
        for (String name : names.size() > 1 ? names : Set.<String>of()) {
            readable.addAll(readable(session, Set.of(name)));
        }
        return readable;
    }

    void forget() {
        origin = null;
    }

    /** Notes what the pool has set on a session that nobody has used, which saves opening another one for that. */
    void noteUnused(PartitionSession session) throws SQLException {
        if (origin != null) {
            ofPools.put(session.location().server(), changedAt(session));
        }
    }

    /** Resets what the next session must not have, and returns what it has to get, each as {@code name=value}. */
    List<String> prepare(PartitionSession next) throws SQLException {
        Location former = origin;
        if (former == null) {
            return List.of();
        }
        Map<String, String> wanted = new HashMap<>(settings);
        Map<String, String> initial = ofPool(next.location());
        Set<String> names = new HashSet<>(initial.keySet());
        names.addAll(settings.keySet());
        for (String name : names) {
            String value = settings.get(name);
            // The former pool is only asked if that decides the value, since its server may be gone by now.
            if (!Objects.equals(value, initial.get(name))
                    && Objects.equals(value, ofPool(former).get(name))) {
                wanted.compute(name, (same, carried) -> initial.get(name));
            }
        }
        Set<String> unwanted = new HashSet<>(changedAt(next).keySet());
        unwanted.removeAll(wanted.keySet());
        var _ = ArrayQuery.run(next.driver(), RESET, unwanted);
        return wanted.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .toList();
    }

    private Map<String, String> ofPool(Location location) throws SQLException {
        if (!ofPools.containsKey(location.server())) {
            PartitionSession session = pools.borrowUnused(location);
            try {
                var _ = session.within(
                        PartitionSession.ANSWER_MILLIS, same -> ofPools.put(location.server(), changedAt(same)));
            } finally {
                session.release();
            }
        }
        return ofPools.getOrDefault(location.server(), Map.of());
    }

    private Map<String, String> changedAt(PartitionSession session) throws SQLException {
        Map<String, String> changed = new HashMap<>();
        for (String setting : ArrayQuery.run(session.driver(), CHANGED, asked)) {
            int end = setting.indexOf('=');
            changed.put(setting.substring(0, end), setting.substring(end + 1));
        }
        session.end(true);
        return changed;
    }
}
