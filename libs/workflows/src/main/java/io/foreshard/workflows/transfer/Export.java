package io.foreshard.workflows.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.ClientKey;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.recovery.MapRecords;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.redis.KeyFile;
import io.foreshard.partitions.tables.RowFile;
import io.foreshard.partitions.tables.RowSession;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.Resources;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Writes keys and rows to a folder while the application runs. Each key is read at one moment, and so are a customer's rows in one group. It keeps only the ids
 * of the customers in memory. For one thread; calls block.
 */
public final class Export implements AutoCloseable {

    /** This many values are in memory at a time. */
    private static final int KEYS_IN_FLIGHT = 64;

    /** An item that moves is at its next home by the time that the map has been read again. */
    private static final int MAX_ATTEMPTS = 8;

    private static final Backoff PAUSES = Backoff.doubling(Duration.ofMillis(10), Duration.ofMillis(500));
    private static final String HOMELESS = "its home does not have it; run foreshard reconcile";

    private final Resources resources = new Resources();
    private final Map<PartitionId, PartitionOptions> partitions;
    private final Map<PartitionId, AsyncPartitionStore> stores = new TreeMap<>();
    private final Map<PartitionId, RowSession> sessions = new HashMap<>();
    private final Selection selection;
    private final TransferListener listener;
    private final DefaultRule rule;
    private long failures;

    /**
     * What is exported.
     *
     * @param etcd whose map names the homes; without it, there is one store, and its own records count
     * @param allCopies whether that store's old and fenced copies are included
     */
    public record Selection(Optional<EtcdClient> etcd, Optional<String> customer, boolean allCopies) {}

    public Export(Map<PartitionId, PartitionOptions> partitions, Selection selection, TransferListener listener) {
        this.partitions = partitions;
        this.selection = selection;
        this.listener = listener;
        partitions.forEach((id, options) -> stores.put(id, resources.add(PartitionStores.open(options))));
        try {
            this.rule = selection
                    .etcd()
                    .flatMap(etcd -> new ShardMap(etcd).rule())
                    .or(() -> first().heldRule())
                    .orElseThrow(() -> new StoreException(
                            StoreException.Code.BROKEN, "that database holds no partition of Foreshard", null));
        } catch (RuntimeException e) {
            resources.close();
            throw e;
        }
    }

    /** @param folder must be empty */
    public void writeTo(Path folder) throws IOException {
        StoreProof proof = first().stamps().prove();
        if (proof.belongsToOtherThan(first().id())) {
            throw new IOException(
                    "that database holds partition " + proof.partition().orElseThrow() + ", not " + first().id());
        }
        Optional<StoreStamp> stamp = proof.stamp()
                .map(held -> new StoreStamp(
                        held.deployment(),
                        selection
                                .etcd()
                                .map(etcd -> new ShardMap(etcd).currentEpoch())
                                .orElse(held.epoch()),
                        held.time(),
                        held.server()));
        try (KeyFile.Output out = new KeyFile.Output(folder.resolve(Manifest.KEYS))) {
            forEachPage(
                    Optional.empty(),
                    homes -> Iterables.partition(homes.entrySet(), KEYS_IN_FLIGHT)
                            .forEach(some -> writeKeys(some, out)));
        }
        for (String group : rule.tableGroups().keySet()) {
            try (OutputStream out =
                    new BufferedOutputStream(Files.newOutputStream(folder.resolve(group + Manifest.ROWS_SUFFIX)))) {
                out.write(RowFile.PREAMBLE.getBytes(UTF_8));
                forEachPage(
                        Optional.of(group),
                        homes -> homes.forEach((item, home) -> follow(item, home, at -> writeRows(item, at, out))));
            }
        }
        Manifest.write(folder, stamp, rule.tableGroups().keySet(), failures);
    }

    /** A store keeps a record of every customer that has left it, so none is missed by moving. */
    private void forEachPage(Optional<String> group, Consumer<Map<ItemId, PartitionId>> pages) {
        List<OwnerRecords> records = stores.values().stream()
                .flatMap(store -> store.records(group).stream())
                .toList();
        Set<String> seen = new HashSet<>();
        Consumer<List<String>> visit = page -> pages.accept(homes(
                group,
                records,
                page.stream()
                        .filter(seen::add)
                        .filter(id -> isCustomer(id, group))
                        .toList()));
        selection
                .customer()
                .ifPresentOrElse(
                        customer -> visit.accept(List.of(customer)),
                        () -> records.forEach(store -> store.forEachPage(visit)));
    }

    private boolean isCustomer(String id, Optional<String> group) {
        Optional<String> violation = ItemId.violation(id, group.orElse(ItemId.WHOLE_CUSTOMER));
        violation.ifPresent(why -> fail(id, "it cannot be the id of a customer: " + why));
        return violation.isEmpty();
    }

    private Map<ItemId, PartitionId> homes(Optional<String> group, List<OwnerRecords> records, List<String> customers) {
        Map<ItemId, PartitionId> homes = new TreeMap<>();
        for (OwnerRecords store : records) {
            store.read(Maps.toMap(customers, customer -> Set.of()))
                    .values()
                    .forEach(held -> Maps.filterValues(held.items(), ItemRecord::hasCopy)
                            .keySet()
                            .forEach(item -> homes.put(item, first().id())));
        }
        selection.etcd().ifPresent(etcd -> {
            Map<String, MapRecords> map =
                    Maps.uniqueIndex(new MapSurvey(etcd, rule, group).readEntries(customers), MapRecords::customerId);
            map.values()
                    .forEach(customer -> customer.items()
                            .forEach((item, entry) ->
                                    homes.put(item, entry.home().partition())));
            homes.replaceAll((item, any) -> requireNonNull(map.get(item.customerId()))
                    .homeOf(item, rule)
                    .partition());
        });
        return homes;
    }

    private void writeKeys(List<Map.Entry<ItemId, PartitionId>> homes, KeyFile.Output out) {
        Map<ItemId, CompletableFuture<PartitionStore.Held>> asked = new HashMap<>();
        homes.stream()
                .filter(one -> stores.containsKey(one.getValue()))
                .forEach(one -> asked.put(one.getKey(), inspect(one.getKey(), one.getValue())));
        for (Map.Entry<ItemId, PartitionId> one : homes) {
            ItemId item = one.getKey();
            follow(
                    item,
                    one.getValue(),
                    at -> writeKey(
                            item,
                            AsyncPartitionStore.join(
                                    Objects.requireNonNullElseGet(asked.remove(item), () -> inspect(item, at))),
                            out));
        }
    }

    private CompletableFuture<PartitionStore.Held> inspect(ItemId item, PartitionId partition) {
        return requireNonNull(stores.get(partition)).inspectAsync(item);
    }

    /** Of a very long key only a digest is stored. A sidecar also knows it by the identity of its item. */
    private boolean writeKey(ItemId item, PartitionStore.Held held, KeyFile.Output out) {
        if (!isWanted(held.effective().role())) {
            return false;
        }
        ClientKey key = ClientKey.of(item);
        held.snapshot()
                .filter(copy -> copy.expiresAtMillis().orElse(Long.MAX_VALUE) > System.currentTimeMillis())
                .ifPresent(copy -> copy.value().ifPresent(value -> {
                    out.write(new KeyFile.Entry(
                            key.database(),
                            key.complete() ? key.name() : Bytes.utf8(item.key()),
                            value,
                            copy.expiresAtMillis()));
                    listener.keyDone();
                }));
        return true;
    }

    private boolean writeRows(ItemId item, PartitionId partition, OutputStream out) {
        RowSession session = sessions.computeIfAbsent(
                partition, id -> resources.add(new RowSession(requireNonNull(partitions.get(id)))));
        OptionalLong rows = session.export(
                item,
                own -> isWanted(
                        OwnerRules.effective(partition, item.customerId(), own, Optional.of(rule.homeOf(item)), rule)
                                .role()),
                out);
        rows.ifPresent(listener::rowsDone);
        return rows.isPresent();
    }

    private boolean isWanted(Role role) {
        return selection.allCopies() || role == Role.OWNER || role == Role.FROZEN;
    }

    /** @param write returns whether that partition had the item */
    private void follow(ItemId item, PartitionId expected, Predicate<PartitionId> write) {
        PartitionId home = expected;
        for (int attempt = 1; !(stores.containsKey(home) && write.test(home)); attempt++) {
            if (selection.etcd().isEmpty()) {
                listener.skipped(item.key(), "this store is not its home; --all-copies includes it");
                return;
            }
            if (attempt == MAX_ATTEMPTS) {
                fail(item.key(), HOMELESS);
                return;
            }
            Uninterruptibles.sleepUninterruptibly(PAUSES.after(attempt));
            home = new ShardMap(selection.etcd().get()).locate(item).home().partition();
        }
    }

    private void fail(String subject, String why) {
        failures++;
        listener.failed(subject, why);
    }

    private AsyncPartitionStore first() {
        return stores.values().iterator().next();
    }

    @Override
    public void close() {
        resources.close();
    }
}
