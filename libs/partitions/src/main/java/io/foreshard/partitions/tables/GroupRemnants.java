package io.foreshard.partitions.tables;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.foreshard.core.ItemId;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.RemnantSearch;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.Statements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Searches one partition, with the functions of {@code remnants.sql} if it has a group. Thread-safe. */
record GroupRemnants(PostgresPool pool) implements RemnantSearch {

    private static final int CUSTOMERS_PER_FETCH = 10_000;

    /** This is a statement of its own, because an earlier installation lacks the functions that the others name. */
    private static final String REQUIRE_CURRENT = "SELECT " + GroupRevision.CHECKED_GROUP;

    private static final String HAS_FENCE = "SELECT to_regclass('foreshard_tables.member') IS NOT NULL";
    private static final String GROUPS = "SELECT DISTINCT table_group FROM foreshard_tables.member ORDER BY 1";
    private static final String REMNANTS = "SELECT kind, name FROM foreshard_tables.remnants(?, ?) ORDER BY 2, 1";
    private static final String REMAINING = "SELECT kind, name FROM foreshard_tables.remaining_rows(?) ORDER BY 2, 1";
    private static final String CUSTOMERS = "SELECT kind, customer FROM foreshard_tables.remnant_customers(?, ?)";

    /** Each place comes with the reason why it cannot be searched, or else with ROWS. */
    private static final String APPLICATION_TABLES = """
            SELECT CASE WHEN c.relkind = 'f' THEN 'UNSEARCHABLE'
                WHEN has_schema_privilege(c.relnamespace, 'USAGE') AND has_table_privilege(c.oid, 'SELECT') AND NOT row_security_active(c.oid) THEN 'ROWS'
                ELSE 'CLOSED' END, format('%s.%I', c.relnamespace::regnamespace, c.relname)
            FROM pg_class c
            WHERE c.relkind IN ('r', 'p', 'm', 'f') AND c.relispopulated AND NOT c.relispartition
                AND c.relnamespace::regnamespace::text !~ '^(pg_|information_schema$|foreshard_tables$)'
                AND c.relnamespace::regnamespace::text || '.' || c.relname
                    !~ '^foreshard[.](schema_version|partition|item|operation|batch_receipt|change_log|change_log_floor|customer_owner|customer_fence|element|written_key)$'
                AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
            UNION ALL SELECT 'UNKEYED', 'pg_largeobject' WHERE EXISTS (SELECT FROM pg_largeobject_metadata)
            ORDER BY 2""";

    @Override
    public List<String> groups() {
        return pool.read(connection -> Statements.one(connection, HAS_FENCE, row -> row.getBoolean(1))
                ? Statements.list(connection, GROUPS, row -> row.getString(1))
                : List.of());
    }

    @Override
    public void requireCurrent(String group) {
        var _ = pool.read(connection -> Statements.call(connection, REQUIRE_CURRENT, group));
    }

    @Override
    public List<Remnant> ofCustomer(ItemId item) {
        return pool.inLongTransaction(connection -> search(connection, item.itemId(), item.customerId()));
    }

    @Override
    public List<Remnant> forEachCustomer(String group, BiConsumer<Remnant, String> action) {
        return pool.inLongTransaction(connection -> {
            List<Remnant> unsearched = new ArrayList<>();
            for (Remnant place : search(connection, group, null)) {
                unsearched.addAll(place.kind().isSeen() ? list(connection, group, place, action) : List.of(place));
            }
            return unsearched;
        });
    }

    private static List<Remnant> list(
            Connection connection, String group, Remnant place, BiConsumer<Remnant, String> action)
            throws SQLException {
        List<Remnant> unsearched = new ArrayList<>();
        try (PreparedStatement query = connection.prepareStatement(CUSTOMERS)) {
            query.setFetchSize(CUSTOMERS_PER_FETCH);
            query.setString(1, group);
            query.setString(2, place.name());
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    String kind = row.getString(1);
                    if (kind == null) {
                        action.accept(place, row.getString(2));
                    } else {
                        unsearched.add(new Remnant(Remnant.Kind.valueOf(kind), place.name()));
                    }
                }
            }
        }
        return unsearched;
    }

    @Override
    public List<Remnant> remainingRows(String group) {
        return pool.inLongTransaction(connection -> {
            Statements.call(connection, REQUIRE_CURRENT, group);
            return Statements.list(connection, REMAINING, GroupRemnants::remnant, group);
        });
    }

    @Override
    public List<Remnant> tablesWithRows() {
        return searchTables(Remnant.Kind.ROWS, (_, table) -> "SELECT EXISTS (SELECT FROM " + table + ")");
    }

    @Override
    public List<Remnant> tablesMentioning(String customerId) {
        return searchTables(Remnant.Kind.MENTIONED, (connection, table) -> {
            String parameter = JsonNodeFactory.instance
                    .objectNode()
                    .put("table", table)
                    .put("word", customerId)
                    .put("ignoreCase", true)
                    .toString();
            return Statements.one(connection, Scripts.query("word-search.sql", parameter), row -> row.getString(1));
        });
    }

    /** Writes a query with one truth value about a table, whose name is as PostgreSQL has quoted it. */
    private interface Question {
        String about(Connection connection, String table) throws SQLException;
    }

    /** Returns the places that cannot be searched, and with this kind those for which the answer is true. */
    private List<Remnant> searchTables(Remnant.Kind kind, Question question) {
        return pool.inLongTransaction(connection -> {
            List<Remnant> found = new ArrayList<>();
            for (Remnant table : Statements.list(connection, APPLICATION_TABLES, GroupRemnants::remnant)) {
                if (table.kind() != Remnant.Kind.ROWS) {
                    found.add(table);
                } else if (Statements.one(
                        connection, question.about(connection, table.name()), row -> row.getBoolean(1))) {
                    found.add(new Remnant(kind, table.name()));
                }
            }
            return found;
        });
    }

    private static List<Remnant> search(Connection connection, String group, @Nullable String customer)
            throws SQLException {
        Statements.call(connection, REQUIRE_CURRENT, group);
        return Statements.list(connection, REMNANTS, GroupRemnants::remnant, group, customer);
    }

    private static Remnant remnant(ResultSet row) throws SQLException {
        return new Remnant(Remnant.Kind.valueOf(row.getString(1)), row.getString(2));
    }
}
