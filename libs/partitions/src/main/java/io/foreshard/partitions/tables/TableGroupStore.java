package io.foreshard.partitions.tables;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue.RowsValue;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.CutoverWorker;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.RowErasure;
import io.foreshard.partitions.TableCustomers;
import io.foreshard.partitions.calls.BatchQueue;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.PostgresPool.Work;
import io.foreshard.partitions.postgres.RowItems;
import io.foreshard.partitions.tables.CustomerRecords.Call;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.Ticker;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Migrates the customers of table groups in one partition. The shadow of a small customer is only a rehearsal that leaves nothing behind: the freeze returns
 * its rows, and PREPARE puts them into the target. A large customer gets an {@link OpenShadow}. Copying or deleting a large customer may take minutes, so that
 * work has its own threads and connections, and a command that is repeated meanwhile waits for the same work. Thread-safe.
 */
public final class TableGroupStore implements RowItems {

    /** Customers with more rows than this are copied before the freeze. A test lowers it. */
    static volatile int fewRows = 2_000;

    static final int FEW_BYTES = 2 << 20;

    /** Copying more rows under a freeze would keep the customer's writes waiting for more than a second. */
    private static final int MAX_FROZEN_ROWS = 20_000;

    private static final int MAX_FROZEN_BYTES = 64 << 20;

    /** This many large customers are copied into the partition at a time, and further ones wait for their turn. */
    private static final int MAX_OPEN_SHADOWS = 2;

    /** A failed shadow is kept for a minute, so that a PREPARE can still learn why it has failed. */
    private static final Executor MINUTE_LATER =
            CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, Thread::startVirtualThread);

    private static final String TOO_MANY_TO_DELETE = "FS005";

    private final PartitionOptions options;
    private final PostgresPool pool;
    private final CustomerRecords records;
    private final TableCustomers customers;
    private final BatchQueue<Runnable, Boolean> queue;
    private final CutoverWorkers cutovers;
    private final ExecutorService copying;
    private final ExecutorService deleting;
    private final Map<ItemId, OpenShadow> shadows = new ConcurrentHashMap<>();
    private final Map<Call, CompletableFuture<CommandOutcome>> deletions = new ConcurrentHashMap<>();

    /** @param pool is closed by the caller */
    public TableGroupStore(PartitionOptions options, PostgresPool pool) {
        this.options = options;
        this.pool = pool;
        this.records = new CustomerRecords(options, pool);

        this.cutovers = new CutoverWorkers(options, pool);
        this.copying = Executors.newFixedThreadPool(MAX_OPEN_SHADOWS, DaemonThreads.named("copy-" + options.id()));
        this.deleting = Executors.newSingleThreadExecutor(DaemonThreads.named("delete-" + options.id()));
        this.customers = new GroupCustomers(options.id(), pool, new OldCopies(pool, deleting), Ticker.SYSTEM);
        this.queue = new BatchQueue<>(
                options.id().name() + "-tables",
                1,
                options.maximumConnections() / 2,
                tasks -> {
                    tasks.get(0).run();
                    return List.of(true);
                },
                options::overloaded);
    }

    @Override
    public CompletableFuture<CommandOutcome> execute(DefaultRule rule, ItemId item, StoreCommand command) {
        Call call = new Call(rule, item, command);
        return switch (command.kind()) {
            case INSTALL_SHADOW -> started(() -> installShadow(call)).exceptionally(TableGroupStore::refusal);
            case PREPARE -> prepare(call).exceptionally(TableGroupStore::refusal);
            case DROP, DELETE_RELEASED -> started(() -> delete(call));
            case FREEZE, THAW, ACTIVATE, RELEASE -> cutOver(call, Optional::empty);
        };
    }

    @Override
    public Optional<CutoverWorker> reserveWorker(ItemId item) {
        return cutovers.reserve(item);
    }

    @Override
    public CompletableFuture<Held> inspect(DefaultRule rule, ItemId item) {
        return queued(false, () -> records.inspect(rule, item));
    }

    @Override
    public CompletableFuture<Holding> holding(DefaultRule rule, ItemId item) {
        return queued(false, () -> records.holding(rule, item));
    }

    @Override
    public ItemPage listAll(DefaultRule rule, String cursor, int limit) {
        return pool.read(connection -> CustomerListing.page(connection, options.id(), rule, cursor, limit));
    }

    @Override
    public TableCustomers customers() {
        return customers;
    }

    @Override
    public RowErasure erasure() {
        return new GroupErasure(options, pool);
    }

    @Override
    public OwnerRecords records(String group) {
        return new GroupOwnerRecords(pool, group);
    }

    @Override
    public void close() {
        queue.close();
        cutovers.close();
        shadows.values().forEach(OpenShadow::cancel);
        copying.shutdown();
        deleting.shutdown();
    }

    private <T> CompletableFuture<T> queued(boolean urgent, Supplier<T> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        return queue.call(() -> answer.complete(work.get()), urgent).thenCompose(ran -> answer);
    }

    /** Starts work that may continue on another thread. */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose takes the inner one
    private CompletableFuture<CommandOutcome> started(Supplier<CompletableFuture<CommandOutcome>> start) {
        return queued(false, start).thenCompose(rest -> rest);
    }

    /** Performs a command for which the customer's transactions wait. That includes the activation, since the fence admits nobody to a PREPARED customer. */
    private CompletableFuture<CommandOutcome> cutOver(Call call, Supplier<Optional<String>> rows) {
        Work<CommandOutcome> work = work(call, rows);
        return cutovers.submit(call.item(), work).orElseGet(() -> queued(true, () -> pool.writeDirectly(work)));
    }

    /** A freeze may return more rows than a small customer has, because the customer may have grown since the rehearsal. */
    private Work<CommandOutcome> work(Call call, Supplier<Optional<String>> rows) {
        return connection -> records.execute(connection, call, rows, 2 * fewRows);
    }

    /** Rows that do not fit here, and a proof that fails at either end, end the attempt; after other failures the command is repeated. */
    private static CommandOutcome refusal(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof StoreException e && e.code() == Code.BROKEN) {
            return new CommandOutcome(
                    false, OwnerRecord.NONE, 0, Optional.empty(), Optional.ofNullable(e.getMessage()));
        }
        throw new CompletionException(cause);
    }

    private CompletableFuture<CommandOutcome> installShadow(Call call) {
        RowsValue value = carried(call);
        RowSource source = (RowSource) value.source();
        Optional<String> rows = source.rows(call.item(), fewRows, FEW_BYTES);
        // They travel twice. The copies after this one wait for that.
        rows.ifPresent(all -> value.pace().reserve(2L * all.length()));
        CommandOutcome outcome = pool.writeDirectly(work(call, () -> rows));
        if (!outcome.done() || outcome.record().role() != Role.SHADOW || rows.isPresent()) {
            return CompletableFuture.completedFuture(outcome);
        }
        return shadow(call.item(), call.command().fence().epoch(), value)
                .copied()
                .thenApply(copied -> outcome);
    }

    /** Returns the shadow of this attempt, and creates it if there is none. */
    private OpenShadow shadow(ItemId item, long epoch, RowsValue rows) {
        cancelShadow(item, epoch - 1);
        return shadows.compute(item, (same, open) -> {
            if (open != null && open.epoch() >= epoch && !open.hasEnded()) {
                return open;
            }
            OpenShadow next = new OpenShadow(item, epoch, rows, options, pool);
            Callbacks.reportFailureOf(CompletableFuture.runAsync(next, copying)
                    .thenRunAsync(() -> shadows.remove(item, next), MINUTE_LATER));
            return next;
        });
    }

    private void cancelShadow(ItemId item, long upToEpoch) {
        OpenShadow open = shadows.get(item);
        if (open != null && open.epoch() <= upToEpoch && shadows.remove(item, open)) {
            open.cancel();
        }
    }

    private CompletableFuture<CommandOutcome> prepare(Call call) {
        OpenShadow open = shadows.get(call.item());
        if (open == null || open.epoch() != call.command().fence().epoch() || !shadows.remove(call.item(), open)) {
            return cutOver(call, () -> Optional.of(allRows(call)));
        }
        return open.reveal((target, lastRound) -> records.execute(
                        target,
                        call,
                        () -> {
                            lastRound.run();
                            return Optional.empty();
                        },
                        fewRows))
                .thenCompose(revealed ->
                        revealed.map(CompletableFuture::completedFuture).orElseGet(() -> prepare(call)));
    }

    /** Returns the rows of a frozen customer of which this partition has no copy. */
    private String allRows(Call call) {
        return ((RowSource) carried(call).source())
                .rows(call.item(), MAX_FROZEN_ROWS, MAX_FROZEN_BYTES)
                .orElseThrow(() -> refused(
                        call,
                        "it has more than " + MAX_FROZEN_ROWS
                                + " rows or 64 MiB, and the copy made before the freeze is gone; try the move again"));
    }

    private RowsValue carried(Call call) {
        if (call.command().carried().flatMap(ItemSnapshot::value).orElse(null) instanceof RowsValue rows
                && rows.source() instanceof RowSource) {
            return rows;
        }
        throw refused(call, "a value came in their place");
    }

    private StoreException refused(Call call, String why) {
        return new StoreException(
                Code.BROKEN,
                "partition " + options.id() + " does not take the rows of " + call.item() + ": " + why,
                null);
    }

    private CompletableFuture<CommandOutcome> delete(Call call) {
        cancelShadow(call.item(), call.command().fence().epoch());
        deletions.values().removeIf(CompletableFuture::isDone);
        CompletableFuture<CommandOutcome> underWay = deletions.get(call);
        if (underWay != null) {
            return underWay;
        }
        try {
            return CompletableFuture.completedFuture(pool.writeDirectly(
                    connection -> records.execute(connection, call, Optional::empty, Math.max(1, fewRows))));
        } catch (StoreException e) {
            if (e.getCause() instanceof SQLException cause && TOO_MANY_TO_DELETE.equals(cause.getSQLState())) {
                return deletions.computeIfAbsent(
                        call, same -> CompletableFuture.supplyAsync(() -> deleteMany(call), deleting));
            }
            throw e;
        }
    }

    private CommandOutcome deleteMany(Call call) {
        try (Connection connection = pool.bulkConnection()) {
            return records.execute(connection, call, Optional::empty, 0);
        } catch (SQLException e) {
            throw PostgresFailures.answering(options, false, e);
        }
    }
}
