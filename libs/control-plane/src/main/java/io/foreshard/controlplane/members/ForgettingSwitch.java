package io.foreshard.controlplane.members;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.WatchedKeys;
import java.util.List;

/**
 * Says whether the stores of a deployment forget keys that have ended. That is safe only without processes below {@link ProtocolLevel#FORGETTING}, and it is
 * never switched off again. Thread-safe; calls block.
 */
public record ForgettingSwitch(EtcdClient client) {

    public boolean isOn() {
        return client.find(client.keys().forgetting()).isPresent();
    }

    public void turnOn() {
        var unused = client.change(
                "start forgetting", List.of(), Ops.put(client.keys().forgetting(), Json.bytes(Json.object())));
    }

    /** Follows the switch, which is on if the snapshot has a value. The caller closes the result. */
    public WatchedKeys<Boolean> watch() {
        return new WatchedKeys<>(client, client.keys().forgetting(), stored -> true, snapshot -> {});
    }
}
