package io.foreshard.stack.residency;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.migrations.LockClaims;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.operations.Servers;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.stack.DirectStores;
import io.foreshard.workflows.erasure.CustomerErasure;
import io.foreshard.workflows.erasure.ErasurePlan;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;

/**
 * The steps of an erasure on real stores and etcd. The test itself plays executors and sidecars, so that it can stop each of them after any step and let it
 * continue later. Every value of a customer contains {@code secret}, and every later value {@code fresh}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ErasureStepsIT {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final PartitionId US = new PartitionId("us-1");
    private static final PartitionId REDIS = new PartitionId("us-redis");
    private static final String SHOP = "shop";

    private final ShopDeployment deployment = new ShopDeployment("eu-1", "us-1", "us-redis");
    private final DirectStores direct = DirectStores.open(deployment.configuration());
    private final Map<PartitionId, AsyncPartitionStore> stores = new TreeMap<>();
    private final ShardMap map = new ShardMap(direct.etcd());
    private final MigrationRecordStore records = new MigrationRecordStore(direct.etcd());
    private final SessionLease lease =
            new SessionLease(direct.etcd(), Duration.ofMinutes(5), Duration.ofSeconds(1)).start();
    private final LockClaims claims = new LockClaims(direct.etcd(), lease, "executor-1");

    private interface Step {
        void take() throws InterruptedException;
    }

    ErasureStepsIT() throws Exception {
        direct.byPartition().forEach((id, store) -> stores.put(id, (AsyncPartitionStore) store));
        deployment.await("the lease", lease::isHeld);
    }

    @AfterAll
    void stop() throws Exception {
        lease.close();
        direct.close();
        deployment.close();
    }

    @Test
    void aMoveInAnyStateIsErasedAndItsLateCommandsChangeNothing() throws Exception {
        record Route(String item, PartitionId source, PartitionId target) {}
        List<SteppedMove> moves = new ArrayList<>();
        for (Route route :
                List.of(new Route("cart", EU, REDIS), new Route("cart", REDIS, US), new Route(SHOP, EU, US))) {
            for (int taken = 1; taken <= SteppedMove.STEPS; taken++) {
                ItemId item = new ItemId("moving-" + route.item() + "-" + route.source() + "-" + taken, route.item());
                create(item, route.source(), "secret-moving");
                SteppedMove move = move(item, route.target());
                move.advanceTo(taken);
                moves.add(move);
            }
        }
        assertFalse(deployment.search().find("secret-moving").isEmpty());

        for (SteppedMove move : moves) {
            erase(move.item.customerId());
            move.repeatEverything();
        }

        RawSearch left = deployment.search();
        assertEquals(List.of(), left.find("secret-moving"));
        assertEquals(
                List.of(),
                left.places("moving-").stream()
                        .filter(place -> place.startsWith("etcd") && !place.matches(".*/map/BUCKET/(c/.*|i/.*:shop)"))
                        .toList());
        for (SteppedMove move : moves) {
            assertOneOwner(move.item);
            write(move.item, "fresh");
            move.repeatEverything();
            assertEquals(Optional.of("fresh"), read(move.item), move.item::toString);
            SteppedMove next = move(move.item, move.other());
            next.advanceTo(SteppedMove.STEPS);
            move.repeatEverything();
            assertOneOwner(move.item);
            assertEquals(Optional.of("fresh"), read(move.item), move.item::toString);
        }
    }

    @Test
    void aRunThatStopsAfterAnyStepIsCompletedByTheNextAndHarmsNothingWhenItWakesUp() throws Exception {
        List<ItemId> all = new ArrayList<>();
        for (int taken = 1; taken <= steps("nobody").size(); taken++) {
            String customer = "crashed-" + taken;
            List<ItemId> items = createEverywhere(customer, "secret-crashed");
            List<Step> stopped = steps(customer);
            for (Step step : stopped.subList(0, taken)) {
                step.take();
                items.forEach(item ->
                        assertTrue(holders(item, Role.OWNER::equals).size() <= 1, item::toString));
            }
            assertEquals(
                    taken < stopped.size(),
                    new ErasureRegister(direct.etcd()).unfinished().containsKey(customer));

            erase(customer);

            assertFalse(new ErasureRegister(direct.etcd()).unfinished().containsKey(customer));
            assertEquals(REDIS, map.homeOfCustomer(customer).partition());
            assertEquals(US, map.locate(new ItemId(customer, SHOP)).home().partition());
            for (ItemId item : items) {
                assertEquals(Optional.empty(), read(item), item::toString);
                write(item, "fresh");
            }
            for (Step late : stopped.subList(taken, stopped.size())) {
                try {
                    late.take();
                } catch (StoreException | ControlPlaneException refused) {
                    assertTrue(String.valueOf(refused.getMessage()).contains("erasure"), refused::getMessage);
                }
            }
            all.addAll(items);
        }
        assertEquals(List.of(), deployment.search().find("secret-crashed"));
        for (ItemId item : all) {
            assertOneOwner(item);
            assertEquals(Optional.of("fresh"), read(item), item::toString);
        }
    }

    @Test
    void aSidecarWithAnOldMapIsSentToTheNewHomeByEveryStore() throws Exception {
        List<ItemId> items = createEverywhere("stale", "secret-stale").stream()
                .filter(item -> !item.itemId().equals(SHOP))
                .toList();
        List<Long> oldEpochs = new ArrayList<>(List.of(direct.rule().epoch()));
        items.forEach(item -> oldEpochs.add(map.locate(item).home().epoch()));
        Home assigned = map.homeOfCustomer("stale");

        erase("stale");

        Home home = map.homeOfCustomer("stale");
        for (PartitionStore store : stores.values()) {
            // A sidecar or an executor is late with a step of the assignment or of a handover.
            assertFalse(store.assignCustomer("stale", new Home(store.id(), assigned.epoch())));
            assertFalse(store.handOverCustomer("stale", new Home(store.id(), assigned.epoch() + 1)));
            store.disownItems(items, assigned);
            for (ItemId item : items) {
                for (long epoch : oldEpochs) {
                    assertEquals(
                            new WriteOutcome.Refused(new Refusal.Stale(home)),
                            store.apply(item, epoch, put("secret-stale")));
                }
            }
        }
        items.forEach(this::assertOneOwner);
        assertEquals(List.of(), deployment.search().find("secret-stale"));
    }

    @Test
    void noMoveBeginsWhileTheCustomerIsClosed() throws Exception {
        List<ItemId> items = createEverywhere("closed", "secret-closed");
        List<SteppedMove> planned = items.stream()
                .map(item -> move(item, map.locate(item).home().partition().equals(EU) ? US : EU))
                .toList();
        List<Step> erasure = steps("closed");
        erasure.get(0).take();

        for (SteppedMove move : planned) {
            assertFalse(records.create(move.planned, claims).join() instanceof MigrationRecordStore.Creation.Created);
        }
        assertThrows(
                StoreException.class,
                () -> new CustomerAssignments(direct.etcd(), stores).handOver("closed", EU, "late"));

        for (Step step : erasure.subList(1, erasure.size())) {
            step.take();
        }
        assertFalse(new ErasureRegister(direct.etcd()).isBeingAssigned("closed"));
        items.forEach(this::assertOneOwner);
    }

    @Test
    void anIdIsNoPatternAndACustomerMayHaveManyPagesOfItems() throws Exception {
        for (PartitionId home : List.of(EU, REDIS)) {
            String customer = "[a-z]\\*?%_" + home;
            List<ItemId> neighbours = Stream.of("a*x%_" + home, "a\\xy%_" + home, customer + "x")
                    .map(other -> new ItemId(other, "cart"))
                    .toList();
            neighbours.forEach(item -> create(item, home, "neighbour"));
            create(new ItemId(customer, "0"), home, "secret-pages");
            for (int i = 1; i < 450; i++) {
                write(new ItemId(customer, "key " + i), "secret-pages");
            }
            long before = store(home).size().items();

            erase(customer);

            assertEquals(before - 450, store(home).size().items());
            neighbours.forEach(item -> assertEquals(Optional.of("neighbour"), read(item)));
        }
        assertEquals(List.of(), deployment.search().find("secret-pages"));
    }

    @Test
    void rowsThatOthersReferenceAreRefusedBeforeAnythingIsClosed() {
        ItemId rows = new ItemId("referenced", SHOP);
        create(rows, EU, "kept");
        deployment.sql(
                "eu-1",
                "CREATE TABLE public.gifts (giver text REFERENCES public.accounts ON DELETE CASCADE);"
                        + " INSERT INTO public.gifts VALUES ('referenced')");
        try {
            StoreException refusal = assertThrows(StoreException.class, () -> erase("referenced"));

            assertTrue(String.valueOf(refusal.getMessage()).contains("gifts"), refusal::getMessage);
            assertEquals(List.of("referenced"), deployment.sql("eu-1", "SELECT giver FROM public.gifts"));
            assertEquals(Optional.of("kept"), read(rows));
            assertFalse(new ErasureRegister(direct.etcd()).unfinished().containsKey("referenced"));
        } finally {
            deployment.sql("eu-1", "DROP TABLE public.gifts");
        }
    }

    @Test
    void theIdOfAnUnknownCustomerIsWrittenNowhere() throws Exception {
        erase("never-seen");

        assertEquals(List.of(), deployment.search().find("never-seen"));
    }

    @Test
    void theCommandNeedsNoOtherProcessAndSaysWhatTheyStillHaveToDo() throws Exception {
        createEverywhere("anna", "secret-anna");
        deployment.addCache("us");
        ForeshardConfiguration configuration = deployment.configuration();
        Region us = new Region("us");
        Endpoint cache = configuration.cache(us).orElseThrow().endpointFrom(us);
        try (Jedis redis = new Jedis(cache.host(), cache.port(), 30_000);
                Servers servers = new Servers(configuration, us)) {
            redis.mset("fsc:anna:cart", "secret-anna", "fsc:annabel:cart", "neighbour");
            ShardMapChange entry = ShardMapChange.newBuilder()
                    .setScope(MapScope.ITEM)
                    .setCustomerId("anna")
                    .setItemId("cart")
                    .setPartition(EU.name())
                    .setEpoch(2)
                    .setRevision(2)
                    .build();
            servers.publish(Topic.SHARD_MAP, RecordKeys.of(entry), ShardMapChange.class, List.of(entry));
        }
        assertEquals(
                List.of("shard-map i:anna:cart"),
                deployment.search().places("i:anna:cart").stream()
                        .filter(place -> place.startsWith("shard-map"))
                        .toList());

        String record = deployment.run("erase", "anna", "--yes", "--timeout", "1");
        System.out.println(record); // the example of docs/operations/erasure.md

        RawSearch left = deployment.search();
        assertEquals(List.of(), left.find("secret-anna"));
        assertEquals(List.of(), left.find("shard-map i:anna"));
        assertEquals(List.of("cache-us fsc:annabel:cart"), left.places("fsc:anna"));
        for (String line : List.of(
                "us-redis +values: 2, stored replies: 1, records of keys: 1",
                "us-1 +values: 1, rows of shop: 1",
                "us-redis +the names of the keys in the change log: ")) {
            assertTrue(Pattern.compile(line).matcher(record).find(), line + " in " + record);
        }
    }

    private void erase(String customer) throws InterruptedException {
        for (Step step : steps(customer)) {
            step.take();
        }
    }

    private List<Step> steps(String customer) {
        List<CustomerErasure> run = new ArrayList<>();
        return List.of(
                () -> run.add(CustomerErasure.begin(
                        ErasurePlan.of(customer, direct.etcd(), stores), direct.etcd(), stores, Instant.now())),
                () -> run.get(0).awaitMoves(Duration.ZERO),
                () -> run.get(0).closeStores(),
                () -> run.get(0).eraseData(),
                () -> run.get(0).removeKeys(),
                () -> run.get(0).openStores(),
                () -> run.get(0).finish());
    }

    /** A customer at home in Redis, with an item there, one that has moved, one that is frozen, and rows whose old copy is cooling. */
    private List<ItemId> createEverywhere(String customer, String value) {
        List<ItemId> items = Stream.of("profile", "cart", "wishes", SHOP)
                .map(name -> new ItemId(customer, name))
                .toList();
        create(items.get(0), REDIS, value);
        items.subList(1, items.size()).forEach(item -> write(item, value));
        move(items.get(1), EU).advanceTo(SteppedMove.STEPS);
        move(items.get(2), US).advanceTo(SteppedMove.FROZEN);
        move(items.get(3), US).advanceTo(SteppedMove.COOLING);
        return items;
    }

    private void create(ItemId item, PartitionId home, String value) {
        if (!item.itemId().equals(SHOP)) {
            new CustomerAssignments(direct.etcd(), stores).assignNew(Map.of(item.customerId(), home), (id, at) -> {});
        }
        write(item, value);
        write(item, value); // Its stored reply holds the value before.
    }

    private void write(ItemId item, String value) {
        Home home = map.locate(item).home();
        if (item.itemId().equals(SHOP)) {
            deployment.sql(
                    home.partition().name(),
                    "INSERT INTO public.accounts (id, note) VALUES ('%s', '%s') ON CONFLICT (id) DO UPDATE SET note = excluded.note"
                            .formatted(item.customerId(), value));
        } else {
            assertInstanceOf(
                    WriteOutcome.Accepted.class,
                    store(home.partition()).apply(item, home.epoch(), put(value)),
                    item::toString);
        }
    }

    private static Mutation put(String value) {
        return new Mutation.Put(
                new ItemValue.StringValue(Bytes.utf8(value)),
                new Mutation.Expiry.Never(),
                Mutation.Condition.ALWAYS,
                true);
    }

    private Optional<String> read(ItemId item) {
        Home home = map.locate(item).home();
        if (item.itemId().equals(SHOP)) {
            String query = "SELECT note FROM public.accounts WHERE id = '" + item.customerId() + "'";
            return deployment.sql(home.partition().name(), query).stream().findFirst();
        }
        return assertInstanceOf(
                        ReadOutcome.Answered.class, store(home.partition()).read(item, home.epoch()), item::toString)
                .value()
                .map(value -> ((ItemValue.StringValue) value).bytes().utf8());
    }

    /** Exactly the store that the map names accepts writes, or would after a commit. */
    private void assertOneOwner(ItemId item) {
        assertEquals(
                List.of(map.locate(item).home().partition()),
                holders(item, role -> role != Role.RELEASED),
                item::toString);
    }

    private List<PartitionId> holders(ItemId item, Predicate<Role> role) {
        return stores.values().stream()
                .filter(store -> !item.itemId().equals(SHOP) || !store.id().equals(REDIS))
                .filter(store -> role.test(store.inspect(item).effective().role()))
                .map(PartitionStore::id)
                .toList();
    }

    private PartitionStore store(PartitionId id) {
        return requireNonNull(stores.get(id));
    }

    private SteppedMove move(ItemId item, PartitionId target) {
        return new SteppedMove(direct, claims, item, target);
    }
}
