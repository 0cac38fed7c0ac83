package io.foreshard.executor;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdCheck;
import io.foreshard.controlplane.homes.DifferingTables;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.access.Staleness;
import io.foreshard.core.policy.KeyPolicies;
import io.foreshard.core.policy.PolicyCompliance;
import io.foreshard.executor.publish.EtcdSizeWatch;
import io.foreshard.executor.publish.ExecutorMetrics;
import io.foreshard.executor.publish.MigrationEvents;
import io.foreshard.executor.publish.MigrationReporter;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.executor.publish.SharedRowWatch;
import io.foreshard.executor.publish.StoreRollbackWatch;
import io.foreshard.executor.run.MigrationRunner;
import io.foreshard.executor.run.MigrationTakeover;
import io.foreshard.executor.run.MigrationThrottle;
import io.foreshard.executor.run.OldCopySweeper;
import io.foreshard.executor.run.Parking;
import io.foreshard.executor.run.RunSettings;
import io.foreshard.executor.run.Stores;
import io.foreshard.partitions.ClockWatch;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.workflows.recovery.StoreGuard;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the migrations of one executor, takes over those of dead ones, and reports them. It exists whether or not the servers can be reached. Thread-safe. */
final class MigrationEngine {

    private static final Duration MAX_CONNECT = Duration.ofSeconds(3);
    private static final Duration SOCKET_GRACE = Duration.ofSeconds(3);
    private static final Duration CANCEL_EVERY = Duration.ofMillis(250);
    private static final Duration COMPLY_EVERY = Duration.ofSeconds(1);

    private final EtcdSession session;
    private final Resources resources;
    private final Supervisor supervisor;
    private final ExecutorMetrics metrics = new ExecutorMetrics();
    private final MigrationReporter reporter;
    private final Stores stores;
    private final MigrationThrottle throttle;
    private final MigrationRunner runner;
    private final OldCopySweeper sweeper;
    private final ClockWatch clocks;
    private final List<SharedRowWatch> sharedRows;

    private volatile Optional<MigrationTakeover> takeover = Optional.empty();
    private volatile @Nullable RunningTask recoveryTask;

    /** @param resources gets all that has to be closed: the session's lease ends after the runner, but before what may take long */
    MigrationEngine(
            ForeshardConfiguration configuration,
            EtcdSession session,
            Outbox outbox,
            Resources resources,
            Supervisor supervisor) {
        InstantSource clock = InstantSource.system();
        ExecutorIdentity self = session.self();
        this.session = session;
        this.resources = resources;
        this.supervisor = supervisor;
        this.reporter = new MigrationReporter(
                new MigrationEvents(self.id(), configuration.timeScale()), outbox, metrics, clock);
        List<StoreGuard> guards = openStores(configuration, session);
        this.stores = resources.add(new Stores(guards, session::rule, clock));
        guards.forEach(guard -> guard.start(supervisor));
        this.sharedRows = sharedRowWatches(configuration, guards);
        stores.tasks().forEach(supervisor::start);
        resources.add(session.plane().lease());
        RunSettings settings = RunSettings.of(configuration, self.incarnation(), self.region());
        this.throttle = new MigrationThrottle(settings, session::controls, session::executors);
        this.runner =
                resources.add(new MigrationRunner(settings, session.plane(), stores.byPartition(), throttle, reporter));
        this.sweeper = new OldCopySweeper(
                session.plane(),
                runner,
                session.election(),
                new OldCopySweeper.Partitions(settings.topology(), stores, session::isEvacuating),
                supervisor.ticker());
        this.clocks = new ClockWatch(
                stores.byPartition().values(),
                Staleness.clockSkew(configuration.sidecar().stalenessBound()),
                clock,
                (partition, ahead, agree) -> {});
        metrics.watch(runner, sweeper);
        metrics.watch(throttle, stores.byPartition().keySet());
        metrics.watch(stores);
        metrics.watch(outbox);
        metrics.watch(session::controls, clock);
        metrics.watch(clocks, stores.byPartition().keySet());
    }

    private static List<StoreGuard> openStores(ForeshardConfiguration configuration, EtcdSession session) {
        Region region = session.self().region();
        Duration step = configuration.executor().stepTimeout();
        Duration connect = step.compareTo(MAX_CONNECT) < 0 ? step : MAX_CONNECT;
        var timeouts = new PartitionOptions.Timeouts(connect, step, step.plus(SOCKET_GRACE));
        return configuration.partitions().values().stream()
                .map(partition -> {
                    StoreGuard guard = StoreGuard.of(configuration, partition, region, timeouts, session.client());
                    guard.store().ignoreSlots(partition.ignoredSlots());
                    return guard;
                })
                .toList();
    }

    private List<SharedRowWatch> sharedRowWatches(ForeshardConfiguration configuration, List<StoreGuard> guards) {
        Map<PartitionId, PartitionOptions> databases = guards.stream()
                .map(StoreGuard::options)
                .filter(options ->
                        configuration.partition(options.id()).orElseThrow().kind()
                                == PartitionConfiguration.Kind.POSTGRES)
                .collect(Collectors.toMap(PartitionOptions::id, options -> options));
        var notes = new DifferingTables(session.client());
        return configuration.tables().values().stream()
                .filter(group -> !group.shared().isEmpty())
                .map(group -> new SharedRowWatch(group, databases, notes, supervisor.ticker()))
                .toList();
    }

    /** Starts the background work that needs an open session. */
    void start(BooleanSupplier knowsPolicies) {
        supervisor.start(Task.every("cancellations", CANCEL_EVERY, runner::cancelAsAsked));
        supervisor.start(Task.every("clock-watch", Stores.PROBE_EVERY, clocks::run));
        var orphans = resources.add(new MigrationTakeover(
                session.plane(), runner, session.self().id(), knowsPolicies, supervisor.ticker()));
        takeover = Optional.of(orphans);
        metrics.watch(orphans);
        recoveryTask = supervisor.start(orphans.task());
        supervisor.start(sweeper.task());
        var rollbacks = new StoreRollbackWatch(
                stores.byPartition().keySet(),
                partition -> new StoreRollbacks(session.client()).of(partition).isPresent());
        metrics.watch(rollbacks);
        supervisor.start(rollbacks.task());
        var etcdSize = new EtcdSizeWatch(new EtcdCheck(session.client()));
        metrics.watch(etcdSize);
        supervisor.start(etcdSize.task());
        sharedRows.forEach(watch -> supervisor.start(watch.task(session.election())));
    }

    /** From now on, checks the running migrations against the policies, and parks their cooldowns. */
    void complyWith(PolicyCompliance compliance, KeyPolicies ofKeys) {
        var parking = new Parking(session.plane(), runner);
        Task.Round comply = () -> {
            runner.comply(at -> compliance.requiredAction(at).or(() -> ofKeys.requiredAction(at)));
            parking.run();
        };
        supervisor.start(Task.every("policy-compliance", COMPLY_EVERY, comply)
                .backingOff(Backoff.constant(COMPLY_EVERY))
                .failureMeans("migrations are not parked or checked against the policies at present"));
    }

    /** An executor that has left may have left migrations behind. */
    void onMembersChanged() {
        takeover.ifPresent(MigrationTakeover::onMembersChanged);
    }

    void stopTakeovers() throws InterruptedException {
        RunningTask recovering = recoveryTask;
        if (recovering != null) {
            recovering.stop(Duration.ZERO);
        }
        takeover.ifPresent(MigrationTakeover::close);
    }

    ExecutorMetrics metrics() {
        return metrics;
    }

    MigrationReporter reporter() {
        return reporter;
    }

    Stores stores() {
        return stores;
    }

    MigrationThrottle throttle() {
        return throttle;
    }

    MigrationRunner runner() {
        return runner;
    }

    OldCopySweeper sweeper() {
        return sweeper;
    }
}
