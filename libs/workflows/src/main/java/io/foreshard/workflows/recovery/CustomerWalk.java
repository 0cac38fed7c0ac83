package io.foreshard.workflows.recovery;

import com.google.common.collect.Maps;
import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.OwnerRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Lists the customers that etcd or any store knows, page by page, without keeping a list of them. For one thread; calls block. */
record CustomerWalk(MapSurvey survey, Map<PartitionId, OwnerRecords> records) {

    /** Each customer comes with the first store that knows it. Rarely one comes twice, since the stores change meanwhile. */
    void forEachPage(Consumer<Set<String>> pages) {
        List<OwnerRecords> earlier = new ArrayList<>();
        for (OwnerRecords store : records.values()) {
            store.forEachPage(page -> pages.accept(unknownTo(earlier, page)));
            earlier.add(store);
        }
        survey.changedSince(0, page -> pages.accept(unknownTo(earlier, page)));
    }

    /**
     * Lists a customer once for every store that knows it. {@link #forEachPage} leaves out one who gets its first record in a store that was listed already.
     */
    void forEachPageWithRepeats(Consumer<Set<String>> pages) {
        records.values().forEach(store -> store.forEachPage(page -> pages.accept(unknownTo(List.of(), page))));
        survey.changedSince(0, page -> pages.accept(unknownTo(List.copyOf(records.values()), page)));
    }

    /** A key column may hold a value that cannot be the id of a customer. Such rows never move. */
    private Set<String> unknownTo(List<OwnerRecords> stores, Collection<String> customers) {
        Set<String> unknown = new TreeSet<>(customers);
        unknown.removeIf(customer -> ItemId.violation(customer, survey.group().orElse(ItemId.WHOLE_CUSTOMER))
                .isPresent());
        for (OwnerRecords store : stores) {
            unknown.removeAll(
                    store.read(Maps.asMap(unknown, customer -> Set.of())).keySet());
        }
        return unknown;
    }
}
