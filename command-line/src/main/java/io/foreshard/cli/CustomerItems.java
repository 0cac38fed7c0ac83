package io.foreshard.cli;

import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The items of one customer, as the stores of all partitions list them and the map places them. */
final class CustomerItems {

    private static final int PAGE = 1_000;

    private CustomerItems() {}

    /** The home of each item that its home partition holds; copies and shadows elsewhere are left out. */
    static Map<ItemId, Home> homes(Deployment deployment, EtcdClient etcd, String customerId) {
        ShardMap map = new ShardMap(etcd);
        Map<ItemId, Home> homes = new TreeMap<>((one, other) -> one.key().compareTo(other.key()));
        for (PartitionConfiguration partition :
                deployment.configuration().partitions().values()) {
            try (PartitionStore store = deployment.store(partition)) {
                Optional<String> after = Optional.empty();
                List<PartitionStore.Listed> page;
                do {
                    page = store.list(customerId, after, PAGE);
                    for (PartitionStore.Listed listed : page) {
                        Home home = map.locate(listed.item()).home();
                        if (home.partition().equals(store.id())) {
                            homes.put(listed.item(), home);
                        }
                        after = Optional.of(listed.item().itemId());
                    }
                } while (page.size() == PAGE);
            }
        }
        return homes;
    }
}
