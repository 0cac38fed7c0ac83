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

    /** Three arrays: types, strings and hashes. */
    <R> void values(List<R> rows, Function<R, Optional<ItemValue>> value) throws SQLException {
        texts(rows, row -> value.apply(row).map(given -> given.type().name()).orElse(null));
        bytes(rows, row -> PostgresRows.bytes(value.apply(row).orElse(null)));
        texts(rows, row -> PostgresRows.json(value.apply(row).orElse(null)));
    }

    <R> void numbers(List<R> rows, Function<R, @Nullable Long> value) throws SQLException {
        array("bigint", rows.stream().map(value).toArray(Long[]::new));
    }

    <R> void flags(List<R> rows, Predicate<R> value) throws SQLException {
        array("boolean", rows.stream().map(value::test).toArray(Boolean[]::new));
    }

    <R> void texts(List<R> rows, Function<R, @Nullable String> value) throws SQLException {
        array("text", rows.stream().map(value).toArray(String[]::new));
    }

    <R> void bytes(List<R> rows, Function<R, byte @Nullable []> value) throws SQLException {
        array("bytea", rows.stream().map(value).toArray(byte[][]::new));
    }

    void array(String type, @Nullable Object[] values) throws SQLException {
        statement.setArray(next++, statement.getConnection().createArrayOf(type, values));
    }
}
