package io.foreshard.sidecar.access;

import io.foreshard.core.access.ItemVersion;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.routing.Deadline;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeRouter;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Reads keys of one customer strictly, as they were at one moment. One call of a store does that. If the keys took several, they are read again until two reads
 * find the same versions. Thread-safe; nothing blocks; results fail with {@link HomeException}.
 */
public final class SnapshotReads {

    /** Keys in different partitions that have changed during so many reads are gathered. */
    private static final int READS_BEFORE_GATHERING = 3;

    private final ReadPath reads;
    private final HomeRouter homes;
    private final InstantSource clock;

    /** What some commands have made of the last read, which has brought all that they need. */
    public record Run<T>(List<ReadResult> reads, Drafts drafts, T result) {}

    /**
     * On whose behalf keys are read.
     *
     * @param hasRoom is asked whether the drafts may take so many bytes
     * @param executor runs the commands
     */
    record Reader(boolean isDemand, BooleanSupplier isLate, LongPredicate hasRoom, Executor executor) {}

    /** A value expires without a new version. */
    private record State(ItemVersion version, boolean isPresent) {}

    public SnapshotReads(ReadPath reads, WritePath writes) {
        this.reads = reads;
        this.homes = writes.homes();
        this.clock = writes.clock();
    }

    /** Runs commands that change nothing, on as little of each collection as they need. */
    public <T> CompletableFuture<Run<T>> query(
            List<Key> keys, Function<Drafts, T> commands, boolean isDemand, Deadline deadline) {
        ReadSet wanted = new ReadSet(keys);
        var _ = commands.apply(Drafts.unread(wanted));
        return run(wanted, commands, new Reader(isDemand, deadline::isOver, _ -> true, Runnable::run));
    }

    /** Reads and runs the commands until they miss nothing. */
    <T> CompletableFuture<Run<T>> run(ReadSet wanted, Function<Drafts, T> commands, Reader reader) {
        return read(() -> reads.select(wanted.keys(), wanted::probesOf, reader.isDemand()), reader.isLate())
                .thenCompose(found -> {
                    List<ItemCopy> copies = found.stream().map(ReadResult::copy).toList();
                    if (!reader.hasRoom()
                            .test(copies.stream()
                                    .mapToLong(ItemCopy::valueWeight)
                                    .sum())) {
                        throw HomeException.noRoom();
                    }
                    Drafts drafts =
                            new Drafts(wanted, copies, wanted.afterRead(copies, clock.millis()), reader.hasRoom());
                    return CompletableFuture.supplyAsync(
                            () -> new Run<>(found, drafts, commands.apply(drafts)), reader.executor());
                })
                .thenCompose(run -> run.drafts().hasMissed()
                        ? run(wanted, commands, reader)
                        : CompletableFuture.completedFuture(run));
    }

    /** @param read begins the strict reads of the keys */
    public CompletableFuture<List<ReadResult>> read(Supplier<List<Lookup>> read, BooleanSupplier isLate) {
        return read(read, isLate, List.of(), 1);
    }

    private CompletableFuture<List<ReadResult>> read(
            Supplier<List<Lookup>> read, BooleanSupplier isLate, List<State> before, int attempt) {
        List<Lookup> lookups = read.get();
        if (lookups.size() == 1) {
            return lookups.getFirst().thenApply(List::of);
        }
        return CompletableFuture.allOf(lookups.toArray(new CompletableFuture<?>[0]))
                .thenCompose(_ -> {
                    List<ReadResult> found = lookups.stream().map(Lookup::join).toList();
                    List<ItemCopy> copies = found.stream().map(ReadResult::copy).toList();
                    List<State> states = copies.stream()
                            .map(copy -> new State(copy.itemVersion(), copy.value() != null))
                            .toList();
                    if (states.equals(before)
                            || copies.stream()
                                    .allMatch(copy ->
                                            copy.call() == copies.getFirst().call())) {
                        return CompletableFuture.completedFuture(found);
                    }
                    if (isLate.getAsBoolean()) {
                        throw HomeException.apart(copies.getFirst().key(), "they kept changing while they were read");
                    }
                    if (attempt >= READS_BEFORE_GATHERING) {
                        var _ = homes.jointHomes().gather(copies);
                    }
                    return read(read, isLate, states, attempt + 1);
                });
    }
}
