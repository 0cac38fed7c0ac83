package io.foreshard.flink.analyzer;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.flink.topics.RecordCheck;
import io.foreshard.schemas.ShardMapChange;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A change of the shard map has to name a home or a rule that can be used. */
final class MapCheck implements RecordCheck<ShardMapChange> {

    @Override
    public Optional<String> violation(ShardMapChange change) {
        return switch (change.getScope()) {
            case ITEM -> violationOfEntry(change, change.getItemId());
            case CUSTOMER -> violationOfEntry(change, "any");
            case RULE -> {
                var unused = rule(change);
                yield Optional.empty();
            }
            case UNKNOWN -> Optional.empty();
        };
    }

    private static Optional<String> violationOfEntry(ShardMapChange change, @Nullable String itemId) {
        var unused = home(change);
        return change.getCustomerId() == null || itemId == null
                ? Optional.of("an entry without a customer or an item")
                : ItemId.violation(change.getCustomerId(), itemId);
    }

    /** Empty if there is no entry, or it is removed. */
    static Optional<Home> home(@Nullable ShardMapChange change) {
        return change == null || change.getPartition() == null
                ? Optional.empty()
                : Optional.of(new Home(new PartitionId(change.getPartition()), change.getEpoch()));
    }

    /** @throws IllegalArgumentException if it is none */
    static DefaultRule rule(ShardMapChange change) {
        Map<String, PartitionId> groups = new TreeMap<>();
        change.getTableGroups().forEach((name, home) -> groups.put(name, new PartitionId(home)));
        return new DefaultRule(
                        change.getPartitions().stream().map(PartitionId::new).toList(), change.getEpoch())
                .withTableGroups(groups);
    }
}
