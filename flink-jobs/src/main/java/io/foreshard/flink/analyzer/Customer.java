package io.foreshard.flink.analyzer;

import io.foreshard.analysis.CustomerContext;
import io.foreshard.analysis.Due;
import io.foreshard.analysis.TrackedItem;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.mobility.RunSamples;
import io.foreshard.core.placement.CustomerKeys;
import io.foreshard.flink.state.BoundedVisits;
import io.foreshard.flink.state.CachedValueState;
import io.foreshard.flink.state.StateCache;
import io.foreshard.flink.wire.MapChanges;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.ShardMapChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongToIntFunction;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.TimerService;
import org.jspecify.annotations.Nullable;

/** The customer of Flink's current key, with one timer for the item that is due first. What is changed has to be {@link #save saved}. */
final class Customer {

    static final ValueStateDescriptor<CustomerAgenda> AGENDA =
            new ValueStateDescriptor<>("agenda", CustomerAgenda.TYPE);

    /** One in so many is forgotten when there are too many, the least recently used first: so that looking for them is rare. */
    private static final int FORGOTTEN_SHARE = 16;

    private static final Comparator<Map.Entry<String, Due>> BY_AGE = Comparator.comparingLong(
                    (Map.Entry<String, Due> item) -> item.getValue().lastAccessMillis())
            .thenComparing(Map.Entry::getKey);

    final String id;
    private final Store store;

    private CustomerAgenda saved;
    private DueTimes dues;
    private long timerMillis;
    private int delayMillis;
    private long revision;
    private boolean mapped;
    private @Nullable Home commonHome;
    private @Nullable RunSamples samples;

    private Customer(String id, Store store, CustomerAgenda agenda) {
        this.id = id;
        this.store = store;
        saved = agenda;
        dues = agenda.items().open(store.index);
        timerMillis = agenda.timerMillis();
        delayMillis = agenda.delayMillis();
        revision = agenda.revision();
        mapped = agenda.mapped();
        commonHome = agenda.commonHome();
    }

    /** Flink's state of all customers. */
    static final class Store {

        private final StateCache cache;
        private final CachedValueState<CustomerAgenda> agendas;
        private final int maxListedItems;
        private final IndexedDueTimes.IndexState index;
        private final TrackedItemStore items;

        /**
         * The shard map's entries, of items and of the customer. Kept as long as the map keeps them, since they are the exceptions. A removed
         * entry stays with its revision while its item is known, so that an older change cannot bring it back.
         */
        private final MapState<String, ShardMapChange> itemEntries;

        private final CachedValueState<ShardMapChange> entry;

        /** Holds {@link RunSamples#due} while it is above 0. */
        private final CachedValueState<Integer> dueSamples;

        Store(RuntimeContext context, StateLimits limits) {
            cache = new StateCache(context, limits.cachedEntries());
            agendas = cache.valueState(AGENDA);
            maxListedItems = limits.listedItems();
            index = new IndexedDueTimes.IndexState(context, cache);
            items = new TrackedItemStore(context, cache);
            RecordType<ShardMapChange> change = RecordType.ofRecord(ShardMapChange.class);
            itemEntries = context.getMapState(new MapStateDescriptor<>("item-entries", Types.STRING, change));
            entry = cache.valueState(new ValueStateDescriptor<>("customer-entry", change));
            dueSamples = cache.valueState(new ValueStateDescriptor<>("due-samples", Types.INT));
        }

        /** @param customerId the current key */
        Customer get(String customerId) throws Exception {
            cache.setCurrentKey(customerId);
            return new Customer(customerId, this, Objects.requireNonNullElse(agendas.value(), CustomerAgenda.EMPTY));
        }
    }

    /** The item's own entry, else its customer's, else the rule. For most customers, the agenda says which it is. */
    Home homeOf(ItemId item, DefaultRule rule) throws Exception {
        if (!mapped) {
            return rule.homeOf(item);
        }
        if (commonHome != null) {
            return rule.isOfTables(item) ? rule.homeOf(item) : commonHome;
        }
        Optional<Home> own = MapCheck.home(store.itemEntries.get(item.itemId()));
        Optional<Home> found = own.isPresent() || rule.isOfTables(item) ? own : MapCheck.home(store.entry.value());
        return found.orElseGet(() -> rule.homeOf(item));
    }

    /** Returns what the runs of the customer's items say about it, or empty if it has too few items to be moved as a whole. */
    Optional<CustomerContext> context(DefaultRule rule) throws Exception {
        if (itemCount() < CustomerKeys.MIN_COUNT) {
            return Optional.empty();
        }
        if (samples == null) {
            samples = new RunSamples(storedSamples());
        }
        Optional<Home> own = mapped ? MapCheck.home(store.entry.value()) : Optional.empty();
        return Optional.of(new CustomerContext(own.orElseGet(() -> rule.homeOf(id)), samples));
    }

    private int storedSamples() throws Exception {
        return Objects.requireNonNullElse(store.dueSamples.value(), 0);
    }

    /** Stores a change of the shard map; false if a newer one of this entry is known. */
    boolean apply(ShardMapChange change) throws Exception {
        boolean ofItem = change.getScope() == MapScope.ITEM;
        ShardMapChange known = ofItem ? store.itemEntries.get(change.getItemId()) : store.entry.value();
        boolean isNews = MapChanges.isFromTombstone(change)
                ? MapCheck.home(known).isPresent()
                : known == null || known.getRevision() < change.getRevision();
        if (!isNews) {
            return false;
        }
        mapped = true;
        if (ofItem) {
            store.itemEntries.put(change.getItemId(), change);
        } else {
            store.entry.update(change);
        }
        boolean holdsForAll = !ofItem && store.itemEntries.isEmpty();
        commonHome = holdsForAll ? MapCheck.home(change).orElse(null) : null;
        return true;
    }

    /** {@link CustomerAgenda#NO_TIMER} if there are no items. */
    long earliestDue() {
        return dues.earliest();
    }

    /** Whether an item is due before the timer fires. */
    boolean isUntimed() {
        return earliestDue() < timerMillis;
    }

    /** Notes the {@linkplain DirectiveState#revision revision of the directives}, and returns whether it is new to this customer. */
    boolean takeRevision(long latest) {
        boolean isNew = latest != revision;
        revision = latest;
        return isNew;
    }

    /** Makes the items due at a window's end at the latest. No window gains more than one step of them, so a large customer takes several. */
    void advanceTo(long firstMillis, long windowMillis) throws Exception {
        int advanced = 0;
        for (Map.Entry<String, Due> item : dues.all().entrySet()) {
            long dueMillis = firstMillis + advanced / BoundedVisits.ITEMS_PER_STEP * windowMillis;
            if (item.getValue().millis() > dueMillis) {
                dues.put(item.getKey(), item.getValue().at(dueMillis));
                advanced++;
            }
        }
    }

    int itemCount() {
        return dues.size();
    }

    List<String> itemIds() throws Exception {
        return new ArrayList<>(dues.all().keySet());
    }

    /** Items that are due at a time, in the order of their names. */
    List<String> dueAt(long millis) throws Exception {
        return dues.dueAt(millis);
    }

    /** Null if the item is not known. */
    @Nullable
    Due dueOf(String itemId) throws Exception {
        return dues.get(itemId);
    }

    /** An item that is known, to be {@link #put} if it is changed. */
    TrackedItem item(String itemId) throws Exception {
        return store.items.get(itemId);
    }

    /** Returns a copy of an item that is known, whose changes have no effect. */
    TrackedItem copyOf(String itemId) throws Exception {
        return store.items.copyOf(itemId);
    }

    void put(String itemId, TrackedItem item, Due due) throws Exception {
        store.items.put(itemId, item);
        schedule(itemId, due);
    }

    void schedule(String itemId, Due due) throws Exception {
        dues.put(itemId, due);
    }

    void forget(String itemId) throws Exception {
        dues.remove(itemId);
        store.items.remove(itemId);
        if (mapped) {
            forgetEntryIfRemoved(itemId);
        }
    }

    /** Forgets all items. The entries that the shard map still has are kept, since a customer of the same id would live there. */
    void erase() throws Exception {
        dues = new ListedDueTimes(Map.of());
        store.items.clear();
        store.index.clear();
        for (ShardMapChange entry : entries()) {
            forgetIfRemoved(entry);
        }
    }

    /** Returns the latest change of each entry that is known, those of the items first. */
    List<ShardMapChange> entries() throws Exception {
        List<ShardMapChange> entries = new ArrayList<>();
        store.itemEntries.values().forEach(entries::add);
        Optional.ofNullable(store.entry.value()).ifPresent(entries::add);
        return entries;
    }

    /** Drops the entry that a change is about if it has left the shard map. */
    void forgetIfRemoved(ShardMapChange change) throws Exception {
        if (change.getScope() == MapScope.ITEM) {
            forgetEntryIfRemoved(change.getItemId());
        } else if (MapCheck.home(store.entry.value()).isEmpty()) {
            store.entry.clear();
            mapped = !store.itemEntries.isEmpty();
        }
    }

    private void forgetEntryIfRemoved(@Nullable String itemId) throws Exception {
        ShardMapChange known = store.itemEntries.get(itemId);
        if (known != null && MapCheck.home(known).isEmpty()) {
            store.itemEntries.remove(itemId);
            mapped = store.entry.value() != null || !store.itemEntries.isEmpty();
        }
    }

    /** Returns the ids of at most so many items, the most recently used one first. */
    List<String> usedLast(int limit) throws Exception {
        return dues.all().entrySet().stream()
                .sorted(BY_AGE.reversed())
                .limit(limit)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the least recently used items, which have to be forgotten because the customer has too many. */
    List<String> surplus(int maximumItems) throws Exception {
        if (dues.size() <= maximumItems) {
            return List.of();
        }
        List<String> byAge = dues.all().entrySet().stream()
                .sorted(BY_AGE)
                .map(Map.Entry::getKey)
                .toList();
        int forgotten = Math.min(Math.max(1, maximumItems / FORGOTTEN_SHARE), byAge.size() - 1);
        return byAge.subList(0, forgotten);
    }

    void timerFired() {
        timerMillis = CustomerAgenda.NO_TIMER;
    }

    /**
     * Saves the customer, and sets the timer. A window ends one millisecond before its end: watermark t means that nothing up to t is to come.
     *
     * @param delayOf returns the delay of a new timer for a window's end
     */
    void save(TimerService timers, LongToIntFunction delayOf) throws Exception {
        long due = earliestDue();
        if (due != timerMillis) {
            if (timerMillis != CustomerAgenda.NO_TIMER) {
                timers.deleteEventTimeTimer(timerMillis - 1 + delayMillis);
            }
            if (due != CustomerAgenda.NO_TIMER) {
                delayMillis = delayOf.applyAsInt(due);
                timers.registerEventTimeTimer(due - 1 + delayMillis);
            }
            timerMillis = due;
        }
        save();
    }

    /** Leaves the timer as it is. Most accesses do not change the agenda, which is then not written. */
    void save() throws Exception {
        saveSamples();
        if (dues instanceof ListedDueTimes && dues.size() > store.maxListedItems) {
            dues = IndexedDueTimes.of(store.index, dues.all());
        }
        // Without items there is nothing to catch up, so a new revision causes no write.
        long storedRevision = dues.size() == 0 ? 0 : revision;
        CustomerAgenda agenda =
                new CustomerAgenda(timerMillis, delayMillis, storedRevision, mapped, commonHome, dues.save());
        if (agenda.equals(saved)) {
            return;
        }
        saved = agenda;
        if (dues.size() == 0) {
            store.dueSamples.clear();
        }
        if (dues.size() == 0 && !mapped) {
            store.agendas.clear();
        } else {
            store.agendas.update(agenda);
        }
    }

    private void saveSamples() throws Exception {
        if (samples == null || samples.due() == storedSamples()) {
            return;
        }
        if (samples.due() == 0 || dues.size() == 0) {
            store.dueSamples.clear();
        } else {
            store.dueSamples.update(samples.due());
        }
    }
}
