package io.foreshard.controlplane.homes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.shardmap.EpochBase;
import io.foreshard.controlplane.shardmap.MapCodec;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.runtime.CurrentTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What etcd holds for the removal of a partition: the progress, the change of the default rule, and the entries that still name it. Thread-safe; calls block. */
public final class EvacuationRegister {

    /** By default etcd takes 128 operations in a transaction. */
    private static final int ENTRIES_PER_TRANSACTION = 100;

    private final EtcdClient client;
    private final EtcdKeys keys;

    /**
     * How far an executor has got.
     *
     * @param total the most customers that were ever left
     * @param timeLeft absent until the pace is known
     * @param obstacles why customers stay at present
     */
    public record Progress(long left, long total, Optional<Duration> timeLeft, List<String> obstacles) {}

    /**
     * The customers that have an entry, of their own or of an item, that names a partition.
     *
     * @param first as many of them as were asked for
     */
    public record Residents(long count, List<String> first) {}

    public EvacuationRegister(EtcdClient client) {
        this.client = client;
        this.keys = client.keys();
    }

    public void publish(PartitionId partition, Progress progress) {
        ObjectNode node = Json.object().put("left", progress.left()).put("total", progress.total());
        progress.timeLeft().ifPresent(time -> node.put("seconds", time.toSeconds()));
        ArrayNode obstacles = node.putArray("obstacles");
        progress.obstacles().forEach(obstacles::add);
        client.change(
                "report the evacuation of " + partition,
                List.of(),
                Ops.put(keys.evacuation(partition), Json.bytes(node)));
    }

    /** Empty until an executor has begun. */
    public Optional<Progress> progress(PartitionId partition) {
        return client.find(keys.evacuation(partition))
                .map(stored -> Json.read(stored, node -> {
                    List<String> obstacles = new ArrayList<>();
                    node.path("obstacles").forEach(obstacle -> obstacles.add(obstacle.asText()));
                    Optional<Duration> timeLeft = node.has("seconds")
                            ? Optional.of(Duration.ofSeconds(Json.number(node, "seconds")))
                            : Optional.empty();
                    return new Progress(Json.number(node, "left"), Json.number(node, "total"), timeLeft, obstacles);
                }));
    }

    public void forgetProgress(PartitionId partition) {
        client.change("forget the evacuation of " + partition, List.of(), Ops.delete(keys.evacuation(partition)));
    }

    /** The partitions that may be closed for new customers while the default rule still names them. Such a handover must be completed. */
    public Set<PartitionId> handovers() {
        return client.list(keys.ruleHandovers()).stream()
                .map(stored -> new PartitionId(EtcdKeys.text(stored.getKey())
                        .substring(keys.ruleHandovers().length())))
                .collect(Collectors.toSet());
    }

    public void beginHandover(PartitionId partition) {
        client.change(
                "begin the handover of " + partition,
                List.of(),
                Ops.put(keys.ruleHandovers() + partition, Json.bytes(Json.object())));
    }

    public void endHandover(PartitionId partition) {
        client.change("end the handover of " + partition, List.of(), Ops.delete(keys.ruleHandovers() + partition));
    }

    /** Adds entries for those customers that have none, unless a retirement has begun since that head. */
    public void addCustomers(Map<String, Home> homes, RetirementHead since) {
        for (List<Map.Entry<String, Home>> page : Iterables.partition(homes.entrySet(), ENTRIES_PER_TRANSACTION)) {
            Op[] additions = page.stream()
                    .map(entry -> addition(keys.mapCustomer(entry.getKey()), entry.getValue()))
                    .toArray(Op[]::new);
            client.change(
                    "add customers to the shard map", List.of(RetirementRegister.unchanged(keys, since)), additions);
        }
    }

    private static Op addition(String key, Home home) {
        return Ops.nested(List.of(Ops.unchanged(key, 0)), List.of(Ops.put(key, MapCodec.encode(home))), List.of());
    }

    /**
     * Replaces the default rule, and in the same transaction raises the epochs of that rule and of all that follows.
     *
     * @param next with the epoch of the rule that it replaces
     * @return false if the rule or the epochs were changed by others, or a retirement has begun since that head
     */
    public boolean changeRule(DefaultRule next, long raiseEpochsBy, RetirementHead since) {
        EpochBase base = EpochBase.read(client);
        long raised = base.value() + raiseEpochsBy;
        return client.find(keys.rule())
                .filter(stored -> MapCodec.rule(stored).epoch() == next.epoch())
                .map(stored -> client.change(
                                "change the default rule",
                                List.of(
                                        Ops.unchanged(keys.rule(), stored.getModRevision()),
                                        base.unchanged(),
                                        RetirementRegister.unchanged(keys, since)),
                                Ops.put(keys.rule(), MapCodec.encodeRule(next, raised)),
                                Ops.put(base.key(), Json.of("base", raised)))
                        .isSucceeded())
                .orElse(false);
    }

    /** Reads the whole map, a bucket at a time. All entries of one customer are read at the same revision. */
    public Residents residents(PartitionId partition, int limit) {
        List<String> first = new ArrayList<>();
        long count = 0;
        for (int bucket = 0; bucket < EtcdKeys.BUCKETS; bucket++) {
            List<String> found = client.list(keys.mapBucket(bucket)).stream()
                    .filter(stored -> MapCodec.entry(stored).home().partition().equals(partition))
                    .map(this::customerOf)
                    .distinct()
                    .toList();
            count += found.size();
            CurrentTask.reportProgress();
            found.stream().limit(limit - first.size()).forEach(first::add);
        }
        return new Residents(count, first);
    }

    /** The keys end with {@code c/CUSTOMER} or {@code i/CUSTOMER:ITEM}. */
    private String customerOf(KeyValue entry) {
        return EtcdKeys.afterBucket(EtcdKeys.text(entry.getKey()), keys.map())
                .substring(2)
                .split(":", 2)[0];
    }

    /** Whether a customer's home is being changed to or from this partition. */
    public boolean isBeingAssigned(PartitionId partition) {
        return !assignmentsOf(partition).isEmpty();
    }

    /** Removes what waits for a partition that is lost: its exit from the default rule, and the changes of homes from or to it. */
    public void abandon(PartitionId partition) {
        for (KeyValue stored : Iterables.concat(assignmentsOf(partition), assignmentsFrom(partition))) {
            String key = EtcdKeys.text(stored.getKey());
            client.change("remove " + key, List.of(Ops.unchanged(key, stored.getModRevision())), Ops.delete(key));
        }
        endHandover(partition);
        forgetProgress(partition);
    }

    /** An assignment does not name the home that it starts from, which is that of the map. */
    private List<KeyValue> assignmentsFrom(PartitionId partition) {
        ShardMap map = new ShardMap(client);
        return client.list(keys.assignments()).stream()
                .filter(stored -> map.homeOfCustomer(
                                EtcdKeys.afterBucket(EtcdKeys.text(stored.getKey()), keys.assignments()))
                        .partition()
                        .equals(partition))
                .toList();
    }

    private List<KeyValue> assignmentsOf(PartitionId partition) {
        return client.list(keys.assignments()).stream()
                .filter(stored -> Json.read(
                        stored,
                        node -> Stream.of("home", "from", "to")
                                .anyMatch(field -> node.path(field).asText().equals(partition.name()))))
                .toList();
    }
}
