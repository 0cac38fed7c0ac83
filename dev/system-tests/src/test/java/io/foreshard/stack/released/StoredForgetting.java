package io.foreshard.stack.released;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.controlplane.homes.RetirementRegister;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.schemas.ItemChange;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.TopicTail;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import redis.clients.jedis.Jedis;

/** Checks what only the data of release 0.6 has: forgotten and retired keys, an open retirement, pins, and a batch in the log of a Redis. */
final class StoredForgetting {

    private static final long VERSION_FLOOR = 1_000_000_000;
    private static final String LEAVING_CUSTOMER = "still-here";
    private static final List<String> LEAVING = List.of("still-here:leaving-0", "still-here:leaving-1");

    /** The sources of the migrations that are under way. */
    private static final Map<String, String> PINS =
            Map.of("held:profile", "us-east-1", "glance-0:profile", "eu-west-1", "glance-2:profile", "eu-west-1");

    private final ReleasedDeployment deployment;
    private final List<JsonNode> ended;
    private final List<JsonNode> unpublished;

    StoredForgetting(ReleasedDeployment deployment, Fixture fixture) throws IOException {
        this.deployment = deployment;
        this.ended = lines(fixture, "ended.jsonl");
        this.unpublished = lines(fixture, "unpublished.jsonl");
        assertEquals(16, ended.size());
        assertEquals(6, unpublished.size());
    }

    private static List<JsonNode> lines(Fixture fixture, String file) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<JsonNode> lines = new ArrayList<>();
        for (String line : fixture.text(file).lines().toList()) {
            lines.add(json.readTree(line));
        }
        return lines;
    }

    /** No executor may have run yet, since it would end the retirement and the migrations. */
    void requireAsStored() {
        try (DirectStores stores = DirectStores.open(deployment.configuration())) {
            stores.byPartition().values().forEach(this::requireForgotten);
            PINS.forEach((key, source) -> assertEquals(
                    ForgettingRules.PIN.fence(), own(stores, source, key).fence(), key));
            RetirementRegister register = new RetirementRegister(stores.etcd());
            assertEquals(RetirementHead.Stage.DECIDED, register.head().stage());
            assertTrue(register.isMarked(LEAVING_CUSTOMER));
            LEAVING.forEach(key ->
                    assertEquals(Role.RELEASED, own(stores, "us-east-1", key).role(), key));
        }
    }

    private void requireForgotten(PartitionStore store) {
        assertEquals(VERSION_FLOOR, store.removal().raiseHorizon(Horizon.NONE).versionFloor(), store.id()::name);
        for (JsonNode key : ended) {
            if (key.path("how").asText().equals("forgotten")) {
                PartitionStore.Held held =
                        store.inspect(ItemId.parse(key.path("item").asText()));
                assertEquals(OwnerRecord.NONE, held.own(), key::toString);
                assertEquals(Optional.empty(), held.snapshot(), key::toString);
            }
        }
    }

    /** The executor that decided it was killed, so the next one has to carry it out. */
    void requireRetirementEnded() throws Exception {
        try (DirectStores stores = DirectStores.open(deployment.configuration())) {
            RetirementRegister register = new RetirementRegister(stores.etcd());
            deployment.await("the retirement to end", () -> !register.head().isOpen());
            assertFalse(register.isMarked(LEAVING_CUSTOMER));
            for (String partition : List.of("us-east-1", "eu-west-1", "eu-west-2")) {
                LEAVING.forEach(key ->
                        assertEquals(Role.INHERIT, own(stores, partition, key).role(), key + " in " + partition));
            }
        }
    }

    private static OwnerRecord own(DirectStores stores, String partition, String key) {
        return requireNonNull(stores.byPartition().get(new PartitionId(partition)))
                .inspect(ItemId.parse(key))
                .own();
    }

    /**
     * Starts the sidecar of eu-west, which must publish the batch that was left in the log of its Redis. Then writes each key that has ended, whose version must
     * be above those of its earlier life, and deletes it again.
     */
    @SuppressWarnings("try") // The changes arrive in a thread of their own.
    void requireVersionsPublished() throws Exception {
        Map<String, Long> versions = new ConcurrentHashMap<>();
        try (var changes = new TopicTail<>(
                deployment.configuration(),
                Topic.ITEM_CHANGES,
                ItemChange.class,
                change -> versions.merge(
                        change.getCustomerId() + ":" + change.getItemId(), change.getVersion(), Math::max))) {
            deployment.startDistantSidecar();
            for (JsonNode change : unpublished) {
                String item = change.path("item").asText();
                long version = change.path("version").asLong();
                deployment.await("the change " + change, () -> versions.getOrDefault(item, 0L) == version);
            }
        }
        try (Jedis sidecar = deployment.connect();
                DirectStores stores = DirectStores.open(deployment.configuration())) {
            for (JsonNode key : ended) {
                assertEquals("OK", sidecar.set(key.path("key").asText(), "again"));
                ItemId item = ItemId.parse(key.path("item").asText());
                long version = stores.byPartition().values().stream()
                        .flatMap(store -> store.inspect(item).snapshot().stream())
                        .filter(copy -> copy.value().isPresent())
                        .mapToLong(ItemSnapshot::version)
                        .min()
                        .orElseThrow();
                assertTrue(version > key.path("versionAbove").asLong(), key + " has version " + version);
                assertEquals("again", sidecar.getDel(key.path("key").asText()));
            }
        }
    }
}
