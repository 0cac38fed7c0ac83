package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.answered;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.snapshot;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.ChangeLogPage.Entry;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.Mutation.Add;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.Put;
import io.foreshard.core.store.StoreCommand.Freeze;
import io.foreshard.core.store.StoreCommand.InstallShadow;
import io.foreshard.core.store.StoreCommand.Prepare;
import io.foreshard.core.store.StoreCommand.Thaw;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Real threads against one store. */
interface ConcurrencyContract extends StoreFixture {

    /** Whoever moves an item may wait for a core while no home takes its writes. */
    long MAX_NANOS = 30_000_000_000L;

    int WRITERS = 6;
    int WRITES = 60;

    /** As clients do: who writes without a pause keeps the mover from a core. */
    long BETWEEN_WRITES_NANOS = 500_000;

    /** What the map says. */
    record At(PartitionStore store, long epoch) {}

    /** Where all threads look. */
    final class ShardMap {
        private volatile At home;

        ShardMap(At home) {
            this.home = home;
        }
    }

    @Test
    default void concurrentIncrementsOfOneItemAllCountOnce() throws Exception {
        ItemId item = itemAt(HERE);
        List<Callable<Void>> writers = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            writers.add(() -> {
                for (int i = 0; i < WRITES; i++) {
                    here().apply(item, 1, new Add(1));
                }
                return null;
            });
        }
        together(writers);
        assertEquals(WRITERS * WRITES, amount(here(), item, 1));
        assertEquals(WRITERS * WRITES, snapshot(here(), item).version());
    }

    @Test
    default void ofManyFirstExpiriesOneTakesEffect() throws Exception {
        for (int round = 0; round < 20; round++) {
            ItemId item = itemAt(HERE);
            write(here(), item, 1, new Add(1));
            AtomicLong performed = new AtomicLong();
            List<Callable<Void>> clients = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                Mutation first = new Mutation.Expire(
                        new Mutation.Expiry.After(60_000 + i), false, Mutation.ExpiryCondition.IF_NONE);
                clients.add(() -> {
                    boolean done = write(here(), item, 1, first).reply() instanceof Mutation.Reply.Done;
                    performed.addAndGet(done ? 1 : 0);
                    return null;
                });
            }
            together(clients);
            assertEquals(1, performed.get());
        }
    }

    @Test
    default void aFreezeReturnsTheFinalVersionAndNothingIsLostOrDoneTwiceAcrossMoves() throws Exception {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, new Add(0));
        ShardMap map = new ShardMap(new At(here(), 1));
        AtomicLong acknowledged = new AtomicLong();
        AtomicBoolean moving = new AtomicBoolean(true);
        CountDownLatch writing = new CountDownLatch(1);
        List<Callable<Void>> threads = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            threads.add(() -> {
                while (moving.get()) {
                    acknowledged.addAndGet(increment(map, item, moving));
                    writing.countDown();
                    LockSupport.parkNanos(BETWEEN_WRITES_NANOS);
                }
                return null;
            });
        }
        threads.add(() -> {
            try {
                assertTrue(writing.await(MAX_NANOS, TimeUnit.NANOSECONDS));
                for (int round = 0; round < 12; round++) {
                    moveOrAbort(map, item, acknowledged, round % 3 == 2);
                }
            } finally {
                moving.set(false);
            }
            return null;
        });
        together(threads);
        At home = map.home;
        assertEquals(acknowledged.get(), amount(home.store(), item, home.epoch()));
        assertEquals(acknowledged.get() + 1, snapshot(home.store(), item).version());
        assertTrue(acknowledged.get() > 0);
    }

    @Test
    default void aFollowerThatPagesMissesNothing() throws Exception {
        long start = here().endOfChangeLog();
        AtomicLong running = new AtomicLong(WRITERS);
        List<Callable<Void>> threads = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            threads.add(() -> {
                try {
                    for (int i = 0; i < WRITES; i++) {
                        StoreFixture.createLogged(here(), itemAt(HERE));
                    }
                } finally {
                    running.decrementAndGet();
                }
                return null;
            });
        }
        List<Entry> seen = new ArrayList<>();
        threads.add(() -> {
            long next = start;
            boolean more = true;
            while (more) {
                boolean last = running.get() == 0;
                ChangeLogPage page = here().changesSince(next, 5);
                seen.addAll(page.entries());
                next = page.nextSequence();
                more = page.full() || !last;
            }
            return null;
        });
        together(threads);
        assertEquals(WRITERS * WRITES, seen.size());
        assertEquals(
                seen.stream().map(Entry::sequence).sorted().distinct().toList(),
                seen.stream().map(Entry::sequence).toList());
        assertEquals(WRITERS * WRITES, seen.stream().map(Entry::item).distinct().count());
    }

    @Test
    default void aCustomerIsAssignedOrWrittenToButNotBoth() throws Exception {
        for (int round = 0; round < 20; round++) {
            ItemId item = itemAt(HERE);
            Home home = new Home(THERE, attempt());
            AtomicBoolean assigned = new AtomicBoolean();
            AtomicBoolean written = new AtomicBoolean();
            together(List.of(
                    () -> {
                        assigned.set(here().assignCustomer(item.customerId(), home));
                        return null;
                    },
                    () -> {
                        written.set(here().apply(item, 1, new Add(1)) instanceof WriteOutcome.Accepted);
                        return null;
                    }));
            assertTrue(assigned.get() ^ written.get(), "assigned " + assigned + ", written " + written);
        }
    }

    /** Executors move many items at once, small and large; a store may do several commands in one step. */
    @Test
    default void manyItemsMoveAtOnceAndEachFreezeIsInTheLogOnce() throws Exception {
        long start = here().endOfChangeLog();
        List<ItemId> items = new ArrayList<>();
        List<Callable<Void>> moves = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            ItemId item = itemAt(HERE);
            StringValue value = new StringValue(Bytes.wrap(new byte[i % 4 == 0 ? 20_000 + i : 100 + i]));
            items.add(item);
            moves.add(() -> {
                write(here(), item, 1, new Put(value, new Expiry.Never(), Condition.ALWAYS, false));
                StoreFixture.move(here(), there(), item, new Fence(attempt(), 1));
                assertEquals(value, snapshot(there(), item).value().orElseThrow());
                return null;
            });
        }
        together(moves);
        List<Entry> freezes = here().changesSince(start, 1_000).entries().stream()
                .filter(entry -> entry.kind() == ChangeLogPage.Kind.FREEZE && items.contains(entry.item()))
                .toList();
        assertEquals(
                items.size(), freezes.stream().map(Entry::sequence).distinct().count());
        assertEquals(Set.copyOf(items), freezes.stream().map(Entry::item).collect(Collectors.toSet()));
    }

    /**
     * One increment, sent again until some home takes it or, refused, there are no more moves: what a move failed with must come to light.
     * Returns 1 if it was acknowledged.
     */
    private static long increment(ShardMap map, ItemId item, AtomicBoolean moving) {
        long deadline = System.nanoTime() + MAX_NANOS;
        while (System.nanoTime() < deadline) {
            At home = map.home;
            if (home.store().apply(item, home.epoch(), new Add(1)) instanceof WriteOutcome.Accepted) {
                return 1;
            }
            if (!moving.get()) {
                return 0;
            }
            Thread.onSpinWait();
        }
        throw new AssertionError("no home took a write of " + item);
    }

    /** The executor's part: to the other store, or up to the commit and back. */
    @SuppressWarnings("ReferenceEquality") // there are only these two stores
    private void moveOrAbort(ShardMap map, ItemId item, AtomicLong acknowledged, boolean aborts) {
        long epoch = map.home.epoch();
        PartitionStore source = map.home.store();
        PartitionStore target = source == here() ? there() : here();
        Fence fence = new Fence(attempt(), 1);
        ItemSnapshot first = snapshot(source, item);
        done(target, item, new InstallShadow(fence, first, 1));
        long before = acknowledged.get();
        CommandOutcome frozen = done(source, item, new Freeze(fence, first.version()));
        long finalVersion = frozen.version();
        assertTrue(finalVersion >= before + 1, "final version " + finalVersion + " misses acknowledged writes");
        frozen.finalCopy().ifPresent(last -> {
            assertEquals(finalVersion, last.version());
            assertEquals(source.inspect(item).snapshot(), frozen.finalCopy());
        });
        done(target, item, new Prepare(fence, finalVersion, frozen.finalCopy()));
        assertFalse(source.apply(item, epoch, new Add(1)) instanceof WriteOutcome.Accepted);
        if (aborts) {
            done(source, item, new Thaw(fence));
            done(target, item, new StoreCommand.Drop(fence));
        } else {
            map.home = new At(target, fence.epoch());
            StoreFixture.finishMove(source, target, item, fence);
        }
    }

    private static long amount(PartitionStore store, ItemId item, long epoch) {
        StringValue value =
                (StringValue) answered(store.read(item, epoch)).value().orElseThrow();
        return Long.parseLong(value.bytes().utf8());
    }

    static void together(List<Callable<Void>> tasks) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
        try {
            List<Future<Void>> running = new ArrayList<>();
            tasks.forEach(task -> running.add(threads.submit(task)));
            for (Future<Void> task : running) {
                task.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
