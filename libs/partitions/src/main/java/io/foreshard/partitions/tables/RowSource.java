package io.foreshard.partitions.tables;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.ItemValue.RowsValue;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.Statements;
import java.util.Optional;

/**
 * The partition that a customer's rows come from. Thread-safe.
 *
 * @param frozen the rows and their evidence as JSON, if they have come along with the freeze
 */
record RowSource(PartitionOptions options, PostgresPool pool, Optional<String> frozen) implements RowsValue.Source {

    private static final String EXPORT =
            "SELECT foreshard_tables.export_rows(" + GroupRevision.CHECKED_GROUP + ", ?, ?, ?)";

    /**
     * Returns the rows and their evidence as JSON, or empty if there are more.
     *
     * @throws io.foreshard.core.store.StoreException BROKEN if the source cannot show that they may leave
     */
    Optional<String> rows(ItemId item, int maxRows, int maxBytes) {
        return frozen.or(() -> pool.writeDirectly(connection ->
                Statements.text(connection, EXPORT, item.itemId(), item.customerId(), maxRows, maxBytes)));
    }
}
