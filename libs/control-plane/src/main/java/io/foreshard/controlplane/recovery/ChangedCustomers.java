package io.foreshard.controlplane.recovery;

import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.controlplane.shardmap.EpochBase;
import io.foreshard.runtime.CurrentTask;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Lists the customers whose entries in the map have changed. One pass over the map serves the keys and all table groups. Thread-safe; calls block.
 *
 * @param pageSize a page has about this many customers, and one may be on several pages
 */
public record ChangedCustomers(EtcdClient client, List<MapSurvey> surveys, int pageSize) {

    private static final int MAX_BUCKETS_PER_TRANSACTION = 126;
    private static final int KEYS_PER_PAGE = 200;

    /** The first transaction shows how large the buckets are. Two more read the rest of a small map. */
    private static final int FIRST_BUCKETS = EtcdKeys.BUCKETS - 2 * MAX_BUCKETS_PER_TRANSACTION;

    /** An answer has at most this many keys. */
    private static final int KEYS_RETURNED = 32 * KEYS_PER_PAGE;

    /** etcd reads every key of a range to compare its revision, whatever the limit is. This many take it about a fifth of a second. */
    private static final int KEYS_READ = 25_000;

    /**
     * Lists those whose entries were written at this epoch or later.
     *
     * @param shouldContinue is asked before each transaction, and ends the listing by returning false
     */
    public void since(long epoch, BooleanSupplier shouldContinue, BiConsumer<MapSurvey, Set<String>> pages) {
        Map<MapSurvey, Set<String>> found = new LinkedHashMap<>();
        surveys.forEach(survey -> found.put(survey, new HashSet<>()));
        readChanges(
                epoch,
                shouldContinue,
                entries -> found.forEach((survey, customers) -> {
                    entries.forEach(entry ->
                            survey.customerOf(EtcdKeys.text(entry.getKey())).ifPresent(customers::add));
                    if (customers.size() >= pageSize) {
                        pages.accept(survey, Set.copyOf(customers));
                        customers.clear();
                    }
                }));
        found.forEach(pages);
    }

    private void readChanges(long epoch, BooleanSupplier shouldContinue, Consumer<List<KeyValue>> entries) {
        long revision = Math.max(0, epoch - EpochBase.read(client).value());
        List<PagedRange> open = new ArrayList<>(IntStream.range(0, EtcdKeys.BUCKETS)
                .mapToObj(bucket -> PagedRange.of(client.keys().mapBucket(bucket), 0))
                .toList());
        long largestBucket = 0;
        int buckets = FIRST_BUCKETS;
        while (!open.isEmpty() && shouldContinue.getAsBoolean()) {
            for (GetResponse page : readNext(open, buckets, revision)) {
                largestBucket = Math.max(largestBucket, page.getCount());
                entries.accept(page.getKvs());
            }
            buckets = bucketsPerTransaction(largestBucket);
        }
    }

    /** The time for a small map consists of round trips, so its buckets share fewer transactions. Those of a large map would keep etcd busy for too long. */
    static int bucketsPerTransaction(long keysPerBucket) {
        long read = Math.max(1, keysPerBucket);
        long fitting = Math.min(KEYS_READ / read, KEYS_RETURNED / Math.min(read, KEYS_PER_PAGE));
        return (int) Math.max(1, Math.min(MAX_BUCKETS_PER_TRANSACTION, fitting));
    }

    /** Reads a page of each of the first ranges, and replaces them in the list by what remains of them. */
    private List<GetResponse> readNext(List<PagedRange> open, int ranges, long revision) {
        List<PagedRange> batch = List.copyOf(open.subList(0, Math.min(open.size(), ranges)));
        open.subList(0, batch.size()).clear();
        List<Op> reads =
                batch.stream().map(range -> changedKeys(range, revision)).toList();
        List<GetResponse> answers = client.await(client.readAll("the changes of the shard map", reads))
                .getGetResponses();
        CurrentTask.reportProgress();
        for (int i = 0; i < batch.size(); i++) {
            if (answers.get(i).isMore()) {
                open.add(batch.get(i).after(answers.get(i)));
            }
        }
        return answers;
    }

    /** Each page is read at the present revision, since etcd may compact an earlier one during a long survey. */
    private static Op changedKeys(PagedRange range, long revision) {
        return Op.get(
                range.from(),
                GetOption.builder()
                        .withRange(range.end())
                        .withMinModRevision(revision)
                        .withKeysOnly(true)
                        .withLimit(KEYS_PER_PAGE)
                        .build());
    }
}
