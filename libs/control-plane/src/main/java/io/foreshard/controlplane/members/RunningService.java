package io.foreshard.controlplane.members;

import io.etcd.jetcd.KeyValue;
import io.foreshard.configuration.StartOptions;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import java.util.List;
import java.util.Optional;

/**
 * An executor or a sidecar that holds a lease. Immutable.
 *
 * @param options what it was started with; empty if they cannot be read
 */
public record RunningService(String name, Optional<StartOptions> options) {

    /** The field of a member's key that holds its options. */
    static final String OPTIONS = "options";

    public static List<RunningService> executors(EtcdClient client) {
        return client.list(client.keys().members()).stream()
                .map(RunningService::decode)
                .toList();
    }

    public static List<RunningService> sidecars(EtcdClient client) {
        return client.list(client.keys().sidecars()).stream()
                .map(RunningService::decode)
                .toList();
    }

    private static RunningService decode(KeyValue stored) {
        return Json.read(
                stored,
                node -> new RunningService(
                        Json.text(node, "id"), Json.optionalText(node, OPTIONS).flatMap(StartOptions::decode)));
    }
}
