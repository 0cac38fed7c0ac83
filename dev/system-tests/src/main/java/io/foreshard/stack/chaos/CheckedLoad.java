package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.store.Fence;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.report.ProgressLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that write and read in all regions of a stack while their items migrate, and the check of all that they saw. Nothing is
 * promised of clients and migrations while it is closed early. For one thread.
 */
public final class CheckedLoad implements AutoCloseable {

    private static final double STRICT_WRITES = 0.6;
    private static final double BOUNDED_WRITES = 0.25;
    private static final double EXPIRING = 0.1;
    private static final double REGISTERS = 0.25;
    private static final int THINK_MILLIS = 30;
    private static final int FAILED_MILLIS = 100;
    private static final int MAX_CLIENTS = 1_000;
    private static final Duration END_TIMEOUT = Duration.ofMinutes(1);

    /** What clients wait for an item that is frozen. */
    private static final long PROBE_MICROS = 1_000_000;

    private static final int PROBE_MILLIS = 100;

    private final LocalStack stack;
    private final Path historyFile;
    private final ProgressLog progress;
    private final List<Integer> ports;
    private final Items items = new Items();
    private final History history;
    private final Tasks clients = new Tasks("chaos-client", MAX_CLIENTS);
    private final MigrationPressure migrations;
    private volatile boolean stopped;

    /**
     * @param historyFile gets every operation
     * @param others items that migrate as well
     */
    public CheckedLoad(LocalStack stack, Path historyFile, long seed, ProgressLog progress, List<ItemId> others)
            throws IOException {
        this.stack = stack;
        this.historyFile = historyFile;
        this.progress = progress;
        List<Region> regions = stack.configuration().regions();
        this.ports = regions.stream().map(stack::sidecarPort).toList();
        this.history = new History(historyFile);
        this.migrations = new MigrationPressure(
                stack.configuration(),
                () -> Stream.concat(items.current().stream(), others.stream()).toList(),
                seed);
    }

    /** @param number of connections, each with one operation after the other; in each region half of them read strictly */
    public void start(int number, long seed) {
        IntStream.range(0, number).forEach(i -> clients.start(() -> work(i, new Random(seed * 31 + i))));
        migrations.start();
    }

    private void work(int index, Random random) throws InterruptedException {
        int port = ports.get(index % ports.size());
        boolean strict = index / ports.size() % 2 == 0;
        try (SidecarConnection connection = new SidecarConnection("client-" + index, port, strict, history)) {
            connection.useScripts();
            while (!stopped) {
                boolean answered = operate(connection, random, strict);
                TimeUnit.MILLISECONDS.sleep(answered ? random.nextInt(2 * THINK_MILLIS) : FAILED_MILLIS);
            }
        }
    }

    private boolean operate(SidecarConnection connection, Random random, boolean strict) {
        if (random.nextDouble() < REGISTERS) {
            return useRegister(connection, random, strict).isPresent();
        }
        return random.nextDouble() < EXPIRING
                ? lockOrCount(connection, random)
                : writeOrRead(connection, random, strict ? STRICT_WRITES : BOUNDED_WRITES);
    }

    /** About half of these writes have no effect, and a late attempt of such a write is the one that a store may not recognize. */
    private Optional<Value> useRegister(SidecarConnection connection, Random random, boolean strict) {
        ItemId register = items.pickRegister(random);
        return switch (random.nextInt(strict ? 6 : 4)) {
            case 0 -> connection.create(register, items.nextToken());
            case 1 -> connection.replace(register, items.nextToken());
            case 2 -> connection.delete(register);
            case 3 -> lockAndRelease(connection, register);
            default -> connection.read(register);
        };
    }

    private Optional<Value> lockAndRelease(SidecarConnection connection, ItemId lock) {
        return connection
                .create(lock, items.nextToken())
                .flatMap(set -> set.version() > 0 ? connection.delete(lock) : Optional.of(set));
    }

    private boolean writeOrRead(SidecarConnection connection, Random random, double writes) {
        boolean write = random.nextDouble() < writes;
        ItemId item = items.pick(random);
        Optional<Value> answer = write ? write(connection, item) : connection.read(item);
        return answer.isPresent();
    }

    /** As services do it: whoever sets a lock has it until it expires; a window is set before it is counted up. */
    private boolean lockOrCount(SidecarConnection connection, Random random) {
        if (random.nextBoolean()) {
            return connection.setIfAbsent(items.pickLock(random), items.nextToken());
        }
        ItemId window = items.pickWindow(random, history.micros());
        return connection.setIfAbsent(window, "0")
                && connection.increment(window).isPresent();
    }

    private Optional<Value> write(SidecarConnection connection, ItemId item) {
        if (Items.isCounter(item.key())) {
            return connection.increment(item);
        }
        Optional<Value> written = connection.append(item, items.nextToken());
        written.ifPresent(value -> items.onLength(item, value.version()));
        return written;
    }

    /** A sidecar that says it is ready must serve items of every partition. */
    public List<Violation> probe(String component) throws InterruptedException {
        List<Violation> violations = new ArrayList<>();
        int port = stack.component(component).describe().port();
        try (SidecarConnection connection = new SidecarConnection("probe", port, true, history)) {
            for (ItemId item : items.probes()) {
                if (!isAnsweredBy(history.micros() + PROBE_MICROS, () -> connection.increment(item))) {
                    violations.add(new Violation(
                            Violation.Kind.STUCK, item.key(), component + " says it is ready and refuses a write"));
                }
            }
        }
        return violations;
    }

    /** Returns whether the clients delete this item, or the items of this customer. */
    public static boolean isDeletedAtTimes(ItemId item) {
        return Items.isRegister(item.key());
    }

    /** What has happened so far, in words. */
    public String summary() {
        return history.acknowledgedWrites() + " writes and " + history.answeredReads() + " reads answered, "
                + migrations.counts();
    }

    /** Starts no further operations and migrations. */
    void stop() throws InterruptedException {
        migrations.stop();
        stopped = true;
    }

    /**
     * Ends clients and migrations, waits until everything has come to rest, and checks what was seen and what is left.
     *
     * @param stalenessBound of bounded reads
     */
    public LoadResult end(Duration stalenessBound) throws IOException, InterruptedException {
        stop();
        clients.awaitAll(END_TIMEOUT); // fails if a client has failed for a reason of ours
        progress.log("waiting for all migrations to end, then reading every item back");
        FinalState state;
        List<Violation> unread;
        try (SidecarConnection connection = new SidecarConnection("audit", ports.get(0), true, history);
                DirectStores stores = DirectStores.open(stack.configuration())) {
            state = new FinalAudit(stores, items, connection).look();
            unread = readRegisters(connection);
        }
        history.close();
        progress.log("checking the history");
        List<Operation> operations = History.read(historyFile);
        return new LoadResult(operations, migrations.counts(), HistoryCheck.of(operations, state, stalenessBound))
                .with(unread);
    }

    /** Adds the last value of each register to the history, and returns a violation for each that cannot be read. */
    private List<Violation> readRegisters(SidecarConnection connection) throws InterruptedException {
        List<Violation> unread = new ArrayList<>();
        long deadline = history.micros() + TimeUnit.MICROSECONDS.convert(END_TIMEOUT);
        for (ItemId register : items.registers()) {
            if (!isAnsweredBy(deadline, () -> connection.readWhole(register))) {
                unread.add(new Violation(Violation.Kind.STUCK, register.key(), "it cannot be read at the end"));
            }
        }
        return unread;
    }

    private boolean isAnsweredBy(long deadlineMicros, Supplier<Optional<?>> request) throws InterruptedException {
        boolean answered = request.get().isPresent();
        while (!answered && history.micros() < deadlineMicros) {
            TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
            answered = request.get().isPresent();
        }
        return answered;
    }

    /** Returns how many registers have been written, and have no record in any store now. */
    long countForgotten(LoadResult seen) {
        Set<String> written = seen.history().stream()
                .filter(operation -> operation.kind() == Operation.Kind.CREATE && operation.isAcknowledged())
                .map(Operation::key)
                .collect(Collectors.toSet());
        try (DirectStores stores = DirectStores.open(stack.configuration())) {
            return items.registers().stream()
                    .filter(register -> written.contains(register.key()))
                    .filter(register -> stores.byPartition().values().stream()
                            .map(store -> store.inspect(register))
                            .allMatch(held -> held.own().fence().equals(Fence.NONE)
                                    && held.snapshot().isEmpty()))
                    .count();
        }
    }

    /** Requests one more migration, which a fault may prevent. Thread-safe. */
    void move(ItemId item) {
        migrations.ask(item);
    }

    Items items() {
        return items;
    }

    @Override
    public void close() {
        stopped = true;
        migrations.close();
        clients.close();
        history.close();
    }
}
