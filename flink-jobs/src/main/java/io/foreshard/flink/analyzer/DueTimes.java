package io.foreshard.flink.analyzer;

import io.foreshard.analysis.Due;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** When the items of Flink's current key are due. An instance serves one visit, and what is changed has to be {@linkplain #save saved}. Not thread-safe. */
sealed interface DueTimes permits ListedDueTimes, IndexedDueTimes {

    int size();

    /** Returns {@link CustomerAgenda#NO_TIMER} if there are no items. */
    long earliest();

    /** Returns null if the item is not known. */
    @Nullable
    Due get(String itemId) throws Exception;

    void put(String itemId, Due due) throws Exception;

    void remove(String itemId) throws Exception;

    /** Returns the items that are due at a time, in the order of their names. */
    List<String> dueAt(long millis) throws Exception;

    /** Returns a copy of all due times, in the order in which the items became known. */
    Map<String, Due> all() throws Exception;

    /** Writes what lies outside the agenda, and returns what belongs into it. */
    CustomerAgenda.StoredDues save() throws Exception;
}
