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
import java.util.function.UnaryOperator;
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

    /** A burst that alternates with the accesses from home is no series of visits. */
    private static final Duration MIN_VISIT = Duration.ofHours(1);

    public Workload {
        past = inOrder(past);
        accesses = inOrder(accesses);
    }

    private static List<Access> inOrder(List<Access> accesses) {
        return accesses.stream()
                .sorted(Comparator.comparingLong(Access::timestampMillis))
                .toList();
    }

    /** Returns the same accesses, each to the item of its customer that the function names in place of its own. */
    Workload withItems(UnaryOperator<String> item) {
        return new Workload(description, span, of(past, item), of(accesses, item));
    }

    private static List<Access> of(List<Access> accesses, UnaryOperator<String> item) {
        return accesses.stream()
                .map(access -> new Access(
                        access.timestampMillis(),
                        new ItemId(
                                access.item().customerId(),
                                item.apply(access.item().itemId())),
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
     * Chooses the item whose story the demo shows: the one with the most visits, a visit being a run of at least {@value #VISIT_ACCESSES} accesses over an hour or more. The choice
     * depends on the workload alone, and not on how well the item is served.
     */
    ItemId mostMobileItem(Predicate<ItemId> eligible) {
        Map<ItemId, List<Access>> byItem =
                accesses.stream().collect(Collectors.groupingBy(Access::item, TreeMap::new, Collectors.toList()));
        Comparator<Map.Entry<ItemId, List<Access>>> eligibleFirst =
                Comparator.comparing(item -> eligible.test(item.getKey()));
        return byItem.entrySet().stream()
                .max(eligibleFirst.thenComparingInt(item -> visits(item.getValue())))
                .orElseThrow()
                .getKey();
    }

    private static int visits(List<Access> accesses) {
        int visits = 0;
        int first = 0;
        for (int next = 1; next <= accesses.size(); next++) {
            if (next == accesses.size()
                    || !accesses.get(next).region().equals(accesses.get(first).region())) {
                long millis = accesses.get(next - 1).timestampMillis()
                        - accesses.get(first).timestampMillis();
                visits += next - first >= VISIT_ACCESSES && millis >= MIN_VISIT.toMillis() ? 1 : 0;
                first = next;
            }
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
