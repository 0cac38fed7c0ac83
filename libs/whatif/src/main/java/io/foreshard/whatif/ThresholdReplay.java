package io.foreshard.whatif;

import io.foreshard.core.placement.PlacementSettings;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Replays a log under {@code planner.policy: threshold}. Scores depend on the homes, so the replay needs an analyzer of its own, and takes nearly as long as
 * the main one. It therefore runs beside that, if the heap has room for both. Not thread-safe.
 */
final class ThresholdReplay {

    /** This is a generous bound on what two analyzers and two planners keep of one item. */
    private static final long BYTES_PER_ITEM = 64 * 1024;

    private final FutureTask<List<StrategyCosts.Move>> task;

    /** @param own a comparison that nothing else uses */
    ThresholdReplay(StrategyCosts own, PlacementSettings settings, Caching caching) {
        PlacementSettings threshold = settings.withRules(PlacementSettings.Rules.THRESHOLD);
        task = new FutureTask<>(() -> own.replay(WhatIfResult.THRESHOLD, threshold, forecast -> forecast, caching));
    }

    void startIfThereIsRoom(AccessLog log) {
        Runtime runtime = Runtime.getRuntime();
        long maxItems = (runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory()) / BYTES_PER_ITEM;
        if (log.accesses().stream().map(Access::item).distinct().limit(maxItems).count() < maxItems) {
            Thread thread = new Thread(task, "threshold-replay");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Waits for the replay, or runs it now if it has not started. Its failure is thrown here. */
    List<StrategyCosts.Move> moves() {
        task.run();
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while waiting for the replay of the policy threshold");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException("the replay of the policy threshold has failed", e);
        }
    }
}
