package io.foreshard.executor.publish;

import com.google.common.collect.Lists;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.controlplane.shardmap.ShardMapChange;
import io.foreshard.core.ItemId;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.topics.TopicFollower;
import io.foreshard.schemas.topics.TopicHandler;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the entries that the topic {@code shard-map} has and etcd has not. Their removals are lost if etcd has compacted its history while nothing was published,
 * and they would then stay in the topic and the jobs for ever. To be run once; blocks.
 */
final class LostRemovals implements TopicHandler<io.foreshard.schemas.ShardMapChange> {
    private static final int ENTRIES_PER_READ = 100;

    private final ShardMap map;
    private final Consumer<List<ShardMapChange>> removals;
    private final TopicFollower<io.foreshard.schemas.ShardMapChange> follower;
    private final List<ShardMapChange> unchecked = new ArrayList<>();
    private boolean isAtEnd;
    private boolean isComplete;

    LostRemovals(
            ShardMap map,
            TopicFollower.Subject<io.foreshard.schemas.ShardMapChange> topic,
            Consumer<List<ShardMapChange>> removals) {
        this.map = map;
        this.removals = removals;
        this.follower = new TopicFollower<>(topic, SchemaSource.NONE, this, InstantSource.system());
    }

    /** Returns whether it has got through the topic. The first failure ends it. */
    boolean run() {
        follower.runObserved(CurrentTask::reportProgress, follower::stop);
        return isComplete;
    }

    @Override
    public void accept(io.foreshard.schemas.ShardMapChange published) {
        String customerId = published.getCustomerId();
        String itemId = published.getItemId();
        if (published.getPartition() == null || customerId == null) {
            return;
        }
        if (published.getScope() == MapScope.ITEM && itemId != null) {
            unchecked.add(new ShardMapChange.OfItem(new ItemId(customerId, itemId), Optional.empty(), 0));
        } else if (published.getScope() == MapScope.CUSTOMER) {
            unchecked.add(new ShardMapChange.OfCustomer(customerId, Optional.empty(), 0));
        }
    }

    @Override
    public void caughtUp() {
        isAtEnd = true;
    }

    @Override
    public void polled() {
        Lists.partition(unchecked, ENTRIES_PER_READ).forEach(page -> removals.accept(map.removalsAmong(page)));
        unchecked.clear();
        if (isAtEnd) {
            isComplete = true;
            follower.stop();
        }
    }
}
