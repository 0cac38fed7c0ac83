package io.foreshard.core.relocation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Decides where keys meet that have to be written together. Every sidecar comes to the same answer, so two regions never pull them apart. Stateless. */
public final class GatherMoves {

    private GatherMoves() {}

    /**
     * Returns their customer's home, where the next new key will be created too. If a policy forbids that, it returns a partition that has one of them.
     *
     * @return empty if the policies keep them apart
     */
    public static Optional<PartitionId> target(
            Map<ItemId, Home> keys, Home ofCustomer, BiPredicate<ItemId, PartitionId> isAllowed) {
        return Stream.concat(
                        Stream.of(ofCustomer.partition()),
                        keys.values().stream().map(Home::partition).sorted())
                .filter(partition -> keys.keySet().stream().allMatch(key -> isAllowed.test(key, partition)))
                .findFirst();
    }
}
