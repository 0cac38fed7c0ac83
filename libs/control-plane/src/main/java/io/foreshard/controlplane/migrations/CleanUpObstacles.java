package io.foreshard.controlplane.migrations;

import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.GetOption;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Explains to other processes why a migration cannot finish its clean-up. The explanations lie beside the migration records and decide nothing in the
 * protocol. Each is stored under the lease of the executor that holds the migration, so it disappears with that executor; its successor finds the obstacle
 * again. Thread-safe.
 */
public final class CleanUpObstacles {

    private final EtcdClient client;

    /** @param reason what cannot be done, with the store's message */
    public record Obstacle(String migrationId, String reason) {}

    public CleanUpObstacles(EtcdClient client) {
        this.client = client;
    }

    /** Stores the obstacle of an item's migration. Blocks. */
    public void put(ItemId item, Obstacle obstacle, long leaseId) {
        var value = Json.object().put("migration", obstacle.migrationId()).put("reason", obstacle.reason());
        client.change(
                "store the obstacle of migration " + obstacle.migrationId(),
                List.of(),
                Ops.putUnderLease(client.keys().obstacle(item), Json.bytes(value), leaseId));
    }

    /** Removes the obstacle of an item, if it has one. Blocks. */
    public void remove(ItemId item) {
        client.change(
                "remove the obstacle of " + item,
                List.of(),
                Ops.delete(client.keys().obstacle(item)));
    }

    /** Why this migration cannot finish, or empty if nothing is known to be in its way. Blocks. */
    public Optional<String> get(MigrationRecord record) {
        return client.await(read(record));
    }

    /** As {@link #get}, without blocking. */
    public CompletableFuture<Optional<String>> read(MigrationRecord record) {
        return client.get(client.keys().obstacle(record.item()), GetOption.DEFAULT)
                .thenApply(answer -> Ops.first(answer)
                        .map(CleanUpObstacles::decode)
                        .filter(obstacle -> obstacle.migrationId().equals(record.migrationId()))
                        .map(Obstacle::reason));
    }

    /** All reasons, by the id of their migration. Blocks. */
    public Map<String, String> byMigration() {
        Map<String, String> reasons = new HashMap<>();
        for (KeyValue stored : client.list(client.keys().obstacles())) {
            Obstacle obstacle = decode(stored);
            reasons.put(obstacle.migrationId(), obstacle.reason());
        }
        return reasons;
    }

    private static Obstacle decode(KeyValue stored) {
        return Json.read(stored, node -> new Obstacle(Json.text(node, "migration"), Json.text(node, "reason")));
    }
}
