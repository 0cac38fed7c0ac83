package io.foreshard.operations.sizes;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue.RowsValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.Role;
import io.foreshard.operations.Words;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The keys of one customer that have a value in one partition. Immutable.
 *
 * @param bytes the sum of the sizes of their values
 */
public record CustomerSize(String customer, long keys, long bytes) {

    /** The roles of the keys that live in a store. Shadows and old copies have others. */
    public static final Set<Role> LIVING = Set.of(Role.INHERIT, Role.OWNER, Role.FROZEN);

    /** Redis serves nothing else while it lists a page. */
    static final int PAGE = 1_000;

    /** Counts the keys that have one of these roles, and stops at the end of the page on which it has counted {@code enough}. Blocks. */
    public static CustomerSize measure(PartitionStore store, String customer, Set<Role> roles, long enough) {
        CustomerSize size = new CustomerSize(customer, 0, 0);
        Optional<String> after = Optional.empty();
        while (true) {
            List<Listed> page = store.list(customer, after, PAGE);
            for (Listed listed : page) {
                size = roles.contains(listed.role()) ? size.plus(of(listed)) : size;
            }
            if (page.size() < PAGE || size.keys >= enough) {
                return size;
            }
            after = Optional.of(page.getLast().item().itemId());
        }
    }

    /** Returns the rough size of a customer's rows in a table group, of which the store measures the first 100,000. Blocks. */
    static long rowBytes(PartitionStore store, ItemId group) {
        return store.inspect(group)
                .snapshot()
                .flatMap(ItemSnapshot::value)
                .map(value -> value instanceof RowsValue rows ? rows.size() : 0L)
                .orElse(0L);
    }

    private static CustomerSize of(Listed key) {
        return new CustomerSize(key.item().customerId(), 1, key.bytes());
    }

    private CustomerSize plus(CustomerSize other) {
        return new CustomerSize(customer, keys + other.keys, bytes + other.bytes);
    }

    /** For example {@code 3 keys (1.2 KiB)}. */
    public String describe() {
        return Words.count(keys, "key") + " (" + Words.bytes(bytes) + ")";
    }
}
