package io.foreshard.flink.planner;

import io.foreshard.flink.wire.ValueCodec;
import io.foreshard.flink.wire.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;
import org.apache.flink.streaming.api.TimerService;
import org.apache.flink.types.StringValue;
import org.jspecify.annotations.Nullable;

/**
 * Says which items of the customer at hand a timer is for, since Flink's timers carry nothing but a key and a time. An item has at most one appointment, and
 * each time with appointments has one timer.
 *
 * <p>Thousands of items may share a full hour, or have a millisecond each. The items of one time therefore form a doubly linked list in keyed state, so that
 * a change touches only the item and its neighbours. Not thread-safe.
 */
final class ItemTimers {

    private final MapState<String, ItemLink> links;
    private final MapState<Long, String> firstItems;

    /** The time of an item's appointment, and its neighbours among the items of that time. */
    private record ItemLink(
            long millis,
            @Nullable String previous,
            @Nullable String next) {}

    /** Savepoints name this class. */
    private record ItemLinkCodec() implements ValueCodec<ItemLink> {

        @Override
        public void write(ItemLink link, DataOutputView out) throws IOException {
            out.writeLong(link.millis());
            StringValue.writeString(link.previous(), out);
            StringValue.writeString(link.next(), out);
        }

        @Override
        public ItemLink read(DataInputView in) throws IOException {
            return new ItemLink(in.readLong(), StringValue.readString(in), StringValue.readString(in));
        }
    }

    ItemTimers(RuntimeContext context) {
        links = context.getMapState(new MapStateDescriptor<>(
                "appointments", Types.STRING, ValueType.of(ItemLink.class, new ItemLinkCodec())));
        firstItems = context.getMapState(new MapStateDescriptor<>("first-appointments", Types.LONG, Types.STRING));
    }

    /** Gives the item an appointment at an event time, in place of the one that it has. */
    void book(String itemId, long millis, TimerService timers) throws Exception {
        ItemLink booked = links.get(itemId);
        if (booked != null && booked.millis() == millis) {
            return;
        }
        if (booked != null) {
            unlink(booked, timers);
        }
        String first = firstItems.get(millis);
        if (first == null) {
            timers.registerEventTimeTimer(millis);
        } else {
            setPrevious(first, itemId);
        }
        links.put(itemId, new ItemLink(millis, null, first));
        firstItems.put(millis, itemId);
    }

    void cancel(String itemId, TimerService timers) throws Exception {
        ItemLink booked = links.get(itemId);
        if (booked != null) {
            unlink(booked, timers);
            links.remove(itemId);
        }
    }

    /** Removes the appointments whose timer has fired, and returns the names of their items. */
    List<String> take(long millis) throws Exception {
        List<String> names = new ArrayList<>();
        String itemId = firstItems.get(millis);
        while (itemId != null) {
            names.add(itemId);
            ItemLink link = links.get(itemId);
            links.remove(itemId);
            itemId = link.next();
        }
        firstItems.remove(millis);
        return names;
    }

    void deleteTimers(TimerService timers) throws Exception {
        firstItems.keys().forEach(timers::deleteEventTimeTimer);
    }

    void clear() {
        firstItems.clear();
        links.clear();
    }

    private void unlink(ItemLink link, TimerService timers) throws Exception {
        String previous = link.previous();
        String next = link.next();
        if (next != null) {
            setPrevious(next, previous);
        }
        if (previous != null) {
            links.put(previous, new ItemLink(link.millis(), links.get(previous).previous(), next));
        } else if (next != null) {
            firstItems.put(link.millis(), next);
        } else {
            firstItems.remove(link.millis());
            timers.deleteEventTimeTimer(link.millis());
        }
    }

    private void setPrevious(String itemId, @Nullable String previous) throws Exception {
        ItemLink link = links.get(itemId);
        links.put(itemId, new ItemLink(link.millis(), previous, link.next()));
    }
}
