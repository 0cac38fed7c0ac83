package io.foreshard.partitions.postgres;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.ItemValue;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sets the parameters of a statement, one after the other; most are arrays with a value for each row. For one thread. */
final class Parameters {

    private final PreparedStatement statement;
    private int next = 1;

    Parameters(PreparedStatement statement) {
        this.statement = statement;
    }

    /** Parameters that are the same for all rows. */
    void add(@Nullable Object... values) throws SQLException {
        for (Object value : values) {
            statement.setObject(next++, value);
        }
    }

    /** Two arrays: customers and items. */
    <R> void items(List<R> rows, Function<R, ItemId> item) throws SQLException {
        bytes(rows, row -> ItemKeys.bytes(item.apply(row).customerId()));
        bytes(rows, row -> ItemKeys.bytes(item.apply(row).itemId()));
    }

    /** Three arrays: types, strings and elements. */
    <R> void values(List<R> rows, Function<R, Optional<ItemValue>> value) throws SQLException {
        texts(rows, row -> value.apply(row).map(given -> given.type().name()).orElse(null));
        bytes(rows, row -> PostgresRows.bytes(value.apply(row).orElse(null)));
        texts(rows, row -> PostgresRows.json(value.apply(row).orElse(null)));
    }

    <R> void numbers(List<R> rows, Function<R, @Nullable Long> value) throws SQLException {
        array(new Long[rows.size()], rows, value);
    }

    <R> void flags(List<R> rows, Predicate<R> value) throws SQLException {
        boolean[] flags = new boolean[rows.size()];
        for (int i = 0; i < flags.length; i++) {
            flags[i] = value.test(rows.get(i));
        }
        statement.setObject(next++, flags);
    }

    <R> void texts(List<R> rows, Function<R, @Nullable String> value) throws SQLException {
        array(new String[rows.size()], rows, value);
    }

    <R> void bytes(List<R> rows, Function<R, byte @Nullable []> value) throws SQLException {
        array(new byte[rows.size()][], rows, value);
    }

    /** The driver encodes a Java array directly. {@code createArrayOf} would look its type up by name several times, which is slow beside a single write. */
    private <R> void array(@Nullable Object[] values, List<R> rows, Function<R, ? extends @Nullable Object> value)
            throws SQLException {
        for (int i = 0; i < values.length; i++) {
            values[i] = value.apply(rows.get(i));
        }
        statement.setObject(next++, values);
    }
}
