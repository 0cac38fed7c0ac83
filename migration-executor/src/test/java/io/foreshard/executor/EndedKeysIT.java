package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.etcd.jetcd.options.CompactOption;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a running executor does about keys that have ended. No sidecar runs, so the test ends the retry windows itself. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class EndedKeysIT {
    private static final Mutation COUNT = new Mutation.Add(1);
    private static final Mutation DELETE = new Mutation.Delete(false);
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    private final Resources resources = new Resources();
    private final ForeshardConfiguration configuration = resources
            .add(new TestServers())
            .document()
            .set("shardMap.forgetAfter", Duration.ofSeconds(1))
            .toConfiguration(Map.of());
    private final TestClient client = resources.add(new TestClient(configuration));

    EndedKeysIT() throws Exception {
        TestServers.createTopics(configuration);
        client.initialize();
    }

    @AfterEach
    void stop() {
        resources.close();
    }

    /** No sweep has seen the tombstones, so they are as release 0.5 leaves them: without the time of their end. */
    @ParameterizedTest
    @ValueSource(strings = {"us-1", "ap-1"})
    void an_evacuation_makes_moves_and_entries_only_for_the_live_keys(String name) throws Exception {
        PartitionId leaving = new PartitionId(name);
        List<ItemId> all = keysAt(leaving, 10_100);
        List<ItemId> live = all.subList(0, 100);
        writeAtRuleHome(leaving, all, COUNT);
        writeAtRuleHome(leaving, all.subList(100, all.size()), DELETE);
        var _ = resources.add(RunningExecutor.start(configuration));

        new ControlKeys(client.etcd()).evacuate(leaving, "test");
        TestClient.await(
                "the evacuation",
                PATIENCE,
                () -> new EvacuationRegister(client.etcd())
                        .progress(leaving)
                        .filter(progress -> progress.total() > 0 && progress.left() == 0)
                        .isPresent());

        assertEquals(customersOf(live), customersInMap());
        live.forEach(key -> assertEquals(Optional.of("1"), client.get(key)));
    }

    @Test
    @Tag("release")
    void keys_that_have_moved_and_ended_leave_the_map_and_the_stores() throws Exception {
        RunningExecutor executor = resources.add(RunningExecutor.start(configuration));
        List<ItemId> all = IntStream.range(0, 300)
                .mapToObj(i -> new ItemId("session" + i, "data"))
                .toList();
        all.forEach(key -> client.write(key, COUNT));
        client.sendAll(all.stream()
                .map(key -> client.request(
                                key, client.otherThan(client.home(key).partition()))
                        .build())
                .toList());
        TestClient.await("the moves", PATIENCE, () -> customersInMap().size() == all.size());
        List<ItemId> live = all.subList(0, 10);

        all.subList(10, all.size()).forEach(key -> client.write(key, DELETE));

        TestClient.await(
                "only live keys have records",
                PATIENCE,
                () -> customersInStores().equals(customersOf(live)));
        assertEquals(customersOf(live), customersInMap());
        assertEquals(290, executor.gauge("retired_keys_total"));
        live.forEach(key -> assertEquals(Optional.of("1"), client.get(key)));
    }

    @Test
    @Tag("release")
    void a_removal_that_was_compacted_before_it_was_published_still_reaches_the_topic() throws Exception {
        TopicLog<ShardMapChange> topic = new TopicLog<>(configuration, Topic.SHARD_MAP, ShardMapChange.class);
        List<ItemId> keys = List.of(new ItemId("gone", "cart"), new ItemId("stays", "cart"));
        client.map().add(keys, client.home(keys.get(0)));
        RunningExecutor first = RunningExecutor.start(configuration);
        TestClient.await(
                "the rule and two entries", PATIENCE, () -> topic.records().size() == 3);
        first.close();
        var etcd = client.etcd();
        var _ = List.of(
                etcd.change(
                        "publish",
                        List.of(),
                        Ops.put(etcd.keys().published("shard-map"), Json.of("revision", etcd.revision()))),
                etcd.change("retire", List.of(), Ops.delete(etcd.keys().mapItem(keys.get(0)))),
                etcd.change("go on", List.of(), Ops.put(etcd.keys().repair(), Json.bytes(Json.object()))),
                etcd.await(etcd.compact(etcd.revision(), CompactOption.DEFAULT)),
                resources.add(RunningExecutor.start(configuration)));

        TestClient.await("a removal", PATIENCE, () -> !removedIn(topic).isEmpty());

        topic.close();
        assertEquals(Set.of("gone"), removedIn(topic));
    }

    private static Set<String> removedIn(TopicLog<ShardMapChange> topic) {
        return topic.records().stream()
                .filter(change -> change.getCustomerId() != null && change.getPartition() == null)
                .map(ShardMapChange::getCustomerId)
                .collect(Collectors.toSet());
    }

    private List<ItemId> keysAt(PartitionId byRule, int count) {
        DefaultRule rule = client.map().rule().orElseThrow();
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> new ItemId("session" + i, "data"))
                .filter(key -> rule.homeOf(key).partition().equals(byRule))
                .limit(count)
                .toList();
    }

    private void writeAtRuleHome(PartitionId home, List<ItemId> keys, Mutation mutation) {
        long epoch = client.map().rule().orElseThrow().epoch();
        for (List<ItemId> page : Lists.partition(keys, 500)) {
            List<WriteOutcome> outcomes = client.store(home)
                    .apply(page.stream()
                            .map(key -> new PartitionStore.Write(key, epoch, mutation))
                            .toList());
            assertTrue(outcomes.stream().allMatch(WriteOutcome.Accepted.class::isInstance));
        }
    }

    private static Set<String> customersOf(List<ItemId> keys) {
        return keys.stream().map(ItemId::customerId).collect(Collectors.toSet());
    }

    private Set<String> customersInMap() {
        Set<String> customers = new TreeSet<>();
        new MapSurvey(client.etcd(), client.map().rule().orElseThrow(), Optional.empty())
                .changedSince(0, customers::addAll);
        return customers;
    }

    private Set<String> customersInStores() {
        return configuration.partitions().keySet().stream()
                .flatMap(id -> client.store(id).listCustomers("", 10_000).customers().stream())
                .collect(Collectors.toSet());
    }
}
