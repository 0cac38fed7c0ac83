package io.foreshard.flink.analyzer;

import io.foreshard.analysis.Due;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The due times of a customer with few items. They stand in the agenda itself, and so cost no further look-up. */
final class ListedDueTimes implements DueTimes {

    /** These are the agenda's own until they change, since Flink may be writing that to a checkpoint. */
    private Map<String, Due> items;

    private boolean copied;

    ListedDueTimes(Map<String, Due> items) {
        this.items = items;
    }

    @Override
    public int size() {
        return items.size();
    }

    @Override
    public long earliest() {
        long earliest = CustomerAgenda.NO_TIMER;
        for (Due due : items.values()) {
            earliest = Math.min(earliest, due.millis());
        }
        return earliest;
    }

    @Override
    public @Nullable Due get(String itemId) {
        return items.get(itemId);
    }

    @Override
    public void put(String itemId, Due due) {
        if (!due.equals(items.get(itemId))) {
            toChange().put(itemId, due);
        }
    }

    @Override
    public void remove(String itemId) {
        toChange().remove(itemId);
    }

    @Override
    public List<String> dueAt(long millis) {
        List<String> due = new ArrayList<>(1);
        items.forEach((itemId, each) -> {
            if (each.millis() <= millis) {
                due.add(itemId);
            }
        });
        due.sort(Comparator.naturalOrder());
        return due;
    }

    @Override
    public Map<String, Due> all() {
        return new LinkedHashMap<>(items);
    }

    @Override
    public CustomerAgenda.StoredDues save() {
        copied = false;
        return new CustomerAgenda.DueList(items);
    }

    private Map<String, Due> toChange() {
        items = copied ? items : new LinkedHashMap<>(items);
        copied = true;
        return items;
    }
}
