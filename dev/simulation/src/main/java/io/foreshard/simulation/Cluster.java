package io.foreshard.simulation;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationLimits;
import io.foreshard.core.migration.MigrationProtocol;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.simulation.ModelEtcd.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Everything that runs in one seed, put together. Mutable; belongs to one thread. */
final class Cluster {

    private static final String FIRST_ITEM = "item";
    private static final long LATEST_FIRST_USE_MICROS = 7_000_000;

    final World world;
    final Network network;
    final ModelEtcd etcd;
    final ShardMapView map;
    final RequestQueue requests;
    final MigrationProtocol protocol;
    final Chaos chaos;
    final Planner planner;
    final Residency residency;
    final Invariants invariants;
    final ModelRetirementEffects retirements = new ModelRetirementEffects(this);
    final List<Retirer> retirers = new ArrayList<>();
    final Map<ItemId, Truth> truths = new LinkedHashMap<>();
    final List<StoreServer> stores = new ArrayList<>();
    final List<ChangeFeed> feeds;
    final List<ModelExecutor> executors;
    private final List<Client> clients = new ArrayList<>();
    private final List<CustomerMoves> customerMoves = new ArrayList<>();
    private final Map<ItemId, Long> firstUseMicros = new LinkedHashMap<>();
    private final List<Shopper> shoppers = new ArrayList<>();

    Cluster(World world) {
        this.world = world;
        this.network = new Network(world);
        this.etcd = new ModelEtcd(world, this::watchMissed);
        this.requests = new RequestQueue(world);
        Dice dice = world.dice;
        List<PartitionId> partitions = IntStream.rangeClosed(1, dice.chance(0.5) ? 2 : 3)
                .mapToObj(i -> new PartitionId("store-" + i))
                .toList();
        this.map = new ShardMapView(etcd, new DefaultRule(partitions, 1));
        this.invariants = new Invariants(this);
        this.protocol = new MigrationProtocol(limits(dice));
        partitions.forEach(id -> stores.add(new StoreServer(this, skewedNode(id.name()))));
        if (world.migratesCustomers) {
            int keysPerPage = (int) dice.between(1, 3);
            stores.forEach(server -> server.store.migrations.keysPerPage = keysPerPage);
        }
        assignItems(dice, partitions);
        addRows(dice);
        this.chaos = new Chaos(this);
        this.planner = new Planner(this);
        this.residency = new Residency(this, values().get(0).customerId());
        this.executors = IntStream.rangeClosed(1, dice.chance(0.7) ? 2 : 3)
                .mapToObj(i -> new ModelExecutor(this, skewedNode("executor-" + i)))
                .toList();
        this.feeds = stores.stream().map(store -> new ChangeFeed(this, store)).toList();
        addClients(dice);
        values().stream()
                .filter(item -> item.itemId().equals(FIRST_ITEM))
                .forEach(item -> customerMoves.add(new CustomerMoves(this, item)));
        addShoppers(dice);
    }

    private static MigrationLimits limits(Dice dice) {
        return new MigrationLimits(
                Duration.ofMillis(dice.between(800, 4_000)),
                Duration.ofMillis(dice.between(50, 1_000)),
                Duration.ofMillis(300),
                2,
                2,
                dice.chance(0.5) ? 0 : MigrationLimits.DEFAULTS.comparedFromBytes(),
                Duration.ofMillis(dice.between(20, 2_000)),
                (int) dice.between(1, 4));
    }

    private Node skewedNode(String name) {
        long max = world.profile().skewMillis();
        return new Node(name, world.dice.between(-max, max));
    }

    /** Some customers live where an entry says, and the others are new. Some get further items later on. */
    private void assignItems(Dice dice, List<PartitionId> partitions) {
        int count = dice.chance(0.6) ? 1 : 2;
        for (int i = 1; i <= count; i++) {
            ItemId item = new ItemId("customer" + i + "-" + dice.below(1_000), FIRST_ITEM);
            if (dice.chance(0.4)) {
                Home home = new Home(dice.pick(partitions), etcd.revision() + 1);
                etcd.transact(List.of(), Write.put(ShardMapView.customerKey(item), home));
                stores.forEach(store -> store.store.assignCustomer(item.customerId(), home));
            }
            addValue(item, 0);
            long later = dice.chance(0.5) || world.migratesCustomers ? dice.between(1, 2) : 0;
            for (int j = 1; j <= later; j++) {
                addValue(
                        new ItemId(item.customerId(), "later" + j),
                        dice.between(0, LATEST_FIRST_USE_MICROS / (world.migratesCustomers ? 3 : 1)));
            }
        }
    }

    private void addValue(ItemId item, long usedFromMicros) {
        truths.put(item, new Truth(item, map.home(item)));
        firstUseMicros.put(item, usedFromMicros);
    }

    /** In some seeds a customer has rows in tables of the user's own, and instances of an application that buy. */
    private void addRows(Dice dice) {
        if (dice.chance(0.3)) {
            ItemId item = ModelRows.of("buyer" + dice.below(1_000));
            Home home = map.home(item);
            stores.forEach(store -> store.store.item(item).adoptRows(store.id().equals(home.partition())));
            truths.put(item, new Truth(item, home));
        }
    }

    private void addShoppers(Dice dice) {
        for (ItemId item : truths.keySet()) {
            long count = ModelRows.isOf(item) ? dice.between(1, 3) : 0;
            for (int i = 1; i <= count; i++) {
                shoppers.add(new Shopper(this, skewedNode("application-" + i), item, i));
            }
        }
    }

    private void addClients(Dice dice) {
        if (world.forgets) {
            clients.add(new Client(new Sidecar(this, skewedNode("sidecar-0")), "client-0").onlyUsingCache());
        }
        int sidecars = (int) dice.between(1, 3);
        for (int i = 1; i <= sidecars; i++) {
            Sidecar sidecar = new Sidecar(this, skewedNode("sidecar-" + i));
            long connections = dice.between(1, sidecars > 2 ? 2 : 3);
            for (int j = 1; j <= connections; j++) {
                clients.add(new Client(sidecar, "client-" + i + "." + j));
            }
        }
    }

    void start() {
        customerMoves.forEach(CustomerMoves::start);
        executors.forEach(ModelExecutor::start);
        feeds.forEach(ChangeFeed::start);
        clients.forEach(Client::start);
        shoppers.forEach(Shopper::start);
        planner.start();
        if (world.forgets) {
            stores.forEach(store -> new Sweeper(this, store).start());
        }
        if (world.transacts) {
            new Transactions(new Sidecar(this, skewedNode("paused-sidecar"))).start();
        }
        if (world.transfers) {
            new Transfers(new Sidecar(this, skewedNode("transferring-sidecar"))).start();
        }
        if (world.retires) {
            retirers.add(new Retirer(this));
            retirers.forEach(Retirer::start);
        }
        if (world.hasPolicies) {
            residency.start();
        }
    }

    /** No more faults, requests and writes: what has begun is to end. */
    void calm() {
        world.calm();
        network.healAll();
        planner.finish();
        clients.forEach(Client::finish);
        shoppers.forEach(Shopper::finish);
    }

    /** Whether everything that has begun has ended. */
    boolean isQuiet() {
        return records().isEmpty()
                && parkedRecords().isEmpty()
                && !ModelHomeEffects.isAnyReserved(etcd)
                && !retirements.head().isOpen()
                && requests.isWorkedOff()
                && residency.misplaced().isEmpty()
                && clients.stream().allMatch(Client::isFinished)
                && shoppers.stream().allMatch(Shopper::isFinished);
    }

    /** What has not ended. */
    String unfinished() {
        return retirements.head() + ", records "
                + records() + ", parked " + parkedRecords() + ", requests worked off: "
                + requests.isWorkedOff() + ", misplaced: " + residency.misplaced() + ", clients unfinished: "
                + clients.stream().filter(client -> !client.isFinished()).count();
    }

    StoreServer store(PartitionId id) {
        return stores.get(map.rule().partitions().indexOf(id));
    }

    List<ItemId> items() {
        return List.copyOf(truths.keySet());
    }

    /** Those that clients reach through sidecars. */
    List<ItemId> values() {
        return truths.keySet().stream().filter(item -> !ModelRows.isOf(item)).toList();
    }

    /** Those values that clients have begun to use. */
    List<ItemId> valuesInUse() {
        return values().stream()
                .filter(item -> firstUseMicros.getOrDefault(item, 0L) <= world.scheduler.nowMicros())
                .toList();
    }

    List<ItemId> itemsOf(String customerId) {
        return values().stream()
                .filter(item -> item.customerId().equals(customerId))
                .toList();
    }

    Truth truth(ItemId item) {
        return Optional.ofNullable(truths.get(item)).orElseThrow();
    }

    /** A fault that concerns an item counts for the state of its migration, if there is one. */
    void met(ItemId item, Fault fault) {
        Optional<MigrationState> running = executors.stream()
                .flatMap(executor -> Stream.ofNullable(executor.running.get(item)))
                .map(attempt -> attempt.migration().state())
                .findFirst();
        world.met(running.or(() -> record(item).map(stored -> stored.record().state())), fault);
    }

    /** As often as the profile says, a client uses any home that the item or its customer ever had. */
    Optional<Home> staleHome(ItemId item) {
        if (!world.dice.chance(world.profile().staleMap())) {
            return Optional.empty();
        }
        met(item, Fault.STALE_MAP_USED);
        return Optional.of(world.dice.pick(truth(item).homesToTry()));
    }

    /** As etcd holds it at this moment. */
    Optional<StoredRecord> record(ItemId item) {
        return etcd.get(EtcdRecords.PREFIX + item.key(), StoredRecord.class);
    }

    /** Returns whether the item's customer has a migration that the stores have yet to follow. */
    boolean isMigrating(ItemId item) {
        return record(ShardMapView.wholeCustomer(item))
                .filter(stored -> stored.record().isUnsettled())
                .isPresent();
    }

    List<StoredRecord> records() {
        return etcd.range(EtcdRecords.PREFIX, StoredRecord.class);
    }

    Optional<StoredRecord> parked(ItemId item) {
        return etcd.get(Parking.PREFIX + item.key(), StoredRecord.class);
    }

    List<StoredRecord> parkedRecords() {
        return etcd.range(Parking.PREFIX, StoredRecord.class);
    }

    private void watchMissed(String key) {
        world.log(() -> "a watcher misses a change of " + key);
        items().stream().filter(item -> key.endsWith(item.key())).forEach(item -> met(item, Fault.WATCH_LOST));
    }

    /** Where a shadow of the item is on probation, as the records say. */
    Optional<PartitionId> shadowOf(ItemId item) {
        return record(item)
                .map(StoredRecord::record)
                .filter(record -> record.state() == MigrationState.SHADOWING)
                .map(MigrationRecord::target);
    }
}
