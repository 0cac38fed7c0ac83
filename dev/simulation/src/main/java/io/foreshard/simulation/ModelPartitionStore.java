package io.foreshard.simulation;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.CommandRules;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A partition store in memory: the rules of core and nothing else, so it shows what the real ones must do. Thread-safe, by
 * one lock.
 */
public final class ModelPartitionStore implements PartitionStore {

    private static final Comparator<String> BY_UTF8_BYTES = Comparator.comparing(text -> Bytes.utf8(text));

    private static final Comparator<ModelItem> BY_ID = Comparator.comparing((ModelItem held) -> held.id.customerId())
            .thenComparing(held -> held.id.itemId(), BY_UTF8_BYTES);

    private final PartitionId id;
    private final InstantSource clock;
    private final Duration retryWindow;
    private final StoreRules rules;
    private final Map<ItemId, ModelItem> items = new HashMap<>();
    private final Map<String, Home> customers = new HashMap<>();
    private final ModelChangeLog log = new ModelChangeLog();
    private @Nullable DefaultRule rule;
    private Horizon horizon = Horizon.NONE;

    /**
     * @param clock what expiry and the retry window are measured by
     * @param retryWindow how long an operation is remembered at least
     */
    public ModelPartitionStore(PartitionId id, InstantSource clock, Duration retryWindow) {
        this(id, clock, retryWindow, StoreRules.CORE);
    }

    ModelPartitionStore(PartitionId id, InstantSource clock, Duration retryWindow, StoreRules rules) {
        this.id = id;
        this.clock = clock;
        this.retryWindow = retryWindow;
        this.rules = rules;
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

    @Override
    public synchronized WriteOutcome applyOne(Write write) {
        return admit(write.item(), write.epoch())
                .<WriteOutcome>map(WriteOutcome.Refused::new)
                .orElseGet(() -> applyAdmitted(write));
    }

    @Override
    public synchronized List<WriteOutcome> apply(List<Write> writes) {
        PartitionStore.requireBatch(writes);
        Set<Write> unknown = writes.stream().filter(this::isOfUnknownCustomer).collect(Collectors.toSet());
        Iterator<WriteOutcome> others = PartitionStore.super
                .apply(writes.stream().filter(write -> !unknown.contains(write)).toList())
                .iterator();
        return writes.stream()
                .map(write -> unknown.contains(write)
                        ? new WriteOutcome.Refused(new Refusal.UnknownCustomer())
                        : others.next())
                .toList();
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
        ModelItem held = item(write.item());
        long before = held.version();
        WriteOutcome.Accepted accepted = held.write(
                write.operation(),
                rules.toApply(write.mutation()),
                write.mustBeRemembered(),
                clock.millis(),
                horizon.versionFloor());
        if (held.version() > before) {
            log.append(ChangeLogPage.Kind.WRITE, write.item(), write.epoch(), held.version());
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
        items.values().forEach(held -> held.becomeOwnedBy(rules.afterRestart(held.own())));
    }

    synchronized Optional<Home> customer(String customerId) {
        return Optional.ofNullable(customers.get(customerId));
    }

    synchronized void setCustomer(String customerId, Home home) {
        customers.put(customerId, home);
    }

    /** Returns a step that takes all items and customers back to their present state. */
    synchronized Runnable backUp() {
        List<ModelItem> keptItems = items.values().stream().map(ModelItem::copy).toList();
        Map<String, Home> keptCustomers = Map.copyOf(customers);
        Horizon keptHorizon = horizon;
        return () -> {
            horizon = keptHorizon;
            items.clear();
            keptItems.stream().map(ModelItem::copy).forEach(this::restore);
            customers.clear();
            customers.putAll(keptCustomers);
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
    public synchronized Held inspect(ItemId item, long operationsAfter) {
        ModelItem held = item(item);
        return new Held(held.own(), held.effective(), snapshot(held, operationsAfter), held.shadowReads());
    }

    private Optional<ItemSnapshot> snapshot(ModelItem held, long operationsAfter) {
        return held.snapshot(clock.millis() - retryWindow.toMillis()).map(copy -> copy.without(operationsAfter));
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
                ? snapshot(held, freeze.knownVersion())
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
        PartitionStore.requirePage(limit);
        return itemsOf(customerId)
                .filter(held -> BY_UTF8_BYTES.compare(held.id.itemId(), afterItemId.orElse("")) > 0)
                .filter(held -> held.version() > 0 || held.own().role() != Role.INHERIT)
                .sorted(BY_ID)
                .limit(limit)
                .map(held -> held.id)
                .toList();
    }

    @Override
    public synchronized List<Listed> list(String customerId, Optional<String> afterItemId, int limit) {
        PartitionStore.requirePage(limit);
        long now = clock.millis();
        return itemsOf(customerId)
                .filter(held -> BY_UTF8_BYTES.compare(held.id.itemId(), afterItemId.orElse("")) > 0)
                .filter(held -> held.content().at(now).value().isPresent())
                .sorted(BY_ID)
                .limit(limit)
                .map(ModelPartitionStore::listed)
                .toList();
    }

    /** Whole customers, one after the other. */
    @Override
    public synchronized ItemPage listAll(String cursor, int limit) {
        PartitionStore.requirePage(limit);
        List<Listed> left = items.values().stream()
                .filter(held -> held.id.customerId().compareTo(cursor) > 0)
                .filter(held -> held.content().value().isPresent())
                .sorted(BY_ID)
                .map(ModelPartitionStore::listed)
                .toList();
        if (left.size() < limit) {
            return new ItemPage(left, ItemPage.END);
        }
        String last = left.get(limit - 1).item().customerId();
        Stream<Listed> page =
                left.stream().takeWhile(listed -> listed.item().customerId().compareTo(last) <= 0);
        return new ItemPage(page.toList(), last);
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
        long before = clock.millis() - retryWindow.toMillis();
        items.values().forEach(held -> held.forgetOperationsBefore(before));
    }

    /** Looks at all records in one call. */
    @Override
    public synchronized Sweep sweep(String cursor, int limit, Duration forgetAfter) {
        int erased = 0;
        int forgotten = 0;
        for (ModelItem held : List.copyOf(items.values())) {
            erased += held.eraseIfExpired(clock.millis()) ? 1 : 0;
            forgotten += forgetIfDue(held.id, forgetAfter) ? 1 : 0;
        }
        return new Sweep(erased, forgotten, ItemPage.END, Optional.of(Duration.ZERO));
    }

    /** Returns whether the record is gone. */
    synchronized boolean forgetIfDue(ItemId item, Duration after) {
        ModelItem held = item(item);
        OwnerRecord inherited = effective(item, OwnerRecord.NONE);
        if (!rules.hasEnded(held, inherited.role() == Role.OWNER)
                || !rules.isDue(held.sinceEnd(clock.millis()), after, held.operationIds())) {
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

    synchronized Horizon raiseHorizon(Horizon atLeast) {
        horizon = horizon.atLeast(atLeast);
        return horizon;
    }

    @Override
    public synchronized Size size() {
        long now = clock.millis();
        List<ItemValue> present = items.values().stream()
                .flatMap(held -> held.content().at(now).value().stream())
                .toList();
        return new Size(
                present.size(), present.stream().mapToLong(ItemValue::size).sum());
    }

    @Override
    public void close() {
        // Holds nothing but memory.
    }

    private ReadOutcome read(Located located) {
        ModelItem held = item(located.item());
        return rules.refusalOfRead(id, held.effective(), located.epoch())
                .<ReadOutcome>map(ReadOutcome.Refused::new)
                .orElseGet(() -> held.read(clock.millis(), OptionalLong.empty(), horizon.versionFloor()));
    }

    private static Listed listed(ModelItem held) {
        long bytes = held.content().value().map(ItemValue::size).orElse(0L);
        return new Listed(held.id, held.own().role(), held.version(), bytes);
    }

    private OwnerRecord effective(ItemId item, OwnerRecord own) {
        Optional<Home> customer = Optional.ofNullable(customers.get(item.customerId()));
        return OwnerRules.effective(id, item.customerId(), own, customer, rule());
    }

    private DefaultRule rule() {
        DefaultRule held = rule;
        if (held == null) {
            throw new StoreException(
                    StoreException.Code.UNREACHABLE,
                    "partition " + id + " was not reached yet since this process started",
                    null);
        }
        return held;
    }

    private Stream<ModelItem> itemsOf(String customerId) {
        return items.values().stream().filter(held -> held.id.customerId().equals(customerId));
    }
}
