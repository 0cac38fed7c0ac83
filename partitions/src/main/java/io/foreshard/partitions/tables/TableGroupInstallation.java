package io.foreshard.partitions.tables;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresPool;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts the fence of a table group on the tables of one partition, checks them, and takes it off. Thread-safe; calls block. */
public final class TableGroupInstallation implements AutoCloseable {

    private static final String LOCK_TIMEOUT = "SET LOCAL lock_timeout = '5s'";
    private static final String INSTALLED = "to_regclass('foreshard_tables.table_group') IS NOT NULL";

    private static final String COLUMNS = """
            SELECT t.name, array_agg(a.attname || ' ' || format_type(a.atttypid, a.atttypmod)) AS columns
            FROM jsonb_to_recordset(?::jsonb) AS t (name text)
            JOIN pg_attribute a ON a.attrelid = to_regclass(t.name) AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
            GROUP BY t.name
            """;

    private static final String AWAY = """
            SELECT count(*) FROM foreshard_tables.owner o JOIN foreshard_tables.table_group g ON g.name = o.table_group
            WHERE g.name = ? AND (o.role IN ('FROZEN', 'SHADOW', 'PREPARED') OR o.role = CASE WHEN g.home = g.partition THEN 'RELEASED' ELSE 'OWNER' END)
            """;

    private static final String FORGET =
            "DELETE FROM foreshard_tables.owner WHERE table_group = ? AND customer NOT IN (SELECT unnest(?))";

    private final PartitionOptions options;
    private final TableGroupConfiguration group;
    private final String mover;
    private final PostgresPool pool;

    /**
     * Something about the tables that is to be changed, or to be known.
     *
     * @param blocks whether nothing can be migrated before
     * @param remedy a statement, or what to do
     */
    public record Finding(boolean blocks, String problem, String remedy) implements Comparable<Finding> {

        /** What blocks comes first. */
        @Override
        public int compareTo(Finding other) {
            return Comparator.comparing(Finding::blocks)
                    .reversed()
                    .thenComparing(Finding::problem)
                    .thenComparing(Finding::remedy)
                    .compare(this, other);
        }
    }

    /**
     * @param options of the partition, with the user who owns the tables
     * @param mover the role that the executors use there
     */
    public TableGroupInstallation(PartitionOptions options, TableGroupConfiguration group, String mover) {
        this.options = options.withMaximumConnections(1);
        this.group = group;
        this.mover = mover;
        this.pool = new PostgresPool(this.options);
    }

    public String group() {
        return group.name();
    }

    /** The SQL that {@link #install} runs, for psql. */
    public String script(Optional<PartitionId> home) {
        String installation = "SELECT foreshard_tables.install(" + literals(home) + ");\n";
        return "BEGIN;\n" + LOCK_TIMEOUT + ";\n" + functions() + "\n" + installation + "COMMIT;\n";
    }

    private String literals(Optional<PartitionId> home) {
        return Stream.of(
                        Optional.of(group.name()),
                        Optional.of(options.id().name()),
                        home.map(PartitionId::name),
                        Optional.of(mover),
                        Optional.of(tables()))
                .map(value ->
                        value.map(text -> "'" + text.replace("'", "''") + "'").orElse("NULL"))
                .collect(Collectors.joining(", "));
    }

    /** Installs or updates it, in one transaction that holds each table for a moment. */
    public void install(Optional<PartitionId> home) {
        pool.write(connection -> PostgresPool.transaction(connection, unused -> {
            Statements.run(connection, LOCK_TIMEOUT);
            Statements.run(connection, functions());
            Statements.run(connection, "SELECT foreshard_tables.install(" + literals(home) + ")");
            return true;
        }));
    }

    public boolean isInstalled() {
        return pool.read(connection -> number(connection, "SELECT (" + INSTALLED + ")::integer") == 1
                && number(connection, "SELECT count(*) FROM foreshard_tables.table_group WHERE name = ?", group.name())
                        > 0);
    }

    /**
     * What is wrong with the tables, or may surprise.
     *
     * @param number of this partition among all that may hold the group, from 0
     */
    public List<Finding> check(int number, int partitions) {
        return pool.read(connection -> {
            try (PreparedStatement query = connection.prepareStatement(resource("check.sql"))) {
                query.setString(1, tables());
                query.setString(2, mover);
                query.setInt(3, number);
                query.setInt(4, partitions);
                List<Finding> findings = new ArrayList<>();
                try (ResultSet row = query.executeQuery()) {
                    while (row.next()) {
                        findings.add(new Finding(
                                row.getBoolean("blocks"), row.getString("problem"), row.getString("remedy")));
                    }
                }
                return findings;
            }
        });
    }

    /** Names and types of the columns that migrations copy, by table. */
    public Map<String, List<String>> columns() {
        return pool.read(connection -> {
            try (PreparedStatement query = connection.prepareStatement(COLUMNS)) {
                query.setString(1, tables());
                Map<String, List<String>> columns = new TreeMap<>();
                try (ResultSet row = query.executeQuery()) {
                    while (row.next()) {
                        Array names = row.getArray("columns");
                        columns.put(row.getString("name"), Arrays.asList((String[]) names.getArray()));
                    }
                }
                return columns;
            }
        });
    }

    /** From now on, customers without a role of their own are at home there. Waits for the transactions in flight. */
    public void settle(PartitionId home) {
        pool.write(connection -> PostgresPool.transaction(connection, unused -> {
            Statements.run(connection, LOCK_TIMEOUT);
            return number(connection, "SELECT 1 FROM foreshard_tables.settle(?, ?)", group.name(), home.name());
        }));
    }

    /** Which customers have rows here. */
    public Set<String> holders() {
        return holders(null);
    }

    /** Which of these customers have rows here. */
    public Set<String> holdersOf(Collection<String> customers) {
        return customers.isEmpty() ? Set.of() : holders(customers);
    }

    private Set<String> holders(@Nullable Collection<String> of) {
        return pool.read(connection -> {
            try (PreparedStatement query = connection.prepareStatement("SELECT foreshard_tables.holders(?, ?)")) {
                query.setString(1, group.name());
                query.setArray(2, of == null ? null : connection.createArrayOf("text", of.toArray()));
                Set<String> found = new TreeSet<>();
                try (ResultSet row = query.executeQuery()) {
                    while (row.next()) {
                        found.add(row.getString(1));
                    }
                }
                return found;
            }
        });
    }

    /** Takes the roles away that an adoption which did not end has given to others than these. */
    public void forgetAllBut(Collection<String> customers) {
        pool.write(connection -> {
            try (PreparedStatement query = connection.prepareStatement(FORGET)) {
                query.setString(1, group.name());
                query.setArray(2, connection.createArrayOf("text", customers.toArray()));
                return query.executeUpdate();
            }
        });
    }

    /**
     * Gives customers a role of their own here, unless they have one.
     *
     * @param home where they are from this epoch on
     */
    public void place(Collection<String> customers, Home home) {
        pool.write(connection -> PostgresPool.transaction(connection, unused -> {
            try (PreparedStatement call = connection.prepareStatement("SELECT foreshard_tables.place(?, ?, ?, ?)")) {
                call.setString(1, group.name());
                call.setArray(2, connection.createArrayOf("text", customers.toArray()));
                call.setLong(3, home.epoch());
                call.setString(
                        4,
                        home.partition().equals(options.id())
                                ? null
                                : home.partition().name());
                return call.execute();
            }
        }));
    }

    /**
     * Takes the fence off. The tables stay as they are.
     *
     * @throws StoreException BROKEN, and nothing changes, if customers are elsewhere than by default
     */
    public void remove() {
        if (!isInstalled()) {
            return;
        }
        pool.write(connection -> PostgresPool.transaction(connection, unused -> {
            Statements.run(connection, LOCK_TIMEOUT);
            long away = number(connection, AWAY, group.name());
            if (away > 0) {
                throw refused("knows " + away + " customers of " + group.name()
                        + " who have moved; migrate them back first, or both partitions would accept their writes");
            }
            number(connection, "SELECT 1 FROM foreshard_tables.release_tables(?)", group.name());
            number(
                    connection,
                    "WITH gone AS (DELETE FROM foreshard_tables.owner WHERE table_group = ?) SELECT 1",
                    group.name());
            number(
                    connection,
                    "WITH gone AS (DELETE FROM foreshard_tables.table_group WHERE name = ?) SELECT 1",
                    group.name());
            if (number(connection, "SELECT count(*) FROM foreshard_tables.table_group") == 0) {
                Statements.run(connection, "DROP SCHEMA foreshard_tables CASCADE");
            }
            return true;
        }));
    }

    @Override
    public void close() {
        pool.close();
    }

    /** The tables as {@code foreshard_tables.install} takes them. */
    private String tables() {
        ArrayNode tables = new ObjectMapper().createArrayNode();
        for (GroupedTable table : group.tables()) {
            ObjectNode one = tables.addObject().put("name", quoted(table.name()));
            if (table.throughOrNull() != null) {
                one.put("through", quoted(table.throughOrNull()));
            } else {
                one.put("key", table.keyOrNull() == null ? group.key() : table.keyOrNull());
            }
        }
        return tables.toString();
    }

    private static String quoted(String table) {
        return Arrays.stream(table.split("\\.")).map(part -> '"' + part + '"').collect(Collectors.joining("."));
    }

    private StoreException refused(String why) {
        return new StoreException(Code.BROKEN, "partition " + options.id() + " " + why, null);
    }

    private static long number(Connection connection, String sql, String... arguments) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            for (int i = 0; i < arguments.length; i++) {
                query.setString(i + 1, arguments[i]);
            }
            try (ResultSet row = query.executeQuery()) {
                row.next();
                return row.getLong(1);
            }
        }
    }

    private static String functions() {
        return Stream.of("fence.sql", "install.sql", "migration.sql", "shadow.sql")
                .map(TableGroupInstallation::resource)
                .collect(Collectors.joining("\n"));
    }

    static String resource(String name) {
        try (InputStream script = TableGroupInstallation.class.getResourceAsStream(name)) {
            if (script == null) {
                throw new IllegalStateException("the class path lacks " + name);
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
