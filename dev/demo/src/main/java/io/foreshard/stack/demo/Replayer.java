package io.foreshard.stack.demo;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.stack.StackException;
import io.foreshard.stack.demo.DemoResult.Writes;
import io.foreshard.whatif.Access;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends a workload at its own times. The accesses of one customer are sent one after the other by one worker, so the ledger knows what each item must
 * hold; different customers overlap.
 */
final class Replayer implements AutoCloseable {

    /** Up to this many customers have a worker each, so that none waits for the remote accesses of another. */
    static final int WORKERS = 128;

    private final Supplier<Client> clients;
    private final TimeScale timeScale;
    private final ExecutorService workers = Executors.newFixedThreadPool(WORKERS, DaemonThreads.named("replay"));
    private final Map<ItemId, ItemLedger> ledgers = new ConcurrentHashMap<>();
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** What a worker does with one element of its share. */
    private interface Step<T, R> {
        R take(Client client, T element) throws InterruptedException;
    }

    /** @param clients opens one for each worker */
    Replayer(Supplier<Client> clients, TimeScale timeScale) {
        this.clients = clients;
        this.timeScale = timeScale;
    }

    Set<ItemId> written() {
        return ledgers.keySet();
    }

    /** Writes every item once, from the region of its first access. A customer's earliest item goes first, so Foreshard creates the customer there. */
    void load(Workload workload) throws InterruptedException {
        byCustomer("a worker of the replay", firstAccesses(workload), Access::item, this::write);
    }

    /** Reads every item once, from the region of its first access, so that the replay does not begin with code that has never run. */
    void warmUp(Workload workload) throws InterruptedException {
        Step<Access, Boolean> read = (client, access) -> client.read(access.region(), access.item());
        byCustomer("warming up", firstAccesses(workload), Access::item, read);
    }

    private static Collection<Access> firstAccesses(Workload workload) {
        Map<ItemId, Access> first = new LinkedHashMap<>();
        workload.accesses().forEach(access -> first.putIfAbsent(access.item(), access));
        return first.values();
    }

    /**
     * @param start clock time of offset 0
     * @param sent receives each access when it has been answered
     * @return what the client saw, in no particular order
     */
    List<Observation> replay(List<Access> accesses, Instant start, Consumer<Observation> sent)
            throws InterruptedException {
        return byCustomer("a worker of the replay", accesses, Access::item, (client, access) -> {
            Instant due = start.plus(timeScale.toClockDuration(Duration.ofMillis(access.timestampMillis())));
            long waitNanos = Duration.between(Instant.now(), due).toNanos();
            if (waitNanos > 0 && stopped.await(waitNanos, TimeUnit.NANOSECONDS)) {
                throw new InterruptedException("the replay was closed");
            }
            Observation seen = send(client, access, Math.max(0, -waitNanos));
            sent.accept(seen);
            return seen;
        });
    }

    private Observation send(Client client, Access access, long lagNanos) {
        long eventMillis = timeScale.toEventTime(Instant.now()).toEpochMilli();
        long started = System.nanoTime();
        boolean answered = access.isWrite() ? write(client, access) : client.read(access.region(), access.item());
        long latency = System.nanoTime() - started;
        return new Observation(access.at(eventMillis), latency, lagNanos, answered);
    }

    private boolean write(Client client, Access access) {
        ItemLedger ledger = ledger(access.item());
        String value = ledger.nextValue();
        boolean acknowledged = client.write(access.region(), access.item(), ledger.kind(), value);
        if (acknowledged) {
            ledger.acknowledge(value);
        } else {
            ledger.leaveOpen(value);
        }
        return acknowledged;
    }

    private ItemLedger ledger(ItemId item) {
        return ledgers.computeIfAbsent(item, unwritten -> new ItemLedger(WriteKind.of(item)));
    }

    /** Reads these of the written items back, strictly, and holds them against the ledger. */
    Writes verify(Region from, Predicate<ItemId> items) throws InterruptedException {
        Step<ItemId, Writes> check = (client, item) -> ledger(item).check(client.readBack(from, item));
        return byCustomer("reading back", written().stream().filter(items).toList(), item -> item, check).stream()
                .reduce(new Writes(0, 0, 0, 0), Writes::plus);
    }

    /** Shares the elements among the workers, and waits for all results. */
    private <T, R> List<R> byCustomer(String what, Collection<T> elements, Function<T, ItemId> item, Step<T, R> step)
            throws InterruptedException {
        Map<String, Integer> numbers = new HashMap<>();
        Map<Integer, List<T>> shares = new HashMap<>();
        for (T element : elements) {
            int number = numbers.computeIfAbsent(item.apply(element).customerId(), unseen -> numbers.size());
            shares.computeIfAbsent(number % WORKERS, unseen -> new ArrayList<>())
                    .add(element);
        }
        List<Future<List<R>>> running = new ArrayList<>();
        shares.values().forEach(share -> running.add(workers.submit(() -> work(share, step))));
        List<R> results = new ArrayList<>();
        try {
            for (Future<List<R>> share : running) {
                results.addAll(share.get());
            }
        } catch (ExecutionException e) {
            throw new StackException(what + " failed: " + e.getCause(), e);
        }
        return results;
    }

    private <T, R> List<R> work(List<T> share, Step<T, R> step) throws InterruptedException {
        List<R> results = new ArrayList<>(share.size());
        try (Client client = clients.get()) {
            for (T element : share) {
                results.add(step.take(client, element));
            }
        }
        return results;
    }

    @Override
    public void close() {
        stopped.countDown();
        workers.shutdown();
    }
}
