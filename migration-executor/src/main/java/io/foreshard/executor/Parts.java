package io.foreshard.executor;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Region;
import io.foreshard.core.access.Staleness;
import io.foreshard.executor.publish.ExecutorMetrics;
import io.foreshard.executor.publish.MigrationEvents;
import io.foreshard.executor.publish.MigrationReporter;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.executor.run.ControlPlane;
import io.foreshard.executor.run.Limits;
import io.foreshard.executor.run.MigrationRunner;
import io.foreshard.executor.run.OldCopySweeper;
import io.foreshard.executor.run.RunSettings;
import io.foreshard.executor.run.Stores;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ClockWatch;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.etcd.CleanUpObstacles;
import io.foreshard.partitions.etcd.ConfiguredEtcd;
import io.foreshard.partitions.etcd.Election;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.LockClaims;
import io.foreshard.partitions.etcd.MigrationRecords;
import io.foreshard.partitions.etcd.OperatorControls;
import io.foreshard.partitions.etcd.ParkedRecords;
import io.foreshard.partitions.etcd.SessionLease;
import io.foreshard.partitions.etcd.ShardMap;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** The parts of one executor that exist from its start, whether or not the servers behind them can be reached. */
final class Parts {

    private static final Duration MAX_MARGIN = Duration.ofSeconds(2);
    private static final Duration MAX_CONNECT = Duration.ofSeconds(3);
    private static final Duration SOCKET_GRACE = Duration.ofSeconds(3);

    final ForeshardConfiguration configuration;
    final String id;
    final Region region;
    /** What records name as the holder of a claim: another one after each start. */
    final String incarnation;

    final Map<String, String> kafka;
    final EtcdClient etcd;
    final ControlPlane plane;
    final ExecutorMetrics metrics = new ExecutorMetrics();
    final Outbox outbox;
    final MigrationReporter reporter;
    final Stores stores;
    final Limits limits;
    final MigrationRunner runner;
    final OldCopySweeper sweeper;
    final ClockWatch clocks;

    /** As far as it is known. */
    volatile Optional<DefaultRule> rule = Optional.empty();

    /** Executors alive, this one included. */
    volatile int executors = 1;

    volatile OperatorControls controls = OperatorControls.NONE;

    /** @param resources gets all that has to be closed: the lease after the runner, but before what may take long */
    Parts(ForeshardConfiguration configuration, String id, Region region, Resources resources, Supervisor supervisor) {
        InstantSource clock = InstantSource.system();
        this.configuration = configuration;
        this.id = id;
        this.region = region;
        this.incarnation =
                id + "." + Integer.toHexString(ThreadLocalRandom.current().nextInt(0x100000, 0x1000000));
        this.kafka = configuration.kafka().clientProperties(region);
        this.etcd = resources.add(EtcdClient.open(ConfiguredEtcd.options(configuration.etcd(), region)));
        this.plane = controlPlane();
        this.outbox = resources.add(new Outbox(configuration.kafka(), kafka, supervisor));
        this.reporter =
                new MigrationReporter(new MigrationEvents(id, configuration.timeScale()), outbox, metrics, clock);
        this.stores = resources.add(new Stores(openStores(), () -> rule, clock));
        stores.tasks().forEach(supervisor::start);
        resources.add(plane.lease());
        RunSettings settings = RunSettings.of(configuration, incarnation, region);
        this.limits = new Limits(settings, () -> controls, () -> executors);
        this.runner = resources.add(new MigrationRunner(settings, plane, stores.byPartition(), limits, reporter));
        this.sweeper = new OldCopySweeper(
                plane,
                runner,
                new Election(etcd, plane.lease(), OldCopySweeper.ELECTION, id),
                new OldCopySweeper.Partitions(
                        settings.topology(),
                        stores,
                        partition -> controls.evacuating().contains(partition)),
                supervisor.ticker());
        metrics.watch(runner, sweeper);
        metrics.watch(limits, stores.byPartition().keySet());
        metrics.watch(stores);
        metrics.watch(outbox);
        metrics.watch(() -> controls);
        this.clocks = new ClockWatch(
                stores.byPartition().values(),
                Staleness.clockSkew(configuration.sidecar().stalenessBound()),
                clock,
                (partition, ahead, agree) -> {});
        metrics.watch(clocks, stores.byPartition().keySet());
    }

    private ControlPlane controlPlane() {
        Duration ttl = Duration.ofSeconds(
                Math.max(1, configuration.executor().leaseTimeToLive().toSeconds()));
        Duration quarter = ttl.dividedBy(4);
        SessionLease lease = new SessionLease(etcd, ttl, quarter.compareTo(MAX_MARGIN) < 0 ? quarter : MAX_MARGIN);
        return new ControlPlane(
                new MigrationRecords(etcd),
                new ParkedRecords(etcd),
                new LockClaims(etcd, lease, id),
                lease,
                new ShardMap(etcd),
                new CleanUpObstacles(etcd));
    }

    private List<AsyncPartitionStore> openStores() {
        Duration step = configuration.executor().stepTimeout();
        Duration connect = step.compareTo(MAX_CONNECT) < 0 ? step : MAX_CONNECT;
        var timeouts = new PartitionOptions.Timeouts(connect, step, step.plus(SOCKET_GRACE));
        return configuration.partitions().values().stream()
                .map(partition -> ConfiguredPartitions.options(configuration, partition, region))
                .map(options -> PartitionStores.open(options.withTimeouts(timeouts)))
                .toList();
    }
}
