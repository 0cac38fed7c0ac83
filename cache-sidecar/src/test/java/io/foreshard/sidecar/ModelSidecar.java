package io.foreshard.sidecar;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.customers.CustomerCommands;
import io.foreshard.core.customers.CustomerRules;
import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.sidecar.access.LocalShadows;
import io.foreshard.sidecar.command.HomeCommands;
import io.foreshard.sidecar.command.KeySpace;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.routing.HomeAssigner;
import io.foreshard.sidecar.routing.HomeMap;
import io.foreshard.sidecar.routing.HomeRouter;
import io.foreshard.sidecar.routing.RouterSettings;
import io.foreshard.sidecar.routing.StoreWrites;
import io.foreshard.sidecar.server.RequestLog;
import io.foreshard.sidecar.transport.EventLoops;
import io.foreshard.simulation.ModelPartitionStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** A sidecar in this JVM on model stores, unless it is given others: two regions, a partition each, the map a rule with exceptions set by the test. */
final class ModelSidecar implements AutoCloseable {

    static final Region EU = new Region("eu-west");
    static final Region US = new Region("us-east");
    static final PartitionId EU_1 = new PartitionId("eu-1");
    static final PartitionId US_1 = new PartitionId("us-1");
    static final InstantSource CLOCK = InstantSource.system();

    /** These limits run in real time, whatever clock the sidecar has. */
    private static final Map<String, Object> LONG_TIMEOUTS =
            Map.of("sidecar.requestTimeout", "30s", "sidecar.freezeWaitBound", "30s");

    final Map<PartitionId, PartitionStore> stores;
    final Map<ItemId, Home> exceptions = new ConcurrentHashMap<>();
    final Topology topology =
            new Topology(List.of(EU, US), Map.of(EU, Map.of(US, Duration.ofMillis(80))), Map.of(EU_1, EU, US_1, US));
    final DefaultRule rule;
    final HomeMap map;

    /** How often a store was asked for a customer's items. */
    final AtomicInteger listings = new AtomicInteger();

    /** How many calls have begun to read from a store. */
    final AtomicInteger storeReads = new AtomicInteger();

    /**
     * The longest chain of calls to distant stores in which each began after the one before it had returned. Calls that
     * overlap count once, so this is the number of round trips that a client has waited for.
     */
    final AtomicInteger roundTrips = new AtomicInteger();

    /** False makes it refuse every key, as if the other sidecars had other key rules. */
    final AtomicBoolean acceptsKeys = new AtomicBoolean(true);

    final HomeRouter homes;
    final DataPlane plane;
    final Listeners listeners;
    private final Map<String, Home> movedCustomers = new ConcurrentHashMap<>();
    private final InstantSource clock;
    private final EventLoops loops = new EventLoops(2);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    ModelSidecar(List<PartitionId> ruled) {
        this(ruled, Map.of());
    }

    /** @param clock of the sidecar and its stores */
    ModelSidecar(List<PartitionId> ruled, InstantSource clock) {
        this(new DefaultRule(ruled, 1), stores(new DefaultRule(ruled, 1), clock), LONG_TIMEOUTS, clock, 0);
    }

    /** @param options that differ from the defaults */
    ModelSidecar(List<PartitionId> ruled, Map<String, Object> options) {
        this(ruled, options, 0);
    }

    /** @param distanceMillis that every call of a client to a store takes */
    ModelSidecar(List<PartitionId> ruled, Map<String, Object> options, int distanceMillis) {
        this(new DefaultRule(ruled, 1), stores(new DefaultRule(ruled, 1), CLOCK), options, CLOCK, distanceMillis);
    }

    private ModelSidecar(
            DefaultRule rule,
            Map<PartitionId, PartitionStore> stores,
            Map<String, Object> options,
            InstantSource clock,
            int distanceMillis) {
        this(rule, stores, options, clock, distanceMillis, PartitionStore::apply);
    }

    /** @param stores of {@link #EU_1} and {@link #US_1}, which are closed together with the sidecar */
    static ModelSidecar on(
            DefaultRule rule,
            Map<PartitionId, PartitionStore> stores,
            Map<String, Object> options,
            StoreWrites writes) {
        return new ModelSidecar(rule, stores, options, CLOCK, 0, writes);
    }

    private ModelSidecar(
            DefaultRule rule,
            Map<PartitionId, PartitionStore> stores,
            Map<String, Object> options,
            InstantSource clock,
            int distanceMillis,
            StoreWrites writes) {
        ForeshardConfiguration configuration = Configured.with(options);
        this.clock = clock;
        this.rule = rule;
        this.stores = stores;
        map = new HomeMap() {
            @Override
            public CompletableFuture<Home> locate(ItemId item) {
                return CompletableFuture.completedFuture(
                        exceptions.getOrDefault(item, homeOfCustomer(item.customerId())));
            }

            @Override
            public CompletableFuture<Home> refresh(ItemId item, long minEpoch) {
                return locate(item);
            }
        };
        SidecarSettings settings = configuration.sidecar();
        var asking = RouterSettings.of(settings, Set.of(EU_1), 8, writes, HomeAssigner.BY_RULE);
        homes = new HomeRouter(distant(distanceMillis), map, asking, ChangeLogWatermarks.none(), timer, clock);
        LocalShadows shadows = new LocalShadows(Map.of(), map, key -> true, new SimpleMeterRegistry());
        plane = new DataPlane(settings, homes, RegionalCache.NONE, shadows, key -> true, timer, clock);
        KeySpace keys =
                new KeySpace(settings.boundedKeys(), KeySpace.Layout.CURRENT, Set.of(), acceptsKeys::get, key -> false);
        HomeCommands directory = new HomeCommands(
                keys,
                map,
                partition -> Optional.empty(),
                CompletableFuture::completedFuture,
                map::locate,
                (key, write, home, micros) -> {});
        listeners = new Listeners(
                settings,
                configuration.shardMap().keptAfterEnd(),
                configuration.sidecar(EU).orElseThrow(),
                plane,
                directory,
                sections -> "# Server\r\nredis_version:7.0.15\r\n",
                RequestLog.NONE,
                loops,
                clock);
        listeners.server().acceptClients();
    }

    /** Another sidecar on the same stores, whose clock differs from theirs. */
    ModelSidecar withClock(Duration ahead) {
        return new ModelSidecar(
                rule, stores, LONG_TIMEOUTS, () -> clock.instant().plus(ahead), 0);
    }

    /** Another sidecar on the same stores. */
    ModelSidecar with(Map<String, Object> options) {
        return new ModelSidecar(rule, stores, options, clock, 0);
    }

    private static Map<PartitionId, PartitionStore> stores(DefaultRule rule, InstantSource clock) {
        Map<PartitionId, PartitionStore> stores = new TreeMap<>();
        for (PartitionId id : List.of(EU_1, US_1)) {
            PartitionStore store = new ModelPartitionStore(id, clock, Duration.ofMinutes(1));
            store.initialize(rule);
            stores.put(id, store);
        }
        return stores;
    }

    private Map<PartitionId, PartitionStore> distant(int millis) {
        Map<PartitionId, PartitionStore> distant = new TreeMap<>();
        stores.forEach((id, store) -> distant.put(id, (PartitionStore) Proxy.newProxyInstance(
                ModelSidecar.class.getClassLoader(), new Class<?>[] {PartitionStore.class}, (proxy, method, given) -> {
                    if (millis > 0
                            && Set.of("apply", "inquire", "readUpTo", "list").contains(method.getName())) {
                        int before = roundTrips.get();
                        TimeUnit.MILLISECONDS.sleep(millis);
                        roundTrips.accumulateAndGet(before + 1, Math::max);
                    }
                    if (method.getName().equals("readUpTo")) {
                        storeReads.incrementAndGet();
                    }
                    if (method.getName().equals("list")) {
                        listings.incrementAndGet();
                    }
                    try {
                        return method.invoke(store, given);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                })));
        return distant;
    }

    /** Moves an item that exists to the other partition. */
    void move(ItemId item, long epoch) {
        boolean isInEurope = map.locate(item).join().partition().equals(EU_1);
        PartitionStore from = Objects.requireNonNull(stores.get(isInEurope ? EU_1 : US_1));
        PartitionStore to = Objects.requireNonNull(stores.get(isInEurope ? US_1 : EU_1));
        Fence fence = new Fence(epoch, 1);
        ItemSnapshot copy = from.inspect(item).snapshot().orElse(null);
        if (copy == null) {
            return;
        }
        to.execute(item, new StoreCommand.InstallShadow(fence, copy, 0));
        ItemSnapshot last =
                from.execute(item, new StoreCommand.Freeze(fence)).finalCopy().orElseThrow();
        to.execute(item, new StoreCommand.Prepare(fence, last));
        exceptions.put(item, new Home(to.id(), epoch));
        to.execute(item, new StoreCommand.Activate(fence));
        from.execute(item, new StoreCommand.Release(fence, to.id()));
    }

    private Home homeOfCustomer(String customerId) {
        return movedCustomers.getOrDefault(customerId, rule.homeOf(customerId));
    }

    /** Moves a customer with all keys to the other partition. */
    void moveCustomer(String customerId, long epoch) {
        Home home = homeOfCustomer(customerId);
        PartitionId target = home.partition().equals(EU_1) ? US_1 : EU_1;
        CustomerCommands from = commands(home.partition(), customerId, epoch);
        CustomerCommands to = commands(target, customerId, epoch);
        KeyPosition reached = KeyPosition.START;
        while (reached.pass() == KeyPosition.START.pass()) {
            reached = to.write(from.read(home, reached).value().orElseThrow())
                    .value()
                    .orElseThrow();
        }
        while (!reached.equals(KeyPosition.END)) {
            reached =
                    to.write(from.freeze(reached).value().orElseThrow()).value().orElseThrow();
        }
        movedCustomers.put(customerId, new Home(target, epoch));
        to.execute(new StoreCommand.Activate(new Fence(epoch, 1)));
        from.execute(new StoreCommand.Release(new Fence(epoch, 1), target));
    }

    private CustomerCommands commands(PartitionId partition, String customerId, long epoch) {
        PartitionStore store = Objects.requireNonNull(stores.get(partition));
        return new CustomerCommands(
                store.customers(), new HashMap<>(), new CustomerRules(partition, customerId, epoch));
    }

    /** Begins the first move of an item and never ends it, so that its writes and strict reads are refused. */
    void freeze(ItemId item) {
        PartitionStore home =
                Objects.requireNonNull(stores.get(map.locate(item).join().partition()));
        home.execute(item, new StoreCommand.Freeze(new Fence(2, 1)));
    }

    int port() {
        return listeners.server().address().getPort();
    }

    @Override
    public void close() {
        listeners.close();
        plane.close();
        loops.close();
        timer.shutdownNow();
        stores.values().forEach(PartitionStore::close);
    }
}
