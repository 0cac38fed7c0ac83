package io.foreshard.partitions.tables;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.partitions.postgres.SearchPath;
import io.foreshard.partitions.postgres.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes a group as the JSON object that {@code obstacles.sql} describes. */
final class GroupSettings {
    private static final int FIRST_VERSION_WITH_PARAMETER_RIGHTS = 15;

    private GroupSettings() {}

    static String of(Connection connection, TableGroupConfiguration group, String mover) throws SQLException {
        UnaryOperator<String> names = names(connection);
        ObjectNode settings = new ObjectMapper().createObjectNode();
        settings.put("key", group.key()).put("mover", mover).put("may_silence", maySilence(connection, mover));
        ArrayNode tables = settings.putArray("tables");
        for (GroupedTable table : group.tables()) {
            ObjectNode one = tables.addObject().put("name", names.apply(table.name()));
            if (table.throughOrNull() != null) {
                one.put("through", names.apply(table.throughOrNull()));
            } else {
                one.put("key", table.keyOrNull() == null ? group.key() : table.keyOrNull());
            }
        }
        ArrayNode stay = settings.putArray("stay");
        ArrayNode patterns = settings.putArray("patterns");
        for (String table : group.stay()) {
            if (table.contains("*")) {
                patterns.add(table.replace("_", "\\_").replace('*', '%'));
            } else {
                stay.add(names.apply(table));
            }
        }
        ArrayNode shared = settings.putArray("shared");
        group.shared().forEach(table -> shared.add(names.apply(table)));
        addOptions(settings, group, names);
        if (isInstalled(connection, group.name())) {
            settings.put("installed", group.name());
        }
        return settings.toString();
    }

    private static boolean maySilence(Connection connection, String mover) throws SQLException {
        String right = connection.getMetaData().getDatabaseMajorVersion() >= FIRST_VERSION_WITH_PARAMETER_RIGHTS
                ? "has_parameter_privilege(oid, 'session_replication_role', 'SET')"
                : "rolsuper";
        return Statements.one(
                connection,
                "SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = ? AND " + right + ")",
                row -> row.getBoolean(1),
                mover);
    }

    /** Turns a configured name into SQL. It gets its schema if the session's search path is restricted, and so might not lead to it. */
    private static UnaryOperator<String> names(Connection connection) throws SQLException {
        Map<String, String> schemas = Statements.list(
                        connection,
                        SearchPath.TABLES_ON_FULL_PATH,
                        row -> Map.entry(row.getString(1), row.getString(2)))
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        return table -> (schemas.containsKey(table) && !table.contains(".")
                        ? Stream.of(schemas.get(table), table)
                        : Stream.of(table.split("\\.")))
                .map(part -> '"' + part.replace("\"", "\"\"") + '"')
                .collect(Collectors.joining("."));
    }

    private static void addOptions(ObjectNode settings, TableGroupConfiguration group, UnaryOperator<String> names) {
        group.ignore().forEach(settings.putArray("ignore")::add);
        settings.put("sets_aside", group.setAside());
        ObjectNode lookUps = settings.putObject("look_ups");
        group.lookUpColumns()
                .forEach(one -> lookUps.putObject(one.name())
                        .put("table", names.apply(one.table()))
                        .put("column", one.column())
                        .put("ignores_case", one.ignoresCase()));
    }

    /** Whether the current user can see that the group is installed. */
    private static boolean isInstalled(Connection connection, String group) throws SQLException {
        return isReadable(connection, "foreshard_tables.table_group")
                && Statements.text(
                                connection, "SELECT min(name) FROM foreshard_tables.table_group WHERE name = ?", group)
                        .isPresent();
    }

    static boolean isReadable(Connection connection, String table) throws SQLException {
        return Statements.one(
                connection, "SELECT has_table_privilege(to_regclass(?), 'SELECT')", row -> row.getBoolean(1), table);
    }
}
