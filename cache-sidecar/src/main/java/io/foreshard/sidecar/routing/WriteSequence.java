package io.foreshard.sidecar.routing;

import io.foreshard.core.access.Routing;
import io.foreshard.core.store.Mutation;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one connection. Those of one item take effect in the order given: one batch of them is under way at a time, until it is
 * done or given up. Those of different items do not wait for each other. Thread-safe; nothing blocks.
 */
public final class WriteSequence {

    /** One item's batch is limited to this {@link HomeRequest.Write#size}, which is about 250 small writes. */
    static final long MAX_BATCH_BYTES = 256 << 10;

    private static final CompletableFuture<?> NONE = CompletableFuture.completedFuture(null);

    private final HomeRouter homes;

    /** The items with a batch under way, and what waits for its end. */
    private final Map<Key, Deque<HomeRequest.Step>> waiting = new HashMap<>();

    private CompletableFuture<?> latest = NONE;

    public WriteSequence(HomeRouter homes) {
        this.homes = homes;
    }

    public CompletableFuture<WriteResult> write(Key key, Mutation mutation) {
        HomeRequest.Step step = HomeRequest.Step.of(mutation);
        boolean alone;
        synchronized (this) {
            CompletableFuture<?> previous = latest;
            latest = step.written();
            Deque<HomeRequest.Step> behind = waiting.get(key);
            if (behind != null) {
                behind.add(step);
                return step.written();
            }
            // The client may have the answer to its latest write before that has left this map.
            alone = waiting.isEmpty() || (waiting.size() == 1 && previous.isDone());
            waiting.put(key, new ArrayDeque<>(0));
        }
        send(new HomeRequest.Write(key, List.of(step), alone));
        return step.written();
    }

    private void send(HomeRequest.Write batch) {
        Callbacks.whenDone(batch.result(), (done, failure) -> next(batch.key(), failure));
        homes.write(batch);
    }

    private void next(Key key, @Nullable Throwable failure) {
        if (failure instanceof HomeException given && given.reason() == Routing.Reason.UNKNOWN) {
            abandon(key);
            return;
        }
        List<HomeRequest.Step> steps = take(key);
        if (steps.isEmpty()) {
            return;
        }
        HomeRequest.Write batch = new HomeRequest.Write(key, steps, /* interactive= */ false);
        if (failure instanceof HomeException given && given.foundHomeChanging()) {
            // They have waited for the same move. If each batch waited in full, the client would time out.
            batch.startClockAt(steps.get(steps.size() - 1).createdNanos());
        }
        send(batch);
    }

    /** Fails the writes that wait for this item, because the one before them may still take effect and must not be overtaken. */
    private void abandon(Key key) {
        Deque<HomeRequest.Step> behind;
        synchronized (this) {
            behind = waiting.remove(key);
        }
        if (behind != null) {
            HomeException notDone = HomeException.behindUnknown(key);
            behind.forEach(step -> step.written().completeExceptionally(notDone));
        }
    }

    private synchronized List<HomeRequest.Step> take(Key key) {
        Deque<HomeRequest.Step> behind = waiting.get(key);
        if (behind == null || behind.isEmpty()) {
            waiting.remove(key);
            latest = waiting.isEmpty() ? NONE : latest; // a result may hold a large value
            return List.of();
        }
        HomeRequest.Step last = behind.remove();
        List<HomeRequest.Step> steps = new ArrayList<>(List.of(last));
        long size = last.size();
        while (!behind.isEmpty()
                && size + behind.element().size() <= MAX_BATCH_BYTES
                && BatchRetryRule.isSafe(last.mutation(), behind.element().mutation())) {
            last = behind.remove();
            size += last.size();
            steps.add(last);
        }
        return steps;
    }
}
