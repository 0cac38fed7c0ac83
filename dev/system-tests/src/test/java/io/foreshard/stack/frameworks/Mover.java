package io.foreshard.stack.frameworks;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.servers.Await;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.soak.MoveRequester;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Moves every item that holds a value back and forth between the partitions, until it is closed. */
final class Mover implements AutoCloseable {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int PAUSE_MILLIS = 500;

    private final ForeshardConfiguration configuration;
    private final DirectStores stores;
    private final EtcdClient etcd;
    private final ShardMap map;
    private final MoveRequester requester;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> moving;

    Mover(ForeshardConfiguration configuration) {
        Region region = configuration.controlPlaneRegions().get(0);
        this.configuration = configuration;
        this.stores = DirectStores.open(configuration);
        this.etcd = EtcdClient.connect(ConfiguredEtcd.options(configuration.etcd(), region));
        this.map = new ShardMap(etcd);
        this.requester = new MoveRequester(configuration, map);
        this.moving = thread.scheduleWithFixedDelay(this::requestAll, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns when each item that is there now has changed its home, and requires that there is one. */
    void awaitMoves() throws InterruptedException {
        Map<ItemId, Long> epochs = new HashMap<>();
        items().forEach(item -> epochs.put(item, map.locate(item).home().epoch()));
        assertFalse(epochs.isEmpty(), "nothing was stored");
        Await.atMost(SOON).everyMillis(100).until(() -> "the moves of " + epochs.keySet(), () -> {
            assertFalse(moving.isDone(), "no more moves are requested");
            Set<ItemId> present = items();
            epochs.entrySet()
                    .removeIf(before -> !present.contains(before.getKey())
                            || map.locate(before.getKey()).home().epoch() > before.getValue());
            return epochs.isEmpty();
        });
    }

    private Set<ItemId> items() {
        return configuration.partitions().keySet().stream()
                .flatMap(id -> Objects.requireNonNull(stores.byPartition().get(id))
                        .listAll(PartitionStore.ItemPage.START, PartitionStore.MAX_PAGE)
                        .items()
                        .stream())
                .filter(listed -> listed.role() != Role.RELEASED)
                .map(PartitionStore.Listed::item)
                .collect(Collectors.toSet());
    }

    private void requestAll() {
        try {
            items().forEach(requester::request);
        } catch (ControlPlaneException | StoreException slow) {
            // The next round asks again.
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        requester.close();
        etcd.close();
        stores.close();
    }
}
