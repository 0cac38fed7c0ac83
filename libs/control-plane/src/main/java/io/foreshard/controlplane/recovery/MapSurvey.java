package io.foreshard.controlplane.recovery;

import com.google.common.collect.Lists;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.controlplane.migrations.MigrationCodec;
import io.foreshard.controlplane.shardmap.MapCodec;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.recovery.MapRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads what etcd has of many customers' keys, or of their rows in one table group. Thread-safe; calls block.
 *
 * @param group is empty for the keys
 */
public record MapSurvey(EtcdClient client, DefaultRule rule, Optional<String> group) {

    /** By default etcd takes 128 operations in a transaction, and a customer needs up to ten. */
    private static final int CUSTOMERS_PER_TRANSACTION = 12;

    private static final int CUSTOMERS_PER_PAGE = 200;

    /** Returns everything of each customer, read at one revision. */
    public List<MapRecords> read(Collection<String> customers) {
        return read(whole(customers), this::allReads, this::allRecords);
    }

    /** Returns for each item, in their order, everything of its customer but the other items. The cost is the same for customers of every size. */
    public List<MapRecords> readEach(List<ItemId> items) {
        List<Subject> subjects = items.stream()
                .map(item -> new Subject(item.customerId(), Optional.of(item.itemId())))
                .toList();
        return read(subjects, this::allReads, this::allRecords);
    }

    /** @param item is empty for all items of the customer */
    private record Subject(String customer, Optional<String> item) {
        /** The migration of a customer concerns each of its keys. */
        List<Subject> withCustomer() {
            return item.isEmpty()
                    ? List.of(this)
                    : List.of(this, new Subject(customer, Optional.of(ItemId.WHOLE_CUSTOMER)));
        }

        PagedRange within(String prefix, long revision) {
            return item.map(id -> PagedRange.only(prefix + id, revision))
                    .orElseGet(() -> PagedRange.of(prefix, revision));
        }
    }

    private static List<Subject> whole(Collection<String> customers) {
        return customers.stream()
                .map(customer -> new Subject(customer, Optional.empty()))
                .toList();
    }

    /** Returns only the entries of the map, which is enough to see that a customer at rest has no fault. */
    public List<MapRecords> readEntries(Collection<String> customers) {
        return read(whole(customers), this::entryReads, this::entries);
    }

    private List<MapRecords> read(
            List<Subject> subjects,
            Function<Subject, List<Op>> reads,
            BiFunction<Subject, Answers, MapRecords> decoder) {
        List<List<Subject>> batches = Lists.partition(subjects, CUSTOMERS_PER_TRANSACTION);
        Iterator<CompletableFuture<TxnResponse>> asked = batches.stream()
                .map(batch -> client.readAll(
                        "the shard map of customers",
                        batch.stream().map(reads).flatMap(List::stream).toList()))
                .toList()
                .iterator();
        List<MapRecords> all = new ArrayList<>();
        for (List<Subject> batch : batches) {
            TxnResponse answer = client.await(asked.next());
            Answers answers = new Answers(
                    client,
                    answer.getGetResponses().iterator(),
                    answer.getHeader().getRevision());
            batch.forEach(subject -> all.add(decoder.apply(subject, answers)));
        }
        return all;
    }

    /** The answers of one transaction, in the order of its reads. */
    private record Answers(EtcdClient client, Iterator<GetResponse> rest, long revision) {
        Optional<KeyValue> key() {
            return Ops.first(rest.next());
        }

        List<KeyValue> range(Subject subject, String prefix) {
            return client.await(subject.within(prefix, revision).readOn(client, rest.next(), new ArrayList<>()))
                    .entries();
        }
    }

    private List<Op> entryReads(Subject subject) {
        String customer = subject.customer();
        return List.of(
                Ops.get(keys().mapCustomer(customer)),
                subject.within(keys().itemsOf(customer), 0).firstPage());
    }

    private MapRecords entries(Subject subject, Answers answers) {
        String customer = subject.customer();
        Optional<MapRecords.Entry> own =
                answers.key().filter(stored -> group.isEmpty()).map(MapSurvey::entry);
        String prefix = keys().itemsOf(customer);
        Map<ItemId, MapRecords.Entry> items = new HashMap<>();
        answers.range(subject, prefix)
                .forEach(stored -> items.put(
                        new ItemId(customer, EtcdKeys.text(stored.getKey()).substring(prefix.length())),
                        entry(stored)));
        items.keySet().removeIf(item -> !covers(item));
        return new MapRecords(customer, group, own, items, Map.of(), 0, MapRecords.Change.NONE);
    }

    private List<Op> allReads(Subject subject) {
        String customer = subject.customer();
        List<Op> reads = new ArrayList<>(entryReads(subject));
        for (Subject migrating : subject.withCustomer()) {
            migrationPrefixes(customer)
                    .forEach(prefix -> reads.add(migrating.within(prefix, 0).firstPage()));
        }
        Stream.of(
                        keys().erased(customer, group),
                        keys().erasure(customer),
                        keys().assignment(customer),
                        keys().retirementMark(customer))
                .map(Ops::get)
                .forEach(reads::add);
        return reads;
    }

    private MapRecords allRecords(Subject subject, Answers answers) {
        String customer = subject.customer();
        MapRecords entries = entries(subject, answers);
        Map<ItemId, StoredRecord> migrations = new HashMap<>();
        for (Subject migrating : subject.withCustomer()) {
            migrationPrefixes(customer).stream()
                    .flatMap(prefix -> answers.range(migrating, prefix).stream())
                    .map(MigrationCodec::decode)
                    .forEach(stored -> migrations.put(stored.record().item(), stored));
        }
        migrations.keySet().removeIf(item -> !covers(item));
        long erasedAt = answers.key().map(mark -> Json.number(mark, "epoch")).orElse(0L);
        boolean isBeingErased = answers.key().isPresent();
        boolean isReserved = answers.key().isPresent() && group.isEmpty();
        boolean isMarked = answers.key().isPresent() && group.isEmpty();
        MapRecords.Change unlessReserved = isMarked ? MapRecords.Change.RETIREMENT : MapRecords.Change.NONE;
        MapRecords.Change ofHome = isReserved ? MapRecords.Change.HANDOVER : unlessReserved;
        return new MapRecords(
                customer,
                group,
                entries.customer(),
                entries.items(),
                migrations,
                erasedAt,
                isBeingErased ? MapRecords.Change.ERASURE : ofHome);
    }

    /** Stored data may have a migration beside a parked one. The active one comes last, and counts. */
    private List<String> migrationPrefixes(String customer) {
        return List.of(keys().parkedRecordsOf(customer), keys().recordsOf(customer));
    }

    private static MapRecords.Entry entry(KeyValue stored) {
        MapEntry entry = MapCodec.entry(stored);
        return new MapRecords.Entry(entry.home(), entry.migrationId().isPresent(), entry.modRevision());
    }

    /**
     * Lists the customers whose entries were written at this epoch or later. etcd looks at the whole map for that.
     *
     * @param pages gets some hundred customers at a time; one may be on several pages
     */
    public void changedSince(long epoch, Consumer<Set<String>> pages) {
        new ChangedCustomers(client, List.of(this), CUSTOMERS_PER_PAGE)
                .since(epoch, () -> true, (survey, page) -> pages.accept(page));
    }

    Optional<String> customerOf(String key) {
        String scoped = EtcdKeys.afterBucket(key, keys().map());
        String name = scoped.substring("i/".length());
        return scoped.startsWith("i/")
                ? Optional.of(ItemId.parse(name)).filter(this::covers).map(ItemId::customerId)
                : Optional.of(name).filter(customer -> group.isEmpty());
    }

    /** Returns whether the item is among the data that this survey is about. */
    public boolean covers(ItemId item) {
        return group.map(item.itemId()::equals).orElse(!rule.isOfTables(item));
    }

    /** Returns a survey for the keys, and one for each table group. */
    public static List<MapSurvey> all(EtcdClient client, DefaultRule rule) {
        return Stream.concat(
                        Stream.of(Optional.<String>empty()),
                        rule.tableGroups().keySet().stream().map(Optional::of))
                .map(group -> new MapSurvey(client, rule, group))
                .toList();
    }

    private EtcdKeys keys() {
        return client.keys();
    }
}
