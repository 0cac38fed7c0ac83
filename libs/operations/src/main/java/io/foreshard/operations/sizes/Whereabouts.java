package io.foreshard.operations.sizes;

import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.operations.PendingAnswer;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Where the data of one customer lives, and how much it is. Immutable.
 *
 * @param partition the customer's home, where its new keys are created
 * @param shares one for each partition that has answered and holds some of its data
 */
public record Whereabouts(String customer, String partition, String region, List<Share> shares) {

    private static final int MAX_COUNTED_KEYS = 10_000;

    public Whereabouts {
        shares = List.copyOf(shares);
    }

    /**
     * What lives in one partition.
     *
     * @param moreKeys whether the counting has stopped at its limit
     * @param bytes the sum of the sizes of the counted keys' values
     * @param tableGroups those in which the customer has rows here
     * @param rowBytes the rough size of these rows
     */
    public record Share(
            String partition,
            String region,
            long keys,
            boolean moreKeys,
            long bytes,
            List<String> tableGroups,
            long rowBytes) {

        public Share {
            tableGroups = List.copyOf(tableGroups);
        }

        private String describe() {
            String ofKeys = (moreKeys ? "at least " : "") + Words.count(keys, "key") + " (" + Words.bytes(bytes) + ")";
            String ofRows = "rows of " + String.join(" and ", tableGroups) + " (" + Words.bytes(rowBytes) + ")";
            String amount = tableGroups.isEmpty() ? ofKeys : keys == 0 ? ofRows : ofKeys + " and " + ofRows;
            return amount + " in " + partition + " in " + region;
        }
    }

    /**
     * Asks all stores at the same time, and returns a supplier that waits for their answers.
     *
     * @param onFailure gets the reason for each store that has not answered, on the thread that waits
     */
    public static Supplier<Whereabouts> ask(
            Servers servers, Executor threads, String customer, Consumer<String> onFailure) {
        ShardMap map = new ShardMap(servers.etcd());
        String home = map.homeOfCustomer(customer).partition().name();
        Optional<DefaultRule> rule = map.rule();
        rule.ifPresent(servers::follow);
        Map<PartitionId, List<ItemId>> groups = rule.stream()
                .flatMap(known -> known.tableGroups().keySet().stream())
                .filter(group -> servers.configuration().tables().containsKey(group))
                .map(group -> new ItemId(customer, group))
                .collect(Collectors.groupingBy(group -> map.locate(group).home().partition()));
        List<PendingAnswer<Share>> answers = servers.configuration().partitions().keySet().stream()
                .map(id -> PendingAnswer.ask(
                        threads, () -> shareOf(servers, id, customer, groups.getOrDefault(id, List.of()))))
                .toList();
        return () -> new Whereabouts(
                customer,
                home,
                servers.regionOf(home),
                answers.stream()
                        .flatMap(answer -> answer.await(onFailure).stream())
                        .filter(share -> share.keys() > 0 || share.rowBytes() > 0)
                        .sorted(Comparator.comparing(Share::partition))
                        .toList());
    }

    private static Share shareOf(Servers servers, PartitionId id, String customer, List<ItemId> groups) {
        CustomerSize size =
                servers.ask(id, store -> CustomerSize.measure(store, customer, CustomerSize.LIVING, MAX_COUNTED_KEYS));
        List<String> withRows = new ArrayList<>();
        long rowBytes = 0;
        for (ItemId group : groups) {
            long bytes = servers.ask(id, store -> CustomerSize.rowBytes(store, group));
            rowBytes += bytes;
            if (bytes > 0) {
                withRows.add(group.itemId());
            }
        }
        boolean moreKeys = size.keys() >= MAX_COUNTED_KEYS;
        return new Share(
                id.name(), servers.regionOf(id.name()), size.keys(), moreKeys, size.bytes(), withRows, rowBytes);
    }

    /** Returns nothing for a customer without data. */
    public List<String> sentences() {
        if (shares.isEmpty()) {
            return List.of();
        }
        String size = "Customer " + customer + " has "
                + shares.stream().map(Share::describe).collect(Collectors.joining(", and ")) + ".";
        List<Share> elsewhere = shares.stream()
                .filter(share -> !share.partition().equals(partition))
                .toList();
        long keys = elsewhere.stream().mapToLong(Share::keys).sum();
        if (keys == 0) {
            return List.of(size);
        }
        String atLeast = elsewhere.stream().anyMatch(Share::moreKeys) ? "at least " : "";
        return List.of(
                size,
                "Its home is " + partition + ", and " + atLeast + Words.count(keys, "key")
                        + (keys == 1 ? " lives" : " live") + " elsewhere.");
    }
}
