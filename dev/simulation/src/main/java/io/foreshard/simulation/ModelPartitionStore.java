package io.foreshard.simulation;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.CustomerStore;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.CommandRules;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Receipt;
import io.foreshard.core.store.ReceiptRules;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.RememberedReplies;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.Tracking;
import io.foreshard.core.store.WriteOutcome;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A partition store in memory: the rules of core and nothing else, so it shows what the real ones must do. Thread-safe, by
 * one lock.
 */
public final class ModelPartitionStore implements PartitionStore {

    private final PartitionId id;
    private final InstantSource clock;
    private final ModelReceipts receipts;
    private final StoreRules rules;
    private final Map<ItemId, ModelItem> items = new HashMap<>();
    private final Map<String, Home> customers;
    final ModelCustomers migrations;
    private final ModelListings listings;
    private final ModelChangeLog log = new ModelChangeLog();
    private @Nullable DefaultRule rule;
    private Horizon horizon = Horizon.NONE;
    private long starts;
    private long effects;

    /**
     * @param clock what expiry and the retry window are measured by
     * @param retryWindow how long a receipt is kept
     */
    public ModelPartitionStore(PartitionId id, InstantSource clock, Duration retryWindow) {
        this(id, clock, new ReceiptRules(retryWindow), StoreRules.CORE);
    }

    ModelPartitionStore(PartitionId id, InstantSource clock, ReceiptRules receipts, StoreRules rules) {
        this.id = id;
        this.clock = clock;
        this.receipts = new ModelReceipts(receipts, rules);
        this.rules = rules;
        this.migrations = new ModelCustomers(this, log, rules);
        this.customers = migrations.homes;
        this.listings = new ModelListings(id, items, customers, clock);
    }

    @Override
    public PartitionId id() {
        return id;
    }

    @Override
    public synchronized void initialize(DefaultRule given) {
        DefaultRule held = rule;
        if (held == null || given.epoch() > held.epoch()) {
            rule = given;
        } else if (given.epoch() == held.epoch() && !given.equals(held)) {
            throw new StoreException(
                    StoreException.Code.BROKEN,
                    "partition " + id + " holds another default rule of epoch " + given.epoch()
                            + ": expected a higher epoch for other partitions",
                    null);
        }
    }

    /** Returns a name that changes with each start and each restore. */
    synchronized String server() {
        return id + "/" + starts;
    }

    @Override
    public BatchId beginBatch(UUID sender, long number) {
        return new BatchId(sender, number, server(), System.nanoTime(), clock.millis());
    }

    @Override
    public synchronized List<WriteOutcome> apply(BatchId batch, List<Write> writes) {
        PartitionStore.requireBatch(writes);
        return asBatch(
                batch,
                writes,
                () -> new ModelBatch(this, rules, clock.millis(), (_, apply) -> apply.get()).judge(writes));
    }

    /** Does the work of a batch if that may still be applied, and keeps its receipt. */
    synchronized List<WriteOutcome> asBatch(BatchId batch, List<Write> writes, Supplier<List<WriteOutcome>> work) {
        if (receipts.isLate(batch, clock.millis())) {
            return Collections.nCopies(writes.size(), WriteOutcome.notTried());
        }
        if (!receipts.admits(batch)) {
            throw new StoreException(StoreException.Code.OUTCOME_UNKNOWN, "it has a receipt of this batch", null);
        }
        long effectsBefore = effects;
        List<WriteOutcome> outcomes = work.get();
        if (effects > effectsBefore) {
            receipts.note(
                    batch,
                    IntStream.range(0, writes.size())
                            .mapToObj(i -> kept(writes.get(i), outcomes.get(i)))
                            .toList());
        }
        return outcomes;
    }

    private static WriteOutcome kept(Write write, WriteOutcome outcome) {
        return outcome instanceof WriteOutcome.Accepted accepted
                ? new WriteOutcome.Accepted(
                        RememberedReplies.toKeep(write.mutation(), accepted.reply(), Bytes::hashCode),
                        accepted.version(),
                        accepted.expiresAtMillis(),
                        false)
                : WriteOutcome.notTried();
    }

    @Override
    public synchronized List<WriteOutcome> inquire(BatchId batch, List<Write> writes) {
        List<WriteOutcome> kept = receipts.rules.resolve(batch, writes.size(), find(batch));
        return IntStream.range(0, writes.size())
                .mapToObj(i -> RememberedReplies.restore(writes.get(i), kept.get(i), this, Bytes::hashCode))
                .toList();
    }

    /** The store's part of an inquiry. */
    synchronized Receipt.Found find(BatchId batch) {
        return new Receipt.Found(receipts.inquire(batch), clock.millis(), server());
    }

    /** Whether the write is refused only because it would create its customer. */
    synchronized boolean isOfUnknownCustomer(Write write) {
        return write.onlyIfKnown()
                && rules.refusalOfWrite(id, item(write.item()).effective(), write.epoch())
                        .isEmpty()
                && listKnown(write.item().customerId(), Optional.empty(), 1).isEmpty();
    }

    /**
     * The first half of a write, for a caller that models writes in flight: role and epoch are judged. What was admitted is
     * to be applied before any freeze is answered.
     *
     * @return why it is refused, or empty if it is admitted
     */
    synchronized Optional<Refusal> admit(ItemId item, long epoch) {
        ModelItem held = item(item);
        Optional<Refusal> refusal = rules.refusalOfWrite(id, held.effective(), epoch);
        if (refusal.isEmpty()) {
            held.becomeOwnedBy(OwnerRules.afterWrite(held.own()));
        }
        return refusal;
    }

    /** The second half of a write: its effect, judged no more. */
    synchronized WriteOutcome.Accepted applyAdmitted(Write write) {
        return applyAdmitted(write, clock.millis());
    }

    WriteOutcome.Accepted applyAdmitted(Write write, long nowMillis) {
        ModelItem held = item(write.item());
        long before = held.version();
        boolean isLogged = Tracking.isLogged(held.tracked(), before == 0, write);
        WriteOutcome.Accepted accepted = held.write(rules.toApply(write.mutation()), nowMillis, horizon.versionFloor());
        if (held.version() > before) {
            effects++;
            if (isLogged) {
                log.append(ChangeLogPage.Kind.WRITE, write.item(), write.epoch(), held.version());
            }
            if (migrations.isMigrating(held)) {
                migrations.noteWrite(write.item());
                held.untrack();
                return new WriteOutcome.Accepted(
                        accepted.reply(), accepted.version(), accepted.expiresAtMillis(), false);
            }
        }
        return accepted;
    }

    /** Under the lock, or for the simulation with its one thread. */
    ModelItem item(ItemId item) {
        return items.computeIfAbsent(item, key -> new ModelItem(item, own -> effective(item, own)));
    }

    /** Returns the version that a client is answered. */
    synchronized long versionOf(ItemId item) {
        return item(item).versionOr(horizon.versionFloor());
    }

    /** The process starts again over what it kept durably. */
    synchronized void restart() {
        starts++;
        items.values().forEach(held -> held.becomeOwnedBy(rules.afterRestart(held.own())));
    }

    synchronized Optional<Home> customer(String customerId) {
        return Optional.ofNullable(customers.get(customerId));
    }

    synchronized void setCustomer(String customerId, Home home) {
        migrations.set(customerId, Optional.of(home));
    }

    /** Returns a step that takes all items and customers back to their present state. */
    synchronized Runnable backUp() {
        List<ModelItem> keptItems = items.values().stream().map(ModelItem::copy).toList();
        Runnable keptCustomers = migrations.backUp();
        Horizon keptHorizon = horizon;
        Runnable keptReceipts = receipts.backUp();
        return () -> {
            starts++;
            keptReceipts.run();
            horizon = keptHorizon;
            items.clear();
            keptItems.stream().map(ModelItem::copy).forEach(this::restore);
            keptCustomers.run();
        };
    }

    /** Returns to an earlier state of one item. */
    synchronized void restore(ModelItem backup) {
        items.put(backup.id, backup);
    }

    @Override
    public synchronized List<ReadOutcome> read(List<Located> located) {
        if (located.size() > MAX_READS) {
            throw new IllegalArgumentException(located.size() + " reads in one call: at most " + MAX_READS);
        }
        return located.stream().map(this::read).toList();
    }

    @Override
    public synchronized ReadOutcome readShadow(ItemId item) {
        return item(item).readShadow(clock.millis());
    }

    @Override
    public synchronized Held inspect(ItemId item) {
        ModelItem held = item(item);
        return new Held(held.own(), held.effective(), held.snapshot(), held.shadowReads(), held.isTied(clock.millis()));
    }

    @Override
    public synchronized CommandOutcome execute(ItemId item, StoreCommand command) {
        ModelItem held = item(item);
        if (horizon.refuses(held.own(), command) && !rules.has(Bug.LATE_COMMAND_PASSES_HORIZON)) {
            return new CommandOutcome(false, held.own(), held.version());
        }
        CommandRules.Decision decision = rules.decide(held.own(), held.effective(), held.version(), command);
        if (decision.done()) {
            held.obey(decision, command);
        }
        if (decision.logsFreeze()) {
            log.append(ChangeLogPage.Kind.FREEZE, item, held.own().epoch(), held.version());
        }
        // Real stores leave out large copies only.
        Optional<ItemSnapshot> finalCopy = decision.done()
                        && command instanceof StoreCommand.Freeze freeze
                        && freeze.knownVersion() != held.version()
                ? held.snapshot()
                : Optional.empty();
        return new CommandOutcome(decision.done(), held.own(), held.version(), finalCopy);
    }

    @Override
    public synchronized boolean assignCustomer(String customerId, Home home) {
        Optional<Home> known = Optional.ofNullable(customers.get(customerId));
        if (known.filter(home::equals).isPresent()) {
            return true;
        }
        if (!OwnerRules.mayAssign(home, known, rule()) || isTooLate(home)) {
            return false;
        }
        List<ItemId> obstacle = listKnown(customerId, Optional.empty(), 1);
        if (obstacle.isEmpty()) {
            customers.put(customerId, home);
        } else if (item(obstacle.get(0)).own().role() == Role.INHERIT
                && !rules.has(Bug.REFUSED_ASSIGNMENT_PINS_NOTHING)) {
            var _ = pinItems(obstacle);
        }
        return obstacle.isEmpty();
    }

    @Override
    public synchronized boolean handOverCustomer(String customerId, Home next) {
        Optional<Home> known = Optional.ofNullable(customers.get(customerId));
        if (OwnerRules.mayHandOver(id, customerId, next, known, rule()) && !isTooLate(next)) {
            customers.put(customerId, next);
        }
        return next.equals(customers.get(customerId));
    }

    @Override
    public synchronized void keepItems(List<ItemId> kept, long epoch, Home next) {
        kept.stream()
                .filter(item -> next.equals(customers.get(item.customerId())) || rules.has(Bug.LATE_KEEP_OBEYED))
                .map(this::item)
                .forEach(held -> held.becomeOwnedBy(rules.kept(held.own(), held.version(), epoch)));
    }

    @Override
    public synchronized void disownItems(List<ItemId> disowned, Home next) {
        disowned.stream()
                .filter(item -> !isTooLate(next))
                .filter(item -> rules.has(Bug.LATE_DISOWN_OBEYED)
                        || !customers.containsKey(item.customerId())
                        || customers.get(item.customerId()).epoch() < next.epoch())
                .map(this::item)
                .forEach(held -> held.becomeOwnedBy(OwnerRules.disowned(held.own(), held.version())));
    }

    private boolean isTooLate(Home next) {
        return horizon.refusesChange(next.epoch()) && !rules.has(Bug.LATE_HOME_PASSES_HORIZON);
    }

    @Override
    public synchronized List<ItemId> listKnown(String customerId, Optional<String> afterItemId, int limit) {
        return listings.known(customerId, afterItemId, limit);
    }

    @Override
    public synchronized List<Listed> list(String customerId, Optional<String> afterItemId, int limit) {
        return listings.present(customerId, afterItemId, limit);
    }

    @Override
    public synchronized ItemPage listAll(String cursor, int limit) {
        return listings.all(cursor, limit);
    }

    @Override
    public synchronized Size size() {
        return listings.size();
    }

    @Override
    public synchronized ChangeLogPage changesSince(long sequence, int limit) {
        PartitionStore.requirePage(limit);
        return log.since(sequence, limit, clock.millis());
    }

    @Override
    public synchronized long endOfChangeLog() {
        return log.end();
    }

    @Override
    public synchronized void trim(long belowSequence) {
        log.trim(belowSequence);
        receipts.trim(clock.millis());
    }

    /** Looks at all records in one call. */
    @Override
    public synchronized Sweep sweep(String cursor, int limit, Duration forgetAfter) {
        int erased = 0;
        int forgotten = 0;
        for (ModelItem held : List.copyOf(items.values())) {
            erased += !migrations.isMigrating(held) && held.eraseIfExpired(clock.millis()) ? 1 : 0;
            forgotten += forgetIfDue(held.id, forgetAfter) ? 1 : 0;
        }
        return new Sweep(erased, forgotten, ItemPage.END, Optional.of(Duration.ZERO));
    }

    /** Returns whether the record is gone. */
    synchronized boolean forgetIfDue(ItemId item, Duration after) {
        ModelItem held = item(item);
        OwnerRecord inherited = effective(item, OwnerRecord.NONE);
        boolean isHome = inherited.role() == Role.OWNER
                && (!migrations.isMigrating(held) || rules.has(Bug.COPYING_HOME_FORGETS));
        if (!rules.hasEnded(held, isHome) || held.sinceEnd(clock.millis()).compareTo(after) < 0) {
            return false;
        }
        items.remove(item);
        if (!rules.has(Bug.NO_VERSION_FLOOR)) {
            horizon = horizon.atLeast(new Horizon(0, 0, ForgettingRules.floorAfter(0, held.version())));
        }
        if (!rules.has(Bug.FORGETTING_LOGS_NOTHING)) {
            log.append(ChangeLogPage.Kind.FREEZE, item, inherited.epoch(), held.version());
        }
        return true;
    }

    @Override
    public RecordRemoval removal() {
        return new ModelRemoval(this, items, customers, log, clock, rules);
    }

    @Override
    public CustomerStore customers() {
        return migrations;
    }

    synchronized Horizon raiseHorizon(Horizon atLeast) {
        horizon = horizon.atLeast(atLeast);
        migrations.removeFencesUpTo(horizon.moves());
        return horizon;
    }

    @Override
    public void close() {
        // Holds nothing but memory.
    }

    private ReadOutcome read(Located located) {
        ModelItem held = item(located.item());
        return rules.refusalOfRead(id, held.effective(), located.epoch())
                .<ReadOutcome>map(ReadOutcome.Refused::new)
                .orElseGet(() -> ModelReads.asRequested(
                        located,
                        held.read(
                                clock.millis(),
                                OptionalLong.empty(),
                                horizon.versionFloor(),
                                located.tracks()
                                        && (!migrations.isMigrating(held) || rules.has(Bug.TRACKED_DURING_COPY))
                                        && held.track())));
    }

    private OwnerRecord effective(ItemId item, OwnerRecord own) {
        Optional<Home> customer = Optional.ofNullable(customers.get(item.customerId()));
        return OwnerRules.effective(id, item.customerId(), own, customer, rule());
    }

    DefaultRule rule() {
        DefaultRule held = rule;
        if (held == null) {
            throw new StoreException(
                    StoreException.Code.UNREACHABLE,
                    "partition " + id + " was not reached yet since this process started",
                    null);
        }
        return held;
    }
}
