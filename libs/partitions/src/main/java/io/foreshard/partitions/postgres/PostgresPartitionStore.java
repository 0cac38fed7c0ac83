package io.foreshard.partitions.postgres;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.CustomerStore;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.core.store.StoreClock;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.CutoverWorker;
import io.foreshard.partitions.ItemErasure;
import io.foreshard.partitions.OperationIds;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.RowErasure;
import io.foreshard.partitions.Stamps;
import io.foreshard.partitions.Standbys;
import io.foreshard.partitions.StoreConversion;
import io.foreshard.partitions.StorePing;
import io.foreshard.partitions.TableCustomers;
import io.foreshard.partitions.Trimming;
import io.foreshard.partitions.calls.KnownRule;
import io.foreshard.partitions.calls.WriteSender;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A partition in a PostgreSQL database of its own. One round trip for each operation of a client; every commit is
 * synchronous. An item's writes and commands are serialized by an advisory lock that is held until the commit, so a
 * freeze drains what is in flight by waiting for it. Thread-safe.
 */
public final class PostgresPartitionStore implements AsyncPartitionStore {

    /** Up to this many items are counted exactly, and more are estimated from a sample. */
    private static final long COUNT_LIMIT = 100_000;

    private static final int SHARED_PASSES = 3;

    private final PartitionOptions options;
    private final PostgresPool pool;
    private final PostgresReads reads;
    private final WriteSender writes;
    private final PostgresChangeMark changeMark;
    private final LazyMeasurement<ItemCount> recentItems;
    private final PostgresCommands commands;
    private final PostgresTrimming trimming;
    private final OperationIds operationIds;
    private final RowItems rows;
    private final KnownRule rule;
    private final Standbys standbys;
    private volatile List<String> ignoredSlots = List.of();

    /**
     * Opens no connection yet: a store that is down is reported by the first operation.
     *
     * @param rows opens what keeps the items of table groups
     */
    public PostgresPartitionStore(PartitionOptions options, BiFunction<PartitionOptions, PostgresPool, RowItems> rows) {
        this(options, rows, Ticker.SYSTEM);
    }

    PostgresPartitionStore(
            PartitionOptions options, BiFunction<PartitionOptions, PostgresPool, RowItems> rows, Ticker ticker) {

        this.options = options;
        this.pool = PostgresPool.ofStore(options, ticker);
        this.reads = new PostgresReads(options.id());
        this.changeMark = new PostgresChangeMark(reads.clock());
        this.recentItems = new LazyMeasurement<>(this::countItems, ItemCount::rows, ticker);
        this.commands = new PostgresCommands(options, pool, reads);
        this.trimming = new PostgresTrimming(pool);
        this.rows = rows.apply(options, pool);
        this.rule = new KnownRule(options, () -> pool.read(PostgresSchema::rule));
        this.writes = new WriteSender(options, rule, reads.clock(), new PostgresWrites(options, pool, this::readClock));
        this.operationIds = new OperationIds(options, new PostgresConversion(options, pool));
        this.standbys = new Standbys(
                options,
                () -> pool.read(connection -> PostgresStandbys.progress(connection, ignoredSlots)),
                InstantSource.system());
    }

    @Override
    public PartitionId id() {
        return options.id();
    }

    @Override
    public void initialize(DefaultRule given) {
        pool.requireSessions();
        rule.set(new PostgresSchema(id()).initialize(pool, given));
        writes.greet();
    }

    @Override
    public Optional<DefaultRule> heldRule() {
        return pool.read(PostgresSchema::heldRule);
    }

    @Override
    public BatchId beginBatch(UUID sender, long number) {
        return writes.begin(sender, number);
    }

    @Override
    public List<WriteOutcome> apply(BatchId batch, List<Write> given) {
        return writes.apply(batch, given);
    }

    @Override
    public List<WriteOutcome> inquire(BatchId batch, List<Write> given) {
        return writes.inquire(batch, given, this);
    }

    @Override
    public CompletableFuture<CommandOutcome> executeAsync(ItemId item, StoreCommand command) {
        DefaultRule held = rule.get();
        Optional<CommandOutcome> refused = refusalOfCopy(command);
        if (refused.isPresent()) {
            return CompletableFuture.completedFuture(refused.get());
        }
        if (held.isOfTables(item)) {
            return rows.execute(held, item, command);
        }
        CompletableFuture<CommandOutcome> answer = refusalOfRows(command)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> rule.applyAsync(known -> commands.execute(known, item, command)));
        return command.kind() == StoreCommand.Kind.FREEZE ? operationIds.requireNone(item, answer) : answer;
    }

    @Override
    public Optional<CutoverWorker> reserveWorker(ItemId item) {
        return rule.isKnown() && rule.get().isOfTables(item) ? rows.reserveWorker(item) : Optional.empty();
    }

    @Override
    public List<ReadOutcome> read(List<Located> items) {
        return readUpTo(items, Long.MAX_VALUE);
    }

    @Override
    public List<ReadOutcome> readUpTo(List<Located> items, long maxBytes) {
        if (items.size() > MAX_READS) {
            throw new IllegalArgumentException(items.size() + " reads in one call: at most " + MAX_READS);
        }
        var _ = rule.get();
        return pool.read(connection -> reads.read(connection, items, maxBytes));
    }

    @Override
    public ReadOutcome readShadow(ItemId item) {
        return pool.read(connection -> reads.readShadow(connection, item));
    }

    @Override
    public CompletableFuture<Held> inspectAsync(ItemId item) {
        return byRule(known -> known.isOfTables(item) ? rows.inspect(known, item) : commands.inspect(known, item));
    }

    @Override
    public CompletableFuture<Holding> holdingAsync(ItemId item) {
        return byRule(known -> known.isOfTables(item) ? rows.holding(known, item) : commands.holding(known, item));
    }

    /** Reads the rule first if this process has not initialized the store. */
    private <T> CompletableFuture<T> byRule(Function<DefaultRule, CompletableFuture<T>> question) {
        return rule.isKnown()
                ? question.apply(rule.get())
                : CompletableFuture.supplyAsync(rule::read, Thread::startVirtualThread)
                        .thenCompose(question);
    }

    @Override
    public void ignoreSlots(List<String> names) {
        ignoredSlots = List.copyOf(names);
    }

    @Override
    public Standbys standbys() {
        return standbys;
    }

    @Override
    public Optional<String> lackOfDurability() {
        return options.durability().lack();
    }

    @Override
    public boolean assignCustomer(String customerId, Home home) {
        return !assignCustomers(Map.of(customerId, home)).isEmpty();
    }

    /** A customer that is being written to gets a second chance among the others, and then a transaction of its own. */
    @Override
    public Set<String> assignCustomers(Map<String, Home> homes) {
        Map<String, Home> left = new HashMap<>(homes);
        Map<String, Boolean> answers = new HashMap<>();
        for (int pass = 1; pass <= SHARED_PASSES && left.size() > 1; pass++) {
            answers.putAll(pool.writeDirectly(connection -> PostgresCustomers.assign(connection, left)));
            left.keySet().removeAll(answers.keySet());
        }
        left.forEach((customerId, home) -> answers.putAll(
                pool.writeDirectly(connection -> PostgresCustomers.assign(connection, Map.of(customerId, home)))));
        answers.values().removeIf(done -> !done);
        return answers.keySet();
    }

    @Override
    public boolean handOverCustomer(String customerId, Home next) {
        PartitionId byRule = rule.read().homeOf(customerId).partition();
        return pool.write(connection -> PostgresCustomers.handOver(connection, customerId, byRule, next));
    }

    @Override
    public void keepItems(List<ItemId> items, long epoch, Home next) {
        var _ = pool.write(connection -> PostgresCustomers.keep(connection, items, epoch, next));
    }

    @Override
    public void disownItems(List<ItemId> items, Home next) {
        var _ = pool.write(connection -> PostgresCustomers.disown(connection, items, next));
    }

    @Override
    public List<ItemId> listKnown(String customerId, Optional<String> afterItemId, int limit) {
        PartitionStore.requirePage(limit);
        return pool.read(connection -> PostgresCustomers.listKnown(connection, customerId, afterItemId, limit));
    }

    @Override
    public List<Listed> list(String customerId, Optional<String> afterItemId, int limit) {
        PartitionStore.requirePage(limit);
        return pool.read(connection -> Statements.list(
                connection,
                PostgresStatements.LIST,
                row -> PostgresListing.listed(id(), new ItemId(customerId, PostgresRows.text(row, "item")), row),
                ItemKeys.bytes(customerId),
                ItemKeys.bytes(afterItemId.orElse("")),
                limit));
    }

    /** Lists the keys first, and then the table groups. A cursor among those begins with a colon, which no item does. */
    @Override
    public ItemPage listAll(String cursor, int limit) {
        PartitionStore.requirePage(limit);
        DefaultRule held = rule.isKnown() ? rule.get() : rule.read();
        if (cursor.startsWith(":")) {
            return rows.listAll(held, cursor, limit);
        }
        ItemPage page = pool.read(connection -> PostgresListing.page(connection, id(), cursor, limit));
        return page.isLast() && !held.tableGroups().isEmpty() ? new ItemPage(page.items(), ":") : page;
    }

    @Override
    public CustomerPage listCustomers(String cursor, int limit) {
        PartitionStore.requirePage(limit);
        return pool.read(connection -> PostgresCustomerHomes.page(connection, cursor, limit));
    }

    @Override
    public Map<String, Home> noteHomes(Map<String, Home> homes, long ruleEpoch, long since) {
        return pool.write(connection -> PostgresPool.transaction(
                        connection, _ -> PostgresCustomerHomes.note(connection, homes, ruleEpoch, since)))
                .orElseThrow(rule::changing);
    }

    @Override
    public ChangeLogPage changesSince(long sequence, int limit) {
        PartitionStore.requirePage(limit);
        return pool.read(connection -> reads.changesSince(connection, sequence, limit));
    }

    @Override
    public long endOfChangeLog() {
        return pool.read(
                connection -> Statements.one(connection, PostgresStatements.END_OF_CHANGE_LOG, row -> row.getLong(1)));
    }

    @Override
    public void trim(long belowSequence) {
        trimming.trim(belowSequence);
        operationIds.trim();
    }

    @Override
    public Trimming trimming() {
        return trimming;
    }

    @Override
    public Sweep sweep(String cursor, int limit, Duration forgetAfter) {
        PartitionStore.requirePage(limit);
        return pool.writeDirectly(connection -> new PostgresSweep(forgetAfter).page(connection, cursor, limit));
    }

    @Override
    public StoreConversion conversion() {
        return new PostgresConversion(options, pool);
    }

    @Override
    public OperationIds operationIds() {
        return operationIds;
    }

    @Override
    public CustomerStore customers() {
        return new PostgresCustomerStore(pool, removal());
    }

    @Override
    public RecordRemoval removal() {
        return new PostgresRemoval(options, pool);
    }

    @Override
    public CompletableFuture<Boolean> pinAsync(ItemId item) {
        return rule.get().isOfTables(item)
                ? CompletableFuture.completedFuture(true)
                : AsyncPartitionStore.super.pinAsync(item);
    }

    @Override
    public Size size() {
        writes.greet();
        return withRows(countItems().size());
    }

    @Override
    public Size recentSize() {
        return withRows(recentItems.at(changeMark()).size());
    }

    @Override
    public Size measureSize() {
        Size items = recentItems.measureNow().size();
        return new Size(items.items(), items.bytes() + rows.customers().measureBytes());
    }

    @Override
    public String changeMark() {
        return pool.read(changeMark::read);
    }

    /** @param rows includes those of deleted items, which a count reads too */
    private record ItemCount(Size size, long rows) {}

    private ItemCount countItems() {
        long estimate = pool.read(
                connection -> Statements.one(connection, PostgresStatements.ROUGH_COUNT, row -> row.getLong(1)));
        Size size = count(estimate > COUNT_LIMIT ? PostgresStatements.SAMPLED_COUNT : PostgresStatements.EXACT_COUNT);
        return new ItemCount(size, Math.max(estimate, size.items()));
    }

    private Size withRows(Size items) {
        return new Size(items.items(), items.bytes() + rows.customers().bytes());
    }

    @Override
    public Optional<TableCustomers> tables() {
        return Optional.of(rows.customers());
    }

    @Override
    public StorePing openPing(PartitionOptions.Timeouts timeouts) {
        return new PostgresPing(options.withTimeouts(timeouts), pool);
    }

    /** Returns this store's pool, enlarged for another user, which has to close it too. */
    public PostgresPool sharePool(int furtherConnections) {
        return pool.share(furtherConnections);
    }

    @Override
    public Stamps stamps() {
        return new PostgresStamps(pool, options.durability());
    }

    @Override
    public Optional<OwnerRecords> records(Optional<String> group) {
        return group.isEmpty()
                ? Optional.of(new PostgresOwnerRecords(pool))
                : group.filter(rows.erasure()::isInstalled).map(rows::records);
    }

    @Override
    public ItemErasure itemErasure() {
        return new PostgresErasure(options, pool);
    }

    @Override
    public Optional<RowErasure> rowErasure() {
        return Optional.of(rows.erasure());
    }

    @Override
    public List<String> warnings() {
        return pool.read(connection -> Stream.of(
                        Statements.list(connection, PostgresStatements.WARNINGS, row -> row.getString(1)),
                        PostgresStandbys.warnings(connection, ignoredSlots),
                        PostgresSchema.warnings(connection))
                .flatMap(List::stream)
                .toList());
    }

    /** Returns the name of the running server. */
    private String readClock() {
        return pool.read(connection -> {
            long sentNanos = System.nanoTime();
            return Statements.one(connection, PostgresStatements.NOW, row -> {
                clock().answered(row.getLong(1), sentNanos, System.nanoTime());
                return row.getString(2);
            });
        });
    }

    @Override
    public StoreClock clock() {
        return reads.clock();
    }

    @Override
    public void close() {
        standbys.close();
        commands.close();
        rows.close();
        pool.close();
    }

    private Size count(String sql) {
        return pool.read(connection ->
                Statements.one(connection, sql, row -> new Size(Math.max(0, row.getLong(1)), row.getLong(2))));
    }
}
