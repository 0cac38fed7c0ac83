package io.foreshard.stack.demo;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.whatif.Access;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Accesses to replay, in order of time. Immutable.
 *
 * @param description what it is and where it was taken from, in words for the report
 * @param span event time from the first access to the end
 * @param past what the same customers did before, with times below 0: not replayed, but known from their access log
 * @param accesses ordered by their times, which count from the start of the workload
 */
public record Workload(String description, Duration span, List<Access> past, List<Access> accesses) {

    private static final int VISIT_ACCESSES = 4;

    public Workload {
        past = inOrder(past);
        accesses = inOrder(accesses);
    }

    private static List<Access> inOrder(List<Access> accesses) {
        return accesses.stream()
                .sorted(Comparator.comparingLong(Access::timestampMillis))
                .toList();
    }

    /** The same accesses, all of them to one item of each customer. */
    Workload ofCustomers(String item) {
        return new Workload(description, span, of(past, item), of(accesses, item));
    }

    private static List<Access> of(List<Access> accesses, String item) {
        return accesses.stream()
                .map(access -> new Access(
                        access.timestampMillis(),
                        new ItemId(access.item().customerId(), item),
                        access.region(),
                        access.isWrite()))
                .toList();
    }

    public List<Region> regions() {
        return accesses.stream().map(Access::region).distinct().sorted().toList();
    }

    public List<ItemId> items() {
        return accesses.stream().map(Access::item).distinct().sorted().toList();
    }

    /**
     * Chooses the item whose story the demo shows: the one with the most visits, a visit being a run of at least {@value #VISIT_ACCESSES} accesses. The choice
     * depends on the workload alone, and not on how well the item is served.
     */
    ItemId mostMobileItem(Predicate<String> customers) {
        Map<ItemId, List<Access>> byItem =
                accesses.stream().collect(Collectors.groupingBy(Access::item, TreeMap::new, Collectors.toList()));
        Comparator<Map.Entry<ItemId, List<Access>>> eligibleFirst =
                Comparator.comparing(item -> customers.test(item.getKey().customerId()));
        return byItem.entrySet().stream()
                .max(eligibleFirst.thenComparingInt(item -> visits(item.getValue())))
                .orElseThrow()
                .getKey();
    }

    private static int visits(List<Access> accesses) {
        int visits = 0;
        int length = 0;
        for (int index = 0; index < accesses.size(); index++) {
            boolean continues = index > 0
                    && accesses.get(index)
                            .region()
                            .equals(accesses.get(index - 1).region());
            length = continues ? length + 1 : 1;
            visits += length == VISIT_ACCESSES ? 1 : 0;
        }
        return visits;
    }

    /** The region of each customer's first access. */
    Map<String, Region> firstRegions() {
        Map<String, Region> first = new LinkedHashMap<>();
        accesses().forEach(access -> first.putIfAbsent(access.item().customerId(), access.region()));
        return first;
    }
}
