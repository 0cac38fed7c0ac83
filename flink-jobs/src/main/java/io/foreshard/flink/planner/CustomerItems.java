package io.foreshard.flink.planner;

import static java.util.Objects.requireNonNullElse;

import io.foreshard.core.ItemId;
import io.foreshard.core.placement.CustomerPlacement;
import io.foreshard.flink.state.CachedMapState;
import io.foreshard.flink.state.CachedValueState;
import io.foreshard.flink.state.CustomerQueue;
import io.foreshard.flink.state.StateCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.TimerService;

/**
 * The items of the customer at hand, in keyed state, with the event-time timers that wake them.
 *
 * <p>Only a <em>sweep</em> reads all items, at most twice per time to live. An item that is due before the next sweep has an entry in {@link ItemTimers}.
 * All others need none, and these include the residents in use. A customer without items leaves neither state nor timer. Not thread-safe.
 */
final class CustomerItems {

    private static final Comparator<Map.Entry<String, StoredItem>> BY_AGE = Comparator.comparingLong(
                    (Map.Entry<String, StoredItem> item) -> item.getValue().newsMillis())
            .thenComparing(Map.Entry::getKey);

    private final CachedMapState<String, StoredItem> items;
    private final ValueState<Integer> count;
    private final CachedValueState<Long> nextSweep;
    private final CachedValueState<CustomerPlacement> customer;
    private final ItemTimers itemTimers;
    private final RecentIds recentIds;
    private final CustomerQueue advised;
    private final CustomerQueue unfollowed;
    private final Duration timeToLive;
    private final int maximumItems;

    CustomerItems(RuntimeContext context, StateCache cache, Duration timeToLive, int maximumItems) {
        this.items = cache.mapState(
                new MapStateDescriptor<>("items", context.createSerializer(Types.STRING), new PlannedItemSerializer()));
        this.count = context.getState(countDescriptor());
        this.customer = cache.valueState(new ValueStateDescriptor<>("customer", new CustomerPlacementSerializer()));
        this.itemTimers = new ItemTimers(context);
        this.nextSweep = cache.valueState(new ValueStateDescriptor<>("timer", Types.LONG));
        this.recentIds = new RecentIds(cache);
        this.advised = new CustomerQueue(context, "advised");
        this.unfollowed = new CustomerQueue(context, "unfollowed");
        this.timeToLive = timeToLive;
        this.maximumItems = maximumItems;
    }

    /** Describes a state that has one entry per customer. */
    static ValueStateDescriptor<Integer> countDescriptor() {
        return new ValueStateDescriptor<>("item-count", Types.INT);
    }

    /** Returns the customers whose decisions were only advice, and have to be taken again once the planner acts. */
    CustomerQueue advised() {
        return advised;
    }

    /** Returns the customers whose moves were only advice because no application follows a table group. Nothing visits them while that lasts. */
    CustomerQueue unfollowed() {
        return unfollowed;
    }

    /** Whether a record of this id has been taken in before. */
    boolean isRepeat(String id) throws Exception {
        return recentIds.contains(id);
    }

    /** A record of this id has been taken in. Only for a customer with items, or nothing would ever clear the memory. */
    void remember(String id) throws Exception {
        recentIds.add(id);
    }

    /** Returns the customer as a whole, which is known only after an access from afar. */
    Optional<CustomerPlacement> customer() throws Exception {
        return Optional.ofNullable(customer.value());
    }

    /** Only for a customer with items, or nothing would ever clear it. */
    void put(CustomerPlacement changed) throws Exception {
        customer.update(changed);
    }

    Optional<PlannedItem> find(String itemId) throws Exception {
        return Optional.ofNullable(items.get(itemId)).map(StoredItem::open);
    }

    /** Returns whether the item is known to be a resident of this home, without unpacking a resident. */
    boolean resides(String itemId, String region, long epoch) throws Exception {
        return items.get(itemId) instanceof StoredItem.Compressed resident && resident.isAt(region, epoch);
    }

    /** Whether one more item may be followed. */
    boolean hasRoom() throws Exception {
        return size() < maximumItems;
    }

    /** Counts an item that is about to be {@link #put} for the first time. */
    void countNew() throws Exception {
        count.update(size() + 1);
    }

    void put(PlannedItem item, TimerService timers) throws Exception {
        putWithoutTimer(item);
        schedule(item, timers);
    }

    /** Sees to it that the item is woken when it is due. An appointment that it no longer needs may stay. */
    void schedule(PlannedItem item, TimerService timers) throws Exception {
        Long sweepMillis = nextSweep.value();
        if (sweepMillis == null) {
            sweepMillis = item.newsMillis() + timeToLive.toMillis();
            sweepAt(sweepMillis, timers);
        }
        if (item.wakeAt(timeToLive) < sweepMillis) {
            itemTimers.book(item.placement().item().itemId(), item.wakeAt(timeToLive), timers);
        }
    }

    /** Leaves the timers as they are. A tick that has become earlier waits until the item is woken, or for its next record. */
    void putWithoutTimer(PlannedItem item) throws Exception {
        items.put(item.placement().item().itemId(), StoredItem.of(item));
    }

    /** Returns the names of the items that are not resident. */
    List<String> movable() throws Exception {
        List<String> names = new ArrayList<>();
        for (Map.Entry<String, StoredItem> entry : items.entries()) {
            if (entry.getValue() instanceof StoredItem.Whole) {
                names.add(entry.getKey());
            }
        }
        return names;
    }

    void remove(String itemId, TimerService timers) throws Exception {
        if (items.get(itemId) != null) {
            items.remove(itemId);
            itemTimers.cancel(itemId, timers);
            count.update(size() - 1);
        }
        if (size() == 0) {
            clear(timers);
        }
    }

    void clear(TimerService timers) throws Exception {
        Long set = nextSweep.value();
        if (set != null) {
            timers.deleteEventTimeTimer(set);
        }
        itemTimers.deleteTimers(timers);
        clearWithoutTimers();
    }

    /** Leaves the timers, which find nothing when they fire. */
    void clearWithoutTimers() throws Exception {
        nextSweep.clear();
        itemTimers.clear();
        count.clear();
        customer.clear();
        recentIds.clear();
        advised.remove();
        unfollowed.remove();
        items.clear();
    }

    /** Returns at most so many items, the most recently used one first. */
    List<PlannedItem> usedLast(int limit) throws Exception {
        List<Map.Entry<String, StoredItem>> all = new ArrayList<>();
        items.entries().forEach(entry -> all.add(Map.entry(entry.getKey(), entry.getValue())));
        return all.stream()
                .sorted(BY_AGE.reversed())
                .limit(limit)
                .map(entry -> entry.getValue().open())
                .toList();
    }

    /** Returns at most so many items, and reads no others. */
    List<PlannedItem> any(int limit) throws Exception {
        List<PlannedItem> some = new ArrayList<>();
        Iterator<Map.Entry<String, StoredItem>> all = items.entries().iterator();
        while (some.size() < limit && all.hasNext()) {
            some.add(all.next().getValue().open());
        }
        return some;
    }

    /** All items but one. */
    List<PlannedItem> others(ItemId than) throws Exception {
        List<PlannedItem> others = new ArrayList<>();
        for (Map.Entry<String, StoredItem> entry : items.entries()) {
            if (!entry.getKey().equals(than.itemId())) {
                others.add(entry.getValue().open());
            }
        }
        return others;
    }

    /**
     * Returns the names of the items that a timer wakes, in order. Each of them must be {@link #put} again, {@link #schedule scheduled} or removed.
     */
    List<String> wokenAt(long eventMillis, TimerService timers) throws Exception {
        Long sweepMillis = nextSweep.value();
        boolean sweeps = sweepMillis != null && sweepMillis <= eventMillis;
        List<String> woken = sweeps ? sweep(eventMillis, timers) : itemTimers.take(eventMillis);
        return woken.stream().sorted().toList();
    }

    private List<String> sweep(long eventMillis, TimerService timers) throws Exception {
        long nextMillis = Math.max(eventMillis, timers.currentWatermark()) + timeToLive.toMillis() / 2;
        sweepAt(nextMillis, timers);
        List<String> due = new ArrayList<>();
        for (Map.Entry<String, StoredItem> entry : items.entries()) {
            long wakeAt = entry.getValue().wakeAt(timeToLive);
            if (wakeAt <= eventMillis) {
                due.add(entry.getKey());
            } else if (wakeAt < nextMillis) {
                itemTimers.book(entry.getKey(), wakeAt, timers);
            }
        }
        return due;
    }

    int size() throws Exception {
        return requireNonNullElse(count.value(), 0);
    }

    private void sweepAt(long eventMillis, TimerService timers) throws Exception {
        timers.registerEventTimeTimer(eventMillis);
        nextSweep.update(eventMillis);
    }
}
