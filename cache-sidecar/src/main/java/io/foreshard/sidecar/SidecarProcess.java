package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.ServerTlsConfiguration;
import io.foreshard.configuration.SidecarConfiguration;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.configuration.StartOptions;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.ListeningAddress;
import io.foreshard.controlplane.controls.PolicyAcks;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.homes.FollowedGroups;
import io.foreshard.controlplane.members.Election;
import io.foreshard.controlplane.members.KeyLayoutRegister;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.access.Staleness;
import io.foreshard.core.keys.FormerItems;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ClockWatch;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.ProbeResult;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Service;
import io.foreshard.runtime.StatusServer;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.sidecar.access.LocalShadows;
import io.foreshard.sidecar.changes.ChangeFollower;
import io.foreshard.sidecar.changes.FallbackTrimmer;
import io.foreshard.sidecar.changes.PublisherWakeUps;
import io.foreshard.sidecar.changes.PublishingPace;
import io.foreshard.sidecar.changes.StreamWatch;
import io.foreshard.sidecar.command.HomeCommands;
import io.foreshard.sidecar.command.KeySpace;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ChangePartitioner;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.memory.HeapShare;
import io.foreshard.sidecar.policy.LocalStarts;
import io.foreshard.sidecar.policy.PartitionStates;
import io.foreshard.sidecar.policy.RegionPolicies;
import io.foreshard.sidecar.regional.RedisRegionalCache;
import io.foreshard.sidecar.routing.HomeAssigner;
import io.foreshard.sidecar.routing.HomeMap;
import io.foreshard.sidecar.routing.HomeRouter;
import io.foreshard.sidecar.routing.RouterSettings;
import io.foreshard.sidecar.server.RespServer;
import io.foreshard.sidecar.transport.EventLoops;
import io.foreshard.workflows.policies.PolicyFollower;
import io.foreshard.workflows.policies.PolicySnapshotWriter;
import io.foreshard.workflows.policies.PolicyTopic;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running sidecar: connects to what it needs, waits for what is not there yet, and stops it all in the reverse order. */
final class SidecarProcess implements Service {

    private static final Logger LOG = LoggerFactory.getLogger(SidecarProcess.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMERS = 3;

    private static final Duration MAX_DRAIN = Duration.ofSeconds(10);

    /** Older shadows that are still open are found when the executor publishes their next event. */
    private static final Duration SHADOWS_LOOKBACK = Duration.ofMinutes(10);

    private static final Duration LEASE = Duration.ofSeconds(5);
    private static final Duration LEASE_MARGIN = Duration.ofSeconds(1);

    private static final Duration WATCH_EVERY = Duration.ofSeconds(1);
    private static final Duration SECRETS_EVERY = Duration.ofSeconds(10);

    private final ForeshardConfiguration configuration;
    private final Region region;
    private final Topology topology;
    private final SidecarConfiguration own;
    private final InstantSource clock;
    private final Resources resources = new Resources();
    private final Supervisor supervisor = new Supervisor(
            resources,
            Ticker.SYSTEM,
            List.of(
                    ControlPlaneException.class,
                    StoreException.class,
                    KafkaException.class,
                    UncheckedIOException.class,
                    CompletionException.class));
    private final ScheduledExecutorService timer = DaemonThreads.timer(TIMERS, DaemonThreads.named("sidecar-timer"));
    private final PublisherWakeUps publishers = new PublisherWakeUps();
    private final SidecarStores partitions;
    private final Map<PartitionId, AsyncPartitionStore> stores;
    private final Messaging messaging;
    private final NewHomes newHomes;
    private final EtcdClient etcd;
    private final ShardMapReader map;
    private final SidecarMetrics metrics;
    private final EventLoops loops;
    private final DataPlane plane;
    private final HomeCommands directory;
    private final Listeners listeners;
    private final KeyRuleAgreement keyRules;
    private final KeyLayoutGate keyLayout;
    private final Readiness readiness;
    private volatile boolean ready;
    private volatile boolean stopping;

    /**
     * Starts it; without etcd it goes by the rules and policies that the stores hold, and waits until one answers.
     *
     * @throws IllegalStateException if a port is taken
     * @throws IllegalArgumentException if the region has no sidecar
     */
    SidecarProcess(ForeshardConfiguration configuration, Region region, InstantSource clock)
            throws InterruptedException {
        this(configuration, region, clock, LEASE);
    }

    /** @param leaseTime for how long this process keeps its elected roles without an answer from etcd */
    SidecarProcess(ForeshardConfiguration configuration, Region region, InstantSource clock, Duration leaseTime)
            throws InterruptedException {
        this(configuration, region, clock, leaseTime, FallbackTrimmer.Limits.DEFAULT);
    }

    SidecarProcess(
            ForeshardConfiguration configuration,
            Region region,
            InstantSource clock,
            Duration leaseTime,
            FallbackTrimmer.Limits trimming)
            throws InterruptedException {
        this.clock = clock;
        this.configuration = configuration;
        this.region = region;
        this.topology = configuration.toTopology();
        this.own = configuration
                .sidecar(region)
                .orElseThrow(() -> new IllegalArgumentException("region '" + region
                        + "' has no sidecar; expected one of "
                        + configuration.sidecars().keySet() + ", or a section sidecars." + region));
        resources.add(timer::shutdownNow);
        etcd = resources.add(EtcdClient.open(ConfiguredEtcd.options(configuration.etcd(), region)));
        partitions = new SidecarStores(configuration, region, etcd, resources, supervisor);
        stores = partitions.all();
        var mapSettings = configuration.shardMap();
        long mapEntries =
                Math.min(mapSettings.localEntries(), HeapShare.SHARD_MAP.bytes() / ShardMapReader.BYTES_PER_ENTRY);
        map = resources.add(new ShardMapReader(etcd, mapEntries, mapSettings.keptAfterEnd()));
        messaging = new Messaging(configuration, region, clock, resources, supervisor);
        PartitionStates states = new PartitionStates(clock);
        messaging.follow(Topic.PARTITION_STATUS, PartitionStatus.class, PartitionStates.MAX_AGE, states);
        newHomes = new NewHomes(configuration, region, etcd, partitions, states, messaging, resources);
        metrics = new SidecarMetrics(messaging.openAccessLog(), clock);
        serveHealth();
        Duration timeout = FirstContact.timeout(topology, region);
        boolean etcdAnswers =
                FirstContact.awaitRule(map, configuration.etcd().endpointsFrom(region), partitions, timeout)
                        && FirstContact.awaitSteps(etcd, configuration.toTopology());
        SessionLease lease = resources.add(new SessionLease(etcd, leaseTime, LEASE_MARGIN).startInBackground());
        metrics.watch(region, lease);
        Set<PartitionId> reached =
                FirstContact.initialize(partitions, map.rule().orElseThrow(), etcdAnswers, timeout);
        var snapshots = new LocalPolicySnapshots(partitions, new PolicySnapshotWriter(etcd, configuration), supervisor);
        keyRules = new KeyRuleAgreement(
                configuration,
                new KeyRuleRegister(etcd, StartOptions.ofSidecar(configuration)),
                stores.values(),
                map.rule().orElseThrow(),
                snapshots);
        agreeOnKeyRules(lease, etcdAnswers);
        keyLayout = followKeyLayout(lease);
        ChangeLogWatermarks watermarks = new ChangeLogWatermarks(
                stores.keySet(),
                new ChangePartitioner(
                        configuration.kafka().settings(Topic.ITEM_CHANGES).partitions()));
        compareClocks(watermarks);
        HomeMap homes = partitions.homeMap(map);
        RegionPolicies policies = new RegionPolicies(
                region, configuration.controlGroup(), etcdAnswers ? registeredPolicies() : Optional.empty());
        loops = resources.add(new EventLoops(Math.max(1, Runtime.getRuntime().availableProcessors())));
        RegionalCache regional = regional(watermarks);
        LocalShadows shadows =
                resources.add(new LocalShadows(partitions.local(), homes, policies::allows, metrics.registry()));
        LocalStarts starts = newHomes.localStarts(
                policies, map, partition -> ready && plane().homes().isDown(partition), metrics.registry());
        plane = dataPlane(watermarks, homes, regional, shadows, policies, starts.newCustomers());
        directory = directory(homes, policies, starts);
        Prefetching prefetching =
                new Prefetching(configuration, region, policies, plane, homes, shadows, metrics, clock);
        ChangeFollower changes = messaging.followChanges(
                new ChangeFollower.Targets(watermarks, plane.local(), regional, prefetching::written, lease::isHeld));
        policies.listen(plane::purge);
        supervisor.start(plane.sweep());
        if (regional instanceof RedisRegionalCache cache) {
            supervisor.start(cache.watchingRestarts(policies::purge).when(policies::forbidsCopies));
        }
        messaging.follow(Topic.MIGRATION_EVENTS, MigrationEvent.class, SHADOWS_LOOKBACK, shadows);
        prefetching.start(messaging, resources, supervisor);
        if (regional instanceof RedisRegionalCache cache
                && configuration.sidecar().standingCopies().isOn()) {
            supervisor.start(prefetching
                    .keeping(cache, messaging, partitions.local().keySet(), watermarks)
                    .electedBy(new Election(etcd, lease, prefetching.keeperName(), name())));
        } else if (regional instanceof RedisRegionalCache) {
            String role = "cache-invalidator-" + region;
            supervisor.start(changes.invalidatingForRegion(role).electedBy(new Election(etcd, lease, role, name())));
        }
        listeners = resources.add(new Listeners(
                configuration.sidecar(),
                configuration.shardMap().keptAfterEnd(),
                own,
                plane,
                directory,
                sections -> info(sections, lease),
                metrics,
                loops,
                clock));
        PolicyFollower follower = followPolicies(policies, lease, snapshots);
        var upkeep = new StoreUpkeep(
                supervisor,
                messaging,
                watermarks,
                lease::isHeld,
                trimming,
                configuration.sidecar().expirySweepPerSecond(),
                mapSettings.keptAfterEnd(),
                metrics.registry(),
                clock);
        publishChanges(map.rule().orElseThrow(), reached, lease, upkeep);
        // No cache is used until the policies are known, so the first clients would wait for every item.
        // The sidecar therefore waits up to three seconds for them before it is ready.
        snapshots.awaitPolicies(
                follower, policies, keyRules, etcdAnswers ? LocalPolicySnapshots.SERVERS_TIMEOUT : Duration.ZERO);
        listeners.server().acceptClients();
        supervisor.start(Task.every("secrets", SECRETS_EVERY, listeners::refreshSecrets)
                .after(SECRETS_EVERY)
                .failureMeans("a file with a password or a certificate cannot be used"));
        readiness = new Readiness(keyRules, lease, policies, partitions, plane, watch(watermarks));
        LOG.info("sidecar of {} listens on {}", region, listeners.server().address());
        ready = true;
    }

    private void agreeOnKeyRules(SessionLease lease, boolean etcdAnswers) throws InterruptedException {
        try {
            keyRules.join(name(), lease, etcdAnswers, resources);
        } catch (IllegalStateException e) {
            resources.close();
            throw e;
        }
    }

    private KeyLayoutGate followKeyLayout(SessionLease lease) {
        SidecarSettings settings = configuration.sidecar();
        var gate = new KeyLayoutGate(
                new FormerItems(new KeyRules(settings.keyRules())),
                keyRules::layout,
                keyRules::layoutRevision,
                new KeyLayoutRegister(etcd),
                lease,
                settings.requestTimeout());
        gate.start(supervisor);
        return gate;
    }

    /** In a container, every sidecar is process 1. */
    private String name() {
        long pid = ProcessHandle.current().pid();
        return region + "-" + (pid == 1 ? System.getenv().getOrDefault("HOSTNAME", "1") : pid);
    }

    private void serveHealth() {
        if (own.metricsPort() > 0) {
            resources.add(new StatusServer(
                            Objects.requireNonNullElse(own.metricsAddressOrNull(), own.bindAddress()),
                            own.metricsPort(),
                            "sidecars.*.metricsPort",
                            () -> metrics.registry().scrape(),
                            supervisor,
                            this::readiness)
                    .withJsonBelow("/v1/home/", this::home));
        }
    }

    private ProbeResult readiness() {
        ProbeResult tasks = supervisor.readiness();
        return ready && !stopping ? readiness.addTo(tasks) : tasks.require(false, "it is starting or stopping");
    }

    /** The answer of FORESHARD.HOME; that command knows users, and HTTP does not. */
    private String home(String key) {
        if (!configuration.sidecar().users().isEmpty()
                || own.tls().flatMap(ServerTlsConfiguration::clientCaFile).isPresent()) {
            throw new IllegalArgumentException(
                    "sidecar.users or client certificates are set: log in at sidecars.*.forwardingPort, or use FORESHARD.HOME");
        }
        if (own.metricsAddressOrNull() != null) {
            throw new IllegalArgumentException(
                    "sidecars.*.metricsAddress is set: ask at sidecars.*.forwardingPort, or use FORESHARD.HOME");
        }
        ItemId spelled = itemOf(key, configuration.tables().keySet());
        Map<String, Object> home = directory
                .locate(directory.itemOf(0, spelled.key().getBytes(UTF_8)))
                .join();
        return JSON.valueToTree(home).toString();
    }

    /** The customer alone is enough if there is one table group. */
    static ItemId itemOf(String key, Set<String> tableGroups) {
        return tableGroups.size() == 1 && key.indexOf(':') < 0
                ? new ItemId(key, tableGroups.iterator().next())
                : ItemId.parse(key);
    }

    private RegionalCache regional(ChangeLogWatermarks watermarks) {
        return configuration
                .cache(region)
                .<RegionalCache>map(
                        cache -> new RedisRegionalCache(cache, watermarks, metrics.registry(), loops, timer, clock))
                .map(resources::add)
                .orElse(RegionalCache.NONE);
    }

    private DataPlane dataPlane(
            ChangeLogWatermarks watermarks,
            HomeMap homes,
            RegionalCache regional,
            LocalShadows shadows,
            RegionPolicies policies,
            HomeAssigner newCustomers) {
        SidecarSettings settings = configuration.sidecar();
        var asking = RouterSettings.of(
                        settings,
                        partitions.local().keySet(),
                        connectionsPerHome(),
                        publishers.after(newHomes.firstHomes(supervisor).restrictedBy(policies)),
                        newCustomers)
                .withReachability(partitions::reachability);
        HomeRouter all = new HomeRouter(stores, homes, asking, watermarks, timer, clock);
        all.jointHomes().gatherBy(newHomes.gatherer(policies));
        all.restrictTo(keyLayout::mayUse);
        return resources.add(new DataPlane(settings, all, regional, shadows, policies::allows, timer, clock));
    }

    private HomeCommands directory(HomeMap homes, RegionPolicies policies, LocalStarts starts) {
        KeySpace keys = new KeySpace(
                configuration.sidecar().boundedKeys(),
                keyLayout,
                configuration.tables().keySet(),
                keyRules::holds,
                starts::startsHere);
        AskedGroups asked = new AskedGroups(new FollowedGroups(etcd));
        if (!configuration.tables().isEmpty()) {
            supervisor.start(asked.marking());
        }
        HomeCommands.Report report = new HomeCommands.Report() {
            @Override
            public void accessed(Key key, boolean write, Home home, long micros) {
                metrics.reported(key, write, plane.homes().tierOf(home.partition()), micros);
            }

            @Override
            public void askedForHome(String group) {
                asked.add(group);
            }
        };
        return new HomeCommands(
                keys, homes, partitions, partitions.spellings()::of, newHomes.signUps(policies, homes), report);
    }

    private String info(List<String> sections, SessionLease lease) {
        return new InfoText(region, metrics, plane.local(), server(), lease).of(sections);
    }

    private int connectionsPerHome() {
        return configuration.partitions().values().stream()
                .mapToInt(PartitionConfiguration::maximumConnections)
                .min()
                .orElse(2);
    }

    private PolicyFollower followPolicies(RegionPolicies policies, SessionLease lease, LocalPolicySnapshots snapshots) {
        var self = new PolicyAcks.Participant(
                name(), ListeningAddress.onThisHost(listeners.server().address()));
        var topic = new PolicyTopic(configuration.kafka(), region);
        var follower = resources.add(new PolicyFollower(etcd, lease, topic, self, policies::apply));
        snapshots.keepCurrent(follower);
        follower.start(supervisor);
        return follower;
    }

    /** Empty if etcd does not answer. */
    private Optional<Set<String>> registeredPolicies() {
        try {
            return Optional.of(Set.copyOf(new PolicyRegister(etcd).read().names()));
        } catch (ControlPlaneException e) {
            LOG.warn("new items wait until the placement policies were read: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /** Initializes every partition, and publishes the change logs of this region's partitions while this process is elected. */
    private void publishChanges(DefaultRule rule, Set<PartitionId> reached, SessionLease lease, StoreUpkeep upkeep) {
        PublishingPace pace = PublishingPace.of(configuration.sidecar().stalenessBound());
        stores.forEach((id, store) -> {
            PartitionWork work = new PartitionWork(partitions.guard(id), rule, reached);
            supervisor.start(work.initializing());
            if (partitions.local().containsKey(id)) {
                Election election = new Election(etcd, lease, work.publisherName(), name());
                publishers.add(id, supervisor.start(work.publishing(election, messaging.changePublisher(store), pace)));
                upkeep.start(store, work::isInitialized, election);
            }
        });
    }

    private void compareClocks(ChangeLogWatermarks watermarks) {
        Duration limit = Staleness.clockSkew(configuration.sidecar().stalenessBound());
        ClockWatch watch = new ClockWatch(stores.values(), limit, clock, watermarks::compareClocks);
        watch.run();
        metrics.watch(watch, stores.keySet());
        supervisor.start(Task.every("clock-watch", WATCH_EVERY, watch::run));
    }

    private StreamWatch watch(ChangeLogWatermarks watermarks) {
        Duration bound = configuration.sidecar().stalenessBound();
        StreamWatch watch = new StreamWatch(watermarks, stores.keySet(), bound, metrics.registry(), clock);
        supervisor.start(Task.every("stream-watch", WATCH_EVERY, watch::run));
        for (PartitionId partition : stores.keySet()) {
            metrics.watch(partition, plane.homes());
        }
        return watch;
    }

    DataPlane plane() {
        return plane;
    }

    RespServer server() {
        return listeners.server();
    }

    SidecarMetrics metrics() {
        return metrics;
    }

    @Override
    public Duration drainDelay() {
        return own.drainDelay();
    }

    /** Answers what has arrived and takes nothing more; as long as a request may take, but not for ever. */
    @Override
    public void drain() throws InterruptedException {
        stopping = true;
        Thread.sleep(drainDelay().toMillis());
        listeners.finish();
        long longest = configuration.sidecar().requestTimeout().toNanos();
        long until = System.nanoTime() + Math.min(longest, MAX_DRAIN.toNanos());
        while (listeners.connections() > 0 && System.nanoTime() < until) {
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    @Override
    public void close() {
        resources.close();
    }
}
