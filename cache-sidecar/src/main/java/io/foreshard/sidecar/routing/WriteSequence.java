package io.foreshard.sidecar.routing;

import io.foreshard.core.Home;
import io.foreshard.core.store.Mutation;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes that a connection starts together. Those of one customer take effect in the order given: consecutive ones for one partition travel in one batch, in
 * which the store keeps their order, and one batch is under way at a time. Once one of them has failed, the later ones are not done. Different customers do not
 * wait for each other. Thread-safe; nothing blocks.
 */
public final class WriteSequence {

    /** One customer's batch is limited to this {@link HomeRequest.Write#size}, which is about 250 small writes. */
    static final long MAX_BATCH_BYTES = 256 << 10;

    /** A rest up to this size goes with the batch before it, because it is not worth a round trip of its own. */
    private static final long MAX_REST_BYTES = MAX_BATCH_BYTES / 2;

    private final HomeRouter homes;
    private final Map<String, Lane> lanes = new LinkedHashMap<>();
    private boolean isStarted;
    private boolean isAlone;

    /** The writes of one customer. */
    private static final class Lane {
        final Deque<WriteStep> waiting = new ArrayDeque<>(1);
        boolean isBusy;

        @Nullable
        Failure failure;
    }

    private record Failure(Key key, HomeException cause) {}

    /** Creates a sequence that collects its writes until {@link #start}. */
    public WriteSequence(HomeRouter homes) {
        this.homes = homes;
    }

    /**
     * Adds writes of one customer that take effect together or not at all.
     *
     * @param deadlines of the commands for which they are written
     */
    public List<CompletableFuture<WriteResult>> writeJointly(
            List<Map.Entry<Key, Mutation>> writes, List<Deadline> deadlines) {
        List<WriteStep> steps = new ArrayList<>(writes.size());
        List<CompletableFuture<WriteResult>> results = new ArrayList<>(writes.size());
        for (Map.Entry<Key, Mutation> write : writes) {
            int joins = steps.isEmpty() ? writes.size() - 1 : 0;
            steps.add(WriteStep.of(write.getValue(), Delivery.of(write.getKey(), deadlines), joins));
            results.add(steps.getLast().written());
        }
        Lane lane;
        Failure failure;
        synchronized (this) {
            lane = lanes.computeIfAbsent(steps.getFirst().key().item().customerId(), customer -> new Lane());
            failure = lane.failure;
            if (failure == null) {
                lane.waiting.addAll(steps);
                if (!isStarted || lane.isBusy) {
                    return results;
                }
                lane.isBusy = true;
            }
        }
        if (failure == null) {
            sendNext(lane);
        } else {
            steps.forEach(step -> step.failBehind(failure.key(), failure.cause()));
        }
        return results;
    }

    /**
     * Sends what it has collected, and from then on each write as it comes.
     *
     * @param alone whether the client waits for no other writes
     */
    public void start(boolean alone) {
        List<Lane> collected;
        synchronized (this) {
            isStarted = true;
            isAlone = alone && lanes.size() <= 1;
            collected = List.copyOf(lanes.values());
            collected.forEach(lane -> lane.isBusy = true);
        }
        collected.forEach(this::sendNext);
    }

    private void sendNext(Lane lane) {
        List<WriteStep> candidates = candidates(lane);
        if (candidates.isEmpty()) {
            return;
        }
        Key first = candidates.get(0).key();
        if (candidates.stream().allMatch(step -> step.key().equals(first))) {
            homes.write(take(lane, candidates, Map.of()));
        } else {
            sendToOnePartition(lane, candidates, new HashMap<>());
        }
    }

    /** Returns as many of the waiting writes as fit into a batch. If there are none, the lane becomes idle. */
    private synchronized List<WriteStep> candidates(Lane lane) {
        List<WriteStep> steps = new ArrayList<>();
        long size = 0;
        int fitting = 0;
        int joined = 0;
        for (WriteStep step : lane.waiting) {
            size += step.size();
            if (size > MAX_BATCH_BYTES + MAX_REST_BYTES && fitting > 0) {
                steps.subList(fitting, steps.size()).clear();
                break;
            }
            steps.add(step);
            joined = Math.max(joined - 1, step.joins());
            if (joined == 0 && (size <= MAX_BATCH_BYTES || fitting == 0)) {
                fitting = steps.size();
            }
        }
        lane.isBusy = !steps.isEmpty();
        return steps;
    }

    private void sendToOnePartition(Lane lane, List<WriteStep> candidates, Map<Key, CompletableFuture<Home>> located) {
        List<WriteStep> chosen = choose(candidates, located);
        CompletableFuture<?>[] open =
                located.values().stream().filter(home -> !home.isDone()).toArray(CompletableFuture<?>[]::new);
        if (open.length > 0) {
            Callbacks.whenDone(
                    CompletableFuture.allOf(open), (all, failure) -> sendToOnePartition(lane, candidates, located));
            return;
        }
        Map<Key, Home> found = new HashMap<>();
        located.forEach((key, home) -> {
            if (!home.isCompletedExceptionally()) {
                found.put(key, home.join());
            }
        });
        homes.write(take(lane, chosen, found));
    }

    /**
     * Returns the writes that go to the partition of the first one, up to the first that does not. The keys of one command have no order, so all of those are
     * taken. A home that is not known yet counts as the same. Joint writes stay together, wherever they live.
     */
    private List<WriteStep> choose(List<WriteStep> candidates, Map<Key, CompletableFuture<Home>> located) {
        CompletableFuture<Home> first = locate(candidates.get(0), located);
        List<WriteStep> chosen = new ArrayList<>();
        WriteStep skipped = null;
        for (int at = 0; at < candidates.size(); at += 1 + candidates.get(at).joins()) {
            WriteStep step = candidates.get(at);
            List<WriteStep> joint = candidates.subList(at, at + 1 + step.joins());
            if (skipped != null && !skipped.delivery().isOfSameCommand(step.delivery())) {
                break;
            }
            List<CompletableFuture<Home>> ofJoint =
                    joint.stream().map(one -> locate(one, located)).toList();
            if (chosen.isEmpty() || ofJoint.stream().noneMatch(home -> differ(first, home))) {
                chosen.addAll(joint);
            } else {
                skipped = step;
            }
        }
        return chosen;
    }

    private CompletableFuture<Home> locate(WriteStep step, Map<Key, CompletableFuture<Home>> located) {
        return located.computeIfAbsent(step.key(), key -> homes.locate(key.item()));
    }

    private static boolean differ(CompletableFuture<Home> one, CompletableFuture<Home> other) {
        return one.isDone()
                && other.isDone()
                && (one.isCompletedExceptionally()
                        || other.isCompletedExceptionally()
                        || !one.join().partition().equals(other.join().partition()));
    }

    /** Makes a batch of these waiting writes. */
    private synchronized HomeRequest.Write take(Lane lane, List<WriteStep> steps, Map<Key, Home> located) {
        for (WriteStep step : steps) {
            lane.waiting.removeFirstOccurrence(step);
        }
        boolean interactive = isAlone && steps.size() == 1 + steps.getFirst().joins() && lane.waiting.isEmpty();
        HomeRequest.Write batch = new HomeRequest.Write(steps, located, interactive);
        Callbacks.whenDone(batch.result(), (done, failure) -> {
            if (failure instanceof HomeException cause) {
                fail(lane, new Failure(batch.key(), cause));
            } else {
                putBack(lane, steps);
                sendNext(lane);
            }
        });
        return batch;
    }

    /** A batch ends early where one of its keys turns out to need another way. */
    private synchronized void putBack(Lane lane, List<WriteStep> steps) {
        for (int i = steps.size() - 1; i >= 0 && !steps.get(i).written().isDone(); i--) {
            lane.waiting.addFirst(steps.get(i));
        }
    }

    private void fail(Lane lane, Failure failure) {
        List<WriteStep> behind;
        synchronized (this) {
            lane.failure = failure;
            behind = List.copyOf(lane.waiting);
            lane.waiting.clear();
        }
        behind.forEach(step -> step.failBehind(failure.key(), failure.cause()));
    }
}
