package io.foreshard.controlplane.shardmap;

import io.etcd.jetcd.op.Cmp;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import java.util.List;
import java.util.Optional;

/**
 * Enters homes that the stores know and the map does not. Each method takes the entry that the caller has read, and returns whether it has replaced it. An entry
 * that is as recent, or has changed meanwhile, stays. Thread-safe; calls block.
 */
public record RestoredEntries(EtcdClient client) {

    public boolean enterItem(ItemId item, Home home, Optional<MapEntry> known) {
        return enter(client.keys().mapItem(item), home, known);
    }

    public boolean enterCustomer(String customerId, Home home, Optional<MapEntry> known) {
        return enter(client.keys().mapCustomer(customerId), home, known);
    }

    private boolean enter(String key, Home home, Optional<MapEntry> known) {
        if (known.filter(entry -> entry.home().epoch() >= home.epoch()).isPresent()) {
            return false;
        }
        Cmp unchanged = Ops.unchanged(key, known.map(MapEntry::modRevision).orElse(0L));
        return client.change("restore " + key, List.of(unchanged), Ops.put(key, MapCodec.encode(home)))
                .isSucceeded();
    }
}
