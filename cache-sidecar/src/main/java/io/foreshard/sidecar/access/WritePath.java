package io.foreshard.sidecar.access;

import io.foreshard.core.access.Routing;
import io.foreshard.core.store.JointWrites;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.routing.Deadline;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeRouter;
import io.foreshard.sidecar.routing.WriteSequence;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Every write goes to the item's home. Before it is answered, this process stops serving older copies, so that the connection reads what it wrote. The
 * region's keeper drops the copy in Redis when the change log reports the write. Thread-safe; nothing blocks; results fail with {@link HomeException}.
 */
public final class WritePath {

    private final LocalCache local;
    private final RegionalCache regional;
    private final StaleCopyGuard guard;
    private final HomeRouter homes;
    private final InstantSource clock;

    /** One change of one key. */
    public record Change(Key key, Mutation mutation) {}

    public WritePath(ReadPath.Caches caches, HomeRouter homes, InstantSource clock) {
        this.local = caches.local();
        this.regional = caches.regional();
        this.guard = new StaleCopyGuard(caches, homes);
        this.homes = homes;
        this.clock = clock;
    }

    public HomeRouter homes() {
        return homes;
    }

    public InstantSource clock() {
        return clock;
    }

    /** Returns a sequence that collects writes until it is started. */
    public WriteSequence newSequence() {
        return new WriteSequence(homes);
    }

    /**
     * Writes the changes after the earlier ones of their customers in the sequence. Those of one customer take effect together, in parts of at most
     * {@link JointWrites#MAX_WRITES}.
     *
     * @param deadlines of the commands for which they are written
     */
    public List<CompletableFuture<WriteResult>> write(
            List<Change> changes, WriteSequence sequence, List<Deadline> deadlines) {
        if (changes.size() == 1) {
            return writeJointly(changes, sequence, deadlines);
        }
        Map<String, List<Change>> byCustomer = changes.stream()
                .collect(Collectors.groupingBy(WritePath::customerOf, LinkedHashMap::new, Collectors.toList()));
        Map<String, Iterator<CompletableFuture<WriteResult>>> results = new HashMap<>();
        byCustomer.forEach((customer, own) -> results.put(
                customer,
                own.stream()
                        .gather(Gatherers.windowFixed(JointWrites.MAX_WRITES))
                        .flatMap(part -> writeJointly(part, sequence, deadlines).stream())
                        .toList()
                        .iterator()));
        return changes.stream()
                .map(change ->
                        Objects.requireNonNull(results.get(customerOf(change))).next())
                .toList();
    }

    private static String customerOf(Change change) {
        return change.key().item().customerId();
    }

    /** Writes changes of one customer that have no order with others. */
    public CompletableFuture<List<WriteResult>> write(List<Change> changes, List<Deadline> deadlines) {
        WriteSequence sequence = newSequence();
        sequence.start(/* alone= */ true);
        List<CompletableFuture<WriteResult>> results = writeJointly(changes, sequence, deadlines);
        return CompletableFuture.allOf(results.toArray(new CompletableFuture<?>[0]))
                .handle((_, _) -> results.stream().map(CompletableFuture::join).toList());
    }

    private List<CompletableFuture<WriteResult>> writeJointly(
            List<Change> changes, WriteSequence sequence, List<Deadline> deadlines) {
        List<UnaryOperator<WriteResult>> cacheUpdates = new ArrayList<>(changes.size());
        List<Map.Entry<Key, Mutation>> mutations = new ArrayList<>(changes.size());
        for (Change change : changes) {
            if (guard.refusesWrite(change.key())) {
                return Collections.nCopies(
                        changes.size(), CompletableFuture.failedFuture(HomeException.withoutCache(change.key())));
            }
            cacheUpdates.add(cacheUpdate(change));
            mutations.add(Map.entry(change.key(), change.mutation()));
        }
        List<CompletableFuture<WriteResult>> sent = sequence.writeJointly(mutations, deadlines);
        List<CompletableFuture<WriteResult>> results = new ArrayList<>(changes.size());
        for (int i = 0; i < sent.size(); i++) {
            Key key = changes.get(i).key();
            results.add(guard.written(
                    key,
                    sent.get(i)
                            .exceptionallyCompose(failure -> {
                                discardIfInDoubt(key, failure);
                                return CompletableFuture.failedFuture(failure);
                            })
                            .thenApply(cacheUpdates.get(i))));
        }
        return results;
    }

    /** Returns what brings the local cache up to date after a change that is about to be sent. */
    private UnaryOperator<WriteResult> cacheUpdate(Change change) {
        long token = local.token(change.key());
        ItemCopy held = local.get(change.key());
        long askedAtMillis = clock.millis();
        long askedAtNanos = System.nanoTime();
        return written -> {
            long now = clock.millis();
            local.wrote(written.key(), written.itemVersion(), token, now);
            // Unread keys stay out of the cache, and distant ones have standing copies.
            if (held != null && held.home().equals(written.home()) && !homes.isFar(written.home())) {
                long asOfMillis = homes.clockOf(written.home()).notAhead(askedAtMillis, askedAtNanos);
                written.valueAfter(change.mutation())
                        .ifPresent(value -> local.fill(held.after(written, value, asOfMillis), token, now));
            }
            return written;
        };
    }

    private void discardIfInDoubt(Key key, Throwable failure) {
        if (failure instanceof HomeException given && given.reason() == Routing.Reason.UNKNOWN) {
            discard(key);
        }
    }

    /**
     * Drops the copies of a key whose write has an unknown outcome. If the home is cut off, no change log will report whether the write was done, and the
     * copy from before it could answer for a long time.
     */
    public void discard(Key key) {
        regional.discard(key);
        local.discard(key);
    }
}
