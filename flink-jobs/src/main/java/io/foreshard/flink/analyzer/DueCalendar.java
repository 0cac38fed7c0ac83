package io.foreshard.flink.analyzer;

import static io.foreshard.flink.analyzer.CustomerAgenda.NO_TIMER;
import static java.util.Objects.requireNonNull;

import io.foreshard.analysis.Due;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.ValueState;

/**
 * Finds the items of a large customer that are due, without reading the others. One record counts the items of each due time, and so has at most one slot per
 * window of the time to live. The ids stand on pages, of which each visit adds one to the slots that gain items.
 *
 * <p>An item that leaves a slot stays on its page, because finding it there would cost as much as the slot is long. The item's own due time decides whether an
 * id counts. An instance serves one visit. Not thread-safe.
 */
final class DueCalendar {

    private static final int VERSION = 1;

    /** A slot with more ids per item is rewritten. That bounds the pages, at a constant cost per change. */
    private static final int MAX_IDS_PER_ITEM = 4;

    private final ValueState<byte[]> stored;
    private final MapState<String, List<String>> pages;
    private final DueTimes dues;
    private final NavigableMap<Long, DueSlot> slots = new TreeMap<>();

    /** The items that are due at one time. */
    private static final class DueSlot {

        final long millis;
        final List<String> unsavedIds = new ArrayList<>();
        long itemCount;
        long savedIdCount;
        long pageCount;

        DueSlot(long millis) {
            this.millis = millis;
        }

        String keyOf(long page) {
            return millis + "/" + page;
        }
    }

    DueCalendar(ValueState<byte[]> stored, MapState<String, List<String>> pages, DueTimes dues) throws IOException {
        this.stored = stored;
        this.pages = pages;
        this.dues = dues;
        byte[] bytes = stored.value();
        if (bytes != null) {
            readSlots(new PackedInput(bytes));
        }
    }

    /** Returns {@link CustomerAgenda#NO_TIMER} if there are no items. */
    long earliest() {
        return slots.isEmpty() ? NO_TIMER : slots.firstKey();
    }

    void apply(DueChange change) throws Exception {
        if (change.fromMillis() != NO_TIMER) {
            DueSlot left = requireNonNull(slots.get(change.fromMillis()), "a due time is not in the calendar");
            if (--left.itemCount == 0) {
                dropIds(left);
                slots.remove(left.millis);
            }
        }
        if (change.toMillis() != NO_TIMER) {
            DueSlot entered = slots.computeIfAbsent(change.toMillis(), DueSlot::new);
            entered.itemCount++;
            entered.unsavedIds.add(change.itemId());
        }
    }

    /** Returns the items that are due at a time, in the order of their names. */
    List<String> dueAt(long millis) throws Exception {
        List<String> due = new ArrayList<>();
        for (DueSlot slot : slots.headMap(millis, true).values()) {
            due.addAll(itemsOf(slot));
        }
        due.sort(Comparator.naturalOrder());
        return due;
    }

    private List<String> itemsOf(DueSlot slot) throws Exception {
        Set<String> ids = new LinkedHashSet<>(slot.unsavedIds);
        for (long page = 0; page < slot.pageCount; page++) {
            ids.addAll(pages.get(slot.keyOf(page)));
        }
        List<String> items = new ArrayList<>();
        for (String itemId : ids) {
            Due due = dues.get(itemId);
            if (due != null && due.millis() == slot.millis) {
                items.add(itemId);
            }
        }
        if (items.size() != slot.itemCount) {
            throw new IllegalStateException(
                    items.size() + " items are due at " + slot.millis + ": expected " + slot.itemCount);
        }
        return items;
    }

    private void dropIds(DueSlot slot) throws Exception {
        for (long page = 0; page < slot.pageCount; page++) {
            pages.remove(slot.keyOf(page));
        }
        slot.pageCount = 0;
        slot.savedIdCount = 0;
        slot.unsavedIds.clear();
    }

    void save() throws Exception {
        for (DueSlot slot : slots.values()) {
            saveIds(slot);
        }
        if (slots.isEmpty()) {
            stored.clear();
        } else {
            stored.update(packSlots());
        }
    }

    private void saveIds(DueSlot slot) throws Exception {
        if (slot.savedIdCount + slot.unsavedIds.size() > MAX_IDS_PER_ITEM * slot.itemCount) {
            List<String> items = itemsOf(slot);
            dropIds(slot);
            slot.unsavedIds.addAll(items);
        }
        if (!slot.unsavedIds.isEmpty()) {
            pages.put(slot.keyOf(slot.pageCount++), List.copyOf(slot.unsavedIds));
            slot.savedIdCount += slot.unsavedIds.size();
            slot.unsavedIds.clear();
        }
    }

    private byte[] packSlots() {
        PackedOutput out = new PackedOutput();
        out.bits(VERSION, 8);
        out.varint(slots.size());
        long previous = 0;
        for (DueSlot slot : slots.values()) {
            out.signedVarint(slot.millis - previous);
            out.varint(slot.itemCount);
            out.varint(slot.savedIdCount);
            out.varint(slot.pageCount);
            previous = slot.millis;
        }
        return out.toByteArray();
    }

    private void readSlots(PackedInput in) {
        in.version(8, VERSION, "due calendar");
        long previous = 0;
        for (long left = in.varint(); left > 0; left--) {
            DueSlot slot = new DueSlot(previous + in.signedVarint());
            slot.itemCount = in.varint();
            slot.savedIdCount = in.varint();
            slot.pageCount = in.varint();
            slots.put(slot.millis, slot);
            previous = slot.millis;
        }
    }
}
