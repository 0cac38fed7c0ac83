package io.foreshard.partitions.postgres;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.partitions.CutoverWorker;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.partitions.RowErasure;
import io.foreshard.partitions.TableCustomers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The items of a partition that are rows in tables of the user's own. Thread-safe. */
public interface RowItems extends AutoCloseable {

    /** Obeys an executor, or refuses. Does not block. */
    CompletableFuture<CommandOutcome> execute(DefaultRule rule, ItemId item, StoreCommand command);

    /** Requests a worker for the cutover of an item. Empty if the partition has too few connections to set one aside. Does not block. */
    Optional<CutoverWorker> reserveWorker(ItemId item);

    /** What is held of an item. Does not block. */
    CompletableFuture<Held> inspect(DefaultRule rule, ItemId item);

    /** As {@link #inspect}, without measuring the rows. Does not block. */
    CompletableFuture<Holding> holding(DefaultRule rule, ItemId item);

    /**
     * Those of all customers.
     *
     * @param cursor {@code ":"} for the first page, then what the page before gave
     */
    ItemPage listAll(DefaultRule rule, String cursor, int limit);

    TableCustomers customers();

    RowErasure erasure();

    OwnerRecords records(String group);

    @Override
    void close();
}
