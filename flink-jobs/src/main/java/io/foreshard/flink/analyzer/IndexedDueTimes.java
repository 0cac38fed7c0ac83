package io.foreshard.flink.analyzer;

import static io.foreshard.flink.analyzer.CustomerAgenda.NO_TIMER;
import static java.util.Objects.requireNonNull;

import io.foreshard.analysis.Due;
import io.foreshard.flink.state.CachedMapState;
import io.foreshard.flink.state.StateCache;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;
import org.apache.flink.api.common.typeinfo.Types;
import org.jspecify.annotations.Nullable;

/**
 * The due times of a customer with many items. Each is a record of its own, and a {@link DueCalendar} finds the items that are due.
 *
 * <p>An access can only make its item due earlier, so the customer's earliest time follows without the calendar. Such a change is appended to a list, which
 * RocksDB does without reading it, and the calendar takes that list in when a window ends.
 */
final class IndexedDueTimes implements DueTimes {

    private final IndexState states;

    /** This visit has read or written these. */
    private final Map<String, Optional<RankedDue>> seen = new HashMap<>();

    private int size;
    private long nextRank;

    /** This is valid as long as the calendar is not open. */
    private long earliest;

    private @Nullable DueCalendar calendar;

    IndexedDueTimes(IndexState states, CustomerAgenda.IndexSummary summary) {
        this.states = states;
        this.size = summary.size();
        this.nextRank = summary.nextRank();
        this.earliest = summary.earliestMillis();
    }

    /** Indexes the items of a customer that has outgrown its agenda. */
    static IndexedDueTimes of(IndexState states, Map<String, Due> items) throws Exception {
        IndexedDueTimes indexed = new IndexedDueTimes(states, new CustomerAgenda.IndexSummary(0, 0, NO_TIMER));
        for (Map.Entry<String, Due> item : items.entrySet()) {
            indexed.put(item.getKey(), item.getValue());
        }
        return indexed;
    }

    /** Flink's state of all indexed customers. */
    static final class IndexState {

        private final CachedMapState<String, RankedDue> dues;
        private final ListState<DueChange> changes;
        private final ValueState<byte[]> calendar;
        private final MapState<String, List<String>> pages;

        IndexState(RuntimeContext context, StateCache cache) {
            dues = cache.mapState(new MapStateDescriptor<>("due-times", Types.STRING, RankedDue.TYPE));
            changes = context.getListState(new ListStateDescriptor<>("due-changes", DueChange.TYPE));
            calendar = context.getState(
                    new ValueStateDescriptor<>("due-calendar", PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO));
            pages = context.getMapState(new MapStateDescriptor<>("due-pages", Types.STRING, Types.LIST(Types.STRING)));
        }

        /** Removes everything of the current key. */
        void clear() throws Exception {
            dues.clear();
            changes.clear();
            calendar.clear();
            pages.clear();
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long earliest() {
        return calendar == null ? earliest : calendar.earliest();
    }

    @Override
    public @Nullable Due get(String itemId) throws Exception {
        return find(itemId).map(RankedDue::due).orElse(null);
    }

    private Optional<RankedDue> find(String itemId) throws Exception {
        if (!seen.containsKey(itemId)) {
            seen.put(itemId, Optional.ofNullable(states.dues.get(itemId)));
        }
        return requireNonNull(seen.get(itemId));
    }

    @Override
    public void put(String itemId, Due due) throws Exception {
        RankedDue before = find(itemId).orElse(null);
        if (before == null) {
            size++;
            write(itemId, new RankedDue(due, nextRank++));
            note(new DueChange(itemId, NO_TIMER, due.millis()));
        } else if (!before.due().equals(due)) {
            write(itemId, new RankedDue(due, before.rank()));
            note(new DueChange(itemId, before.due().millis(), due.millis()));
        }
    }

    private void write(String itemId, RankedDue due) throws Exception {
        states.dues.put(itemId, due);
        seen.put(itemId, Optional.of(due));
    }

    @Override
    public void remove(String itemId) throws Exception {
        Due before = requireNonNull(get(itemId));
        size--;
        states.dues.remove(itemId);
        seen.put(itemId, Optional.empty());
        note(new DueChange(itemId, before.millis(), NO_TIMER));
    }

    private void note(DueChange change) throws Exception {
        if (calendar == null && change.toMillis() < change.fromMillis()) {
            states.changes.add(change);
            earliest = Math.min(earliest, change.toMillis());
        } else if (change.toMillis() != change.fromMillis()) {
            openCalendar().apply(change);
        }
    }

    private DueCalendar openCalendar() throws Exception {
        if (calendar != null) {
            return calendar;
        }
        DueCalendar opened = new DueCalendar(states.calendar, states.pages, this);
        for (DueChange change : states.changes.get()) {
            opened.apply(change);
        }
        states.changes.clear();
        calendar = opened;
        return opened;
    }

    @Override
    public List<String> dueAt(long millis) throws Exception {
        return openCalendar().dueAt(millis);
    }

    @Override
    public Map<String, Due> all() throws Exception {
        List<Map.Entry<String, RankedDue>> entries = new ArrayList<>(size);
        states.dues.entries().forEach(entries::add);
        entries.sort(Comparator.comparingLong(entry -> entry.getValue().rank()));
        Map<String, Due> all = new LinkedHashMap<>();
        for (Map.Entry<String, RankedDue> entry : entries) {
            all.put(entry.getKey(), entry.getValue().due());
            seen.put(entry.getKey(), Optional.of(entry.getValue()));
        }
        return all;
    }

    @Override
    public CustomerAgenda.StoredDues save() throws Exception {
        if (calendar != null) {
            calendar.save();
        }
        return size == 0 ? CustomerAgenda.EMPTY.items() : new CustomerAgenda.IndexSummary(size, nextRank, earliest());
    }
}
