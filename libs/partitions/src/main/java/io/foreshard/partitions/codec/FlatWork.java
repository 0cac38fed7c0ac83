package io.foreshard.partitions.codec;

import io.foreshard.core.customers.CustomerStore;
import io.foreshard.core.customers.KeyCopy;
import io.foreshard.core.store.ItemSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The work of a swap as the scripts of both kinds of store take it. Immutable.
 *
 * @param keys have no copies unless they are to be installed
 */
public record FlatWork(String name, long attempt, List<KeyCopy> keys) {
    public static FlatWork of(CustomerStore.Work work) {
        return switch (work) {
            case CustomerStore.Work.None _ -> new FlatWork("NONE", 0, List.of());
            case CustomerStore.Work.Read _ -> new FlatWork("READ", 0, List.of());
            case CustomerStore.Work.Install install -> new FlatWork("INSTALL", install.attempt(), install.keys());
            case CustomerStore.Work.Delete delete ->
                named(delete.withRedirects() ? "CLEAR" : "DELETE", delete.attempt(), delete.itemIds());
            case CustomerStore.Work.Gather gather -> named("GATHER", gather.attempt(), gather.itemIds());
        };
    }

    public static Optional<Long> expiryOf(KeyCopy key) {
        return key.snapshot()
                .map(ItemSnapshot::expiresAtMillis)
                .filter(OptionalLong::isPresent)
                .map(OptionalLong::getAsLong);
    }

    private static FlatWork named(String name, long attempt, List<String> itemIds) {
        return new FlatWork(
                name,
                attempt,
                itemIds.stream()
                        .map(itemId -> new KeyCopy(itemId, Optional.empty(), false))
                        .toList());
    }
}
