package io.foreshard.partitions.redis;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.CustomerStore;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.core.store.StoreClock;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ItemErasure;
import io.foreshard.partitions.OperationIds;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.Stamps;
import io.foreshard.partitions.Standbys;
import io.foreshard.partitions.StoreConversion;
import io.foreshard.partitions.StorePing;
import io.foreshard.partitions.Trimming;
import io.foreshard.partitions.calls.BatchQueue;
import io.foreshard.partitions.calls.KnownRule;
import io.foreshard.partitions.calls.WriteSender;
import io.foreshard.partitions.codec.RuleText;
import io.foreshard.partitions.redis.RedisConnections.Call;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition in a Redis (one primary, not a cluster) of its own. One script call for each operation: scripts run one by
 * one, so a freeze has nothing to drain. Thread-safe.
 */
public final class RedisPartitionStore implements AsyncPartitionStore {

    private static final Logger LOG = LoggerFactory.getLogger(RedisPartitionStore.class);
    /** A store with a higher version is refused. */
    static final int SCHEMA = 3;

    /** Release 0.6 can still use a store of this version. One with a lower version lacks a step of {@code foreshard init}. */
    static final int MIN_SCHEMA = 2;

    private static final long ANY_SIZE = Long.MAX_VALUE;

    /** The cursor with which a {@code SCAN} begins, and which it answers at its end. */
    static final String SCAN_BOUND = "0";

    private final PartitionOptions options;
    private final RedisConnections connections;
    private final StoreClock clock = new StoreClock();
    private final RedisAnswers answers;
    private final RedisTrimming trimming;
    private final OperationIds operationIds;
    private final KnownRule rule;
    private final WriteSender writes;
    private final Standbys standbys;

    /** Opens no connection yet: a store that is down is reported by the first operation. */
    public RedisPartitionStore(PartitionOptions options) {
        this.options = options;
        this.connections = new RedisConnections(options);
        this.answers = new RedisAnswers(options);
        this.trimming = new RedisTrimming(connections);
        this.rule =
                new KnownRule(options, () -> answers.rule(connections.read(RedisScripts.READ, reading("", ANY_SIZE))));
        this.writes = new WriteSender(options, rule, clock, new RedisWrites(options, connections, this::readClock));
        this.operationIds = new OperationIds(options, new RedisConversion(connections));
        this.standbys = new Standbys(options, () -> connections.ask(RedisReplicas::progress), InstantSource.system());
    }

    @Override
    public PartitionId id() {
        return options.id();
    }

    @Override
    public void initialize(DefaultRule given) {
        warnings().forEach(warning -> LOG.warn("partition {} ({}) {}", id(), options.address(), warning));
        String partitions = RuleText.partitions(given);
        RedisRows held = RedisRows.of(connections.write(
                RedisScripts.INITIALIZE,
                new ScriptArguments()
                        .text(id().name())
                        .number(SCHEMA)
                        .number(given.epoch())
                        .text(partitions)));
        if (!held.text(0).equals(id().name())) {
            throw answers.broken("shares its database with partition " + held.text(0)
                    + "; expected a database of its own for each partition");
        }
        if (held.number(1) > SCHEMA) {
            throw answers.broken("has schema version " + held.text(1) + "; expected " + SCHEMA
                    + ": run the release that wrote it, or a newer one");
        }
        if (held.number(2) == given.epoch() && !held.text(3).equals(partitions)) {
            throw answers.broken("holds another default rule of epoch " + given.epoch() + " (" + held.text(3)
                    + "); expected a higher epoch for other partitions");
        }
        rule.set(RuleText.parse(held.number(2), held.text(3)));
        writes.greet();
    }

    @Override
    public Optional<DefaultRule> heldRule() {
        return connections.ask(client -> client.exists("fs:meta")) ? Optional.of(rule.read()) : Optional.empty();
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
        Optional<CommandOutcome> refused = refusalOfRows(command).or(() -> refusalOfCopy(command));
        if (refused.isPresent()) {
            return CompletableFuture.completedFuture(refused.get());
        }
        boolean urgent = command.kind().isUrgent();
        CompletableFuture<CommandOutcome> answer = rule.applyAsync(known -> execute(known, item, command, urgent));
        return command.kind() == StoreCommand.Kind.FREEZE ? operationIds.requireNone(item, answer) : answer;
    }

    /** Executes a command, in a shared pipeline if it and its answer are small. Returns empty if the store holds another rule. */
    private CompletableFuture<Optional<CommandOutcome>> execute(
            DefaultRule known, ItemId item, StoreCommand command, boolean urgent) {
        if (!isSmall(command)) {
            return executeAlone(known, item, command, urgent);
        }
        ScriptArguments arguments = RedisArguments.execute(id(), known, item, command, BatchQueue.MAX_SHARED_BYTES);
        return connections
                .shared(Call.command(arguments, urgent))
                .thenCompose(answer -> RedisAnswers.lacksCopy(answer, command)
                        ? executeAlone(known, item, command, urgent)
                        : CompletableFuture.completedFuture(answers.outcome(answer)));
    }

    private CompletableFuture<Optional<CommandOutcome>> executeAlone(
            DefaultRule known, ItemId item, StoreCommand command, boolean urgent) {
        ScriptArguments arguments = RedisArguments.execute(id(), known, item, command, ANY_SIZE);
        return connections.single(Call.command(arguments, urgent)).thenApply(answer -> answers.outcome(answer));
    }

    private static boolean isSmall(StoreCommand command) {
        return command.carried().map(ItemSnapshot::bytes).orElse(0L) <= BatchQueue.MAX_SHARED_BYTES;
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
        ScriptArguments arguments = RedisArguments.read(items, maxBytes);
        long sentNanos = System.nanoTime();
        RedisRows rows = connections.read(RedisScripts.READ_VALUES, arguments);
        clock.answered(rows.number(0), sentNanos, System.nanoTime());
        return answers.values(rows, items);
    }

    @Override
    public ReadOutcome readShadow(ItemId item) {
        return RedisAnswers.shadow(RedisRows.of(
                connections.write(RedisScripts.READ, reading("SHADOW", ANY_SIZE).item(item))));
    }

    @Override
    public CompletableFuture<Held> inspectAsync(ItemId item) {
        ScriptArguments small = reading("", BatchQueue.MAX_SHARED_BYTES).item(item);
        long sentNanos = System.nanoTime();
        return connections.shared(Call.read(RedisScripts.READ, small)).thenCompose(rows -> {
            clock.answered(rows.number(0), sentNanos, System.nanoTime());
            return answers.held(rows, item)
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> inspectLarge(item));
        });
    }

    @Override
    public CompletableFuture<Holding> holdingAsync(ItemId item) {
        return connections
                .shared(Call.read(RedisScripts.READ, reading("", 0).item(item)))
                .thenApply(rows -> answers.holding(rows, item));
    }

    @Override
    public Standbys standbys() {
        return standbys;
    }

    @Override
    public Optional<String> lackOfDurability() {
        return options.durability().lack();
    }

    private CompletableFuture<Held> inspectLarge(ItemId item) {
        ScriptArguments large = reading("", ANY_SIZE).item(item);
        return connections
                .single(Call.read(RedisScripts.READ, large))
                .thenApply(answer -> answers.held(answer, item).orElseThrow());
    }

    @Override
    public boolean assignCustomer(String customerId, Home home) {
        return !assignCustomers(Map.of(customerId, home)).isEmpty();
    }

    @Override
    public Set<String> assignCustomers(Map<String, Home> homes) {
        var _ = rule.get();
        ScriptArguments arguments = new ScriptArguments();
        homes.forEach((customerId, home) ->
                arguments.text(customerId).text(home.partition().name()).number(home.epoch()));
        RedisRows assigned = RedisRows.of(connections.write(RedisScripts.ASSIGN, arguments));
        return IntStream.range(0, assigned.size()).mapToObj(assigned::text).collect(Collectors.toSet());
    }

    @Override
    public boolean handOverCustomer(String customerId, Home next) {
        ScriptArguments arguments = new ScriptArguments()
                .text(customerId)
                .text(id().name())
                .text(rule.read().homeOf(customerId).partition().name())
                .text(next.partition().name())
                .number(next.epoch());
        return (Long) connections.write(RedisScripts.HAND_OVER, arguments) == 1;
    }

    @Override
    public void keepItems(List<ItemId> items, long epoch, Home next) {
        ScriptArguments arguments = new ScriptArguments()
                .number(epoch)
                .text(next.partition().name())
                .number(next.epoch());
        items.forEach(arguments::item);
        var _ = connections.write(RedisScripts.KEEP, arguments);
    }

    @Override
    public void disownItems(List<ItemId> items, Home next) {
        ScriptArguments arguments = new ScriptArguments().number(next.epoch());
        items.forEach(arguments::item);
        var _ = connections.write(RedisScripts.DISOWN, arguments);
    }

    @Override
    public List<ItemId> listKnown(String customerId, Optional<String> afterItemId, int limit) {
        PartitionStore.requirePage(limit);
        return customers().listKnown(customerId, afterItemId, limit);
    }

    @Override
    public List<Listed> list(String customerId, Optional<String> afterItemId, int limit) {
        PartitionStore.requirePage(limit);
        ScriptArguments page = new ScriptArguments()
                .text(customerId)
                .text(afterItemId.orElse(""))
                .number(limit);
        return answers.listed(connections.read(RedisScripts.LIST, page), 0, key -> new ItemId(customerId, key));
    }

    @Override
    public ItemPage listAll(String cursor, int limit) {
        PartitionStore.requirePage(limit);
        String from = cursor.equals(ItemPage.START) ? SCAN_BOUND : cursor;
        RedisRows rows = connections.read(
                RedisScripts.LIST_ALL, new ScriptArguments().text(from).number(limit));
        String next = rows.text(0).equals(SCAN_BOUND) ? ItemPage.END : rows.text(0);
        return new ItemPage(answers.listed(rows, 1, ItemId::parse), next);
    }

    @Override
    public CustomerPage listCustomers(String cursor, int limit) {
        PartitionStore.requirePage(limit);
        String from = cursor.equals(ItemPage.START) ? SCAN_BOUND : cursor;
        RedisRows rows = connections.read(
                RedisScripts.LIST_CUSTOMERS, new ScriptArguments().text(from).number(limit));
        return new CustomerPage(
                IntStream.range(1, rows.size()).mapToObj(rows::text).distinct().toList(),
                rows.text(0).equals(SCAN_BOUND) ? ItemPage.END : rows.text(0));
    }

    @Override
    public Map<String, Home> noteHomes(Map<String, Home> homes, long ruleEpoch, long since) {
        ScriptArguments arguments = new ScriptArguments().number(ruleEpoch).number(since);
        homes.forEach((customer, home) ->
                arguments.text(customer).text(home.partition().name()).number(home.epoch()));
        RedisRows rows = RedisRows.of(connections.write(RedisScripts.NOTE_HOMES, arguments));
        Map<String, Home> noted = new HashMap<>();
        for (int i = 0; i < rows.size(); i += 3) {
            noted.put(rows.text(i), new Home(new PartitionId(rows.text(i + 1)), rows.number(i + 2)));
        }
        if (noted.size() < homes.size()) {
            throw rule.changing();
        }
        return noted;
    }

    @Override
    public ChangeLogPage changesSince(long sequence, int limit) {
        PartitionStore.requirePage(limit);
        ScriptArguments page =
                new ScriptArguments().number(Math.max(0, sequence)).number(limit);
        return RedisChangeLog.page(connections.read(RedisScripts.CHANGES, page), sequence, limit);
    }

    @Override
    public long endOfChangeLog() {
        ScriptArguments noEntries = new ScriptArguments().number(Long.MAX_VALUE).number(1);
        return connections.read(RedisScripts.CHANGES, noEntries).number(1) + 1;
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
        ScriptArguments arguments = new ScriptArguments()
                .text(cursor.equals(ItemPage.START) ? SCAN_BOUND : cursor)
                .number(limit)
                .number(forgetAfter.toMillis());
        RedisRows answer = RedisRows.of(connections.write(RedisScripts.SWEEP, arguments));
        return new Sweep(
                (int) answer.number(1),
                (int) answer.number(2),
                answer.text(0).equals(SCAN_BOUND) ? ItemPage.END : answer.text(0),
                answer.text(3).isEmpty() ? Optional.empty() : Optional.of(Duration.ofMillis(answer.number(3))));
    }

    @Override
    public StoreConversion conversion() {
        return new RedisConversion(connections);
    }

    @Override
    public OperationIds operationIds() {
        return operationIds;
    }

    @Override
    public CustomerStore customers() {
        return new RedisCustomerStore(connections, answers);
    }

    @Override
    public RecordRemoval removal() {
        return new RedisRemoval(connections);
    }

    /** Items past their expiry count until they are erased. */
    @Override
    public Size size() {
        if (rule.isKnown()) { // a command may ask a store that it does not initialize
            readClock();
        }
        Map<String, String> counters = connections.ask(client -> client.hgetAll("fs:size"));
        return new Size(
                Long.parseLong(counters.getOrDefault("items", "0")),
                Long.parseLong(counters.getOrDefault("bytes", "0")));
    }

    /** Returns a mark that changes when a value gets an end, and with the size, which a copy that arrives or leaves changes. */
    @Override
    public String changeMark() {
        return endOfChangeLog() + " " + connections.ask(client -> client.hmget("fs:size", "items", "bytes", "endings"));
    }

    @Override
    public StorePing openPing(PartitionOptions.Timeouts timeouts) {
        return new RedisPing(options.withTimeouts(timeouts));
    }

    @Override
    public Stamps stamps() {
        return new RedisStamps(connections);
    }

    @Override
    public Optional<OwnerRecords> records(Optional<String> group) {
        return group.isEmpty() ? Optional.of(new RedisOwnerRecords(connections)) : Optional.empty();
    }

    @Override
    public ItemErasure itemErasure() {
        return new RedisErasure(options, connections);
    }

    @Override
    public List<String> warnings() {
        return connections.ask(client -> RedisRequirements.check(options, client));
    }

    /** Reads the store's clock by a read of no items, since every answer of that script carries the time. */
    private void readClock() {
        var _ = read(List.of());
    }

    @Override
    public StoreClock clock() {
        return clock;
    }

    @Override
    public void close() {
        standbys.close();
        connections.close();
    }

    /** Returns the first arguments of the reading script, to which the caller appends the items. */
    private static ScriptArguments reading(String mode, long most) {
        return new ScriptArguments().text(mode).number(most);
    }
}
