package io.foreshard.partitions.tables;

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

/** Calls the functions of {@code remnants.sql} in one partition. Thread-safe. */
record GroupRemnants(PostgresPool pool) implements RemnantSearch {

    private static final int CUSTOMERS_PER_FETCH = 10_000;

    /** This is a statement of its own, because an earlier installation lacks the functions that the others name. */
    private static final String REQUIRE_CURRENT = "SELECT " + GroupRevision.CHECKED_GROUP;

    private static final String HAS_FENCE = "SELECT to_regclass('foreshard_tables.member') IS NOT NULL";
    private static final String GROUPS = "SELECT DISTINCT table_group FROM foreshard_tables.member ORDER BY 1";
    private static final String REMNANTS = "SELECT kind, name FROM foreshard_tables.remnants(?, ?) ORDER BY 2, 1";
    private static final String REMAINING = "SELECT kind, name FROM foreshard_tables.remaining_rows(?) ORDER BY 2, 1";
    private static final String CUSTOMERS = "SELECT kind, customer FROM foreshard_tables.remnant_customers(?, ?)";

    @Override
    public List<String> groups() {
        return pool.read(connection -> Statements.one(connection, HAS_FENCE, row -> row.getBoolean(1))
                ? Statements.list(connection, GROUPS, row -> row.getString(1))
                : List.of());
    }

    @Override
    public void requireCurrent(String group) {
        var unused = pool.read(connection -> Statements.call(connection, REQUIRE_CURRENT, group));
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

    private static List<Remnant> search(Connection connection, String group, @Nullable String customer)
            throws SQLException {
        Statements.call(connection, REQUIRE_CURRENT, group);
        return Statements.list(connection, REMNANTS, GroupRemnants::remnant, group, customer);
    }

    private static Remnant remnant(ResultSet row) throws SQLException {
        return new Remnant(Remnant.Kind.valueOf(row.getString(1)), row.getString(2));
    }
}
