package io.foreshard.sidecar.policy;

import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.routing.HomeAssigner;
import java.util.Optional;

/**
 * Says whether a new key would be created in this region without the help of etcd or of another region. An application that draws its own ids uses that to
 * keep its sessions near their users. The answer is advice: a wrong one costs round trips, and nothing else. Thread-safe; it asks no server.
 */
public record LocalStarts(ShardMapReader map, NearestHome nearest, HomeAssigner newCustomers) {

    /** A customer that this process has not loaded is taken to be new. */
    public boolean startsHere(Key key) {
        ItemId item = key.item();
        return map.guess(item)
                .map(Located::home)
                .filter(home -> nearest.servesHere(item, home.partition()) && !isAssignedElsewhere(key, home))
                .isPresent();
    }

    /** A region with several partitions spreads its new customers, which takes etcd. */
    private boolean isAssignedElsewhere(Key key, Home home) {
        return key.isLocal()
                && newCustomers.mayBelongElsewhere(home)
                && !nearest.of(key.item()).equals(Optional.of(home.partition()));
    }
}
