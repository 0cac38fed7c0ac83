package io.foreshard.executor.publish;

import io.foreshard.controlplane.migrations.CleanUpObstacles.Obstacle;
import io.foreshard.core.ItemId;
import io.foreshard.executor.run.ControlPlane;
import io.foreshard.executor.run.MigrationRunner;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Keeps etcd up to date with what blocks the clean-ups of this executor, so that the command line and other executors can name it. Each run writes what has
 * changed since the last one. Blocks; for one thread at a time.
 */
public final class ObstaclePublisher {

    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final ControlPlane plane;
    private final MigrationRunner runner;
    private final Map<ItemId, Obstacle> published = new HashMap<>();
    private long leaseId;

    public ObstaclePublisher(ControlPlane plane, MigrationRunner runner) {
        this.plane = plane;
        this.runner = runner;
    }

    public Task task() {
        return Task.every("obstacle-publisher", INTERVAL, this::runRound)
                .when(plane.lease()::isHeld)
                .failureMeans("blocked clean-ups cannot be noted in etcd");
    }

    private void runRound() {
        OptionalLong lease = plane.lease().id();
        if (lease.isEmpty()) {
            return;
        }
        if (lease.getAsLong() != leaseId) {
            // The keys ended with the former lease.
            published.clear();
            leaseId = lease.getAsLong();
        }
        publish(runner.obstacles());
    }

    private void publish(Map<ItemId, Obstacle> current) {
        for (ItemId item : List.copyOf(published.keySet())) {
            if (!current.containsKey(item)) {
                plane.obstacles().remove(item);
                published.remove(item);
            }
        }
        current.forEach((item, obstacle) -> {
            if (!obstacle.equals(published.get(item))) {
                plane.obstacles().put(item, obstacle, leaseId);
                published.put(item, obstacle);
            }
        });
    }
}
