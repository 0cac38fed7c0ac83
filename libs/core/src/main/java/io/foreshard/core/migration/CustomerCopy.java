package io.foreshard.core.migration;

import io.foreshard.core.ItemId;
import io.foreshard.core.customers.KeyPage;
import io.foreshard.core.customers.KeyPosition;
import java.util.List;
import java.util.Optional;

/**
 * What an executor knows of the keys of a customer that it moves. Immutable.
 *
 * @param position that the target has last answered
 * @param page that was read, until the target has answered it
 * @param listed the keys that etcd has last named
 */
public record CustomerCopy(KeyPosition position, Optional<KeyPage> page, List<ItemId> listed) {
    static final CustomerCopy NONE = new CustomerCopy(KeyPosition.START, Optional.empty(), List.of());
}
