package io.foreshard.executor.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.reflect.Reflection;
import io.foreshard.configuration.ExecutorConfiguration;
import io.foreshard.configuration.TlsConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.controlplane.migrations.CleanUpObstacles;
import io.foreshard.controlplane.migrations.KeyEntries;
import io.foreshard.controlplane.migrations.LockClaims;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationLimits;
import io.foreshard.core.migration.MigrationProtocol;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Transition;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.CutoverWorker;
import io.foreshard.partitions.OperationIds;
import io.foreshard.partitions.PartitionOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With an etcd that never answers, a socket of this test, and stores that never answer either. */
class RunningMigrationTest {

    private static final Region EU = new Region("eu");
    private static final Region US = new Region("us");
    private static final PartitionId SOURCE = new PartitionId("eu-1");
    private static final PartitionId TARGET = new PartitionId("us-1");
    private static final Duration FREEZE_DEADLINE = Duration.ofMillis(100);
    private static final Duration NEVER = Duration.ofHours(1);

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private ServerSocket silent;
    private EtcdClient etcd;

    @BeforeEach
    void open() throws IOException {
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        List<URI> endpoints = List.of(URI.create("http://127.0.0.1:" + silent.getLocalPort()));
        etcd = EtcdClient.open(new EtcdOptions(
                endpoints, Optional.empty(), TlsConfiguration.NONE, EtcdOptions.DEFAULT_PREFIX, NEVER, NEVER));
    }

    @AfterEach
    void close() throws IOException {
        timer.shutdownNow();
        etcd.close();
        silent.close();
    }

    @Test
    void aFrozenItemIsThawedInTimeAlthoughTheTakeoverTookLonger() throws Exception {
        RunningMigration migration = new RunningMigration(context(Map.of()), new Unobserved(), Optional.empty());
        migration.takeOver(new StoredRecord(frozen(), 7, 9));
        // The timer has one thread, so the deadline has struck when this returns.
        timer.schedule(() -> {}, FREEZE_DEADLINE.toMillis(), TimeUnit.MILLISECONDS)
                .get();
        Migration claiming = migration.migration().orElseThrow();
        assertEquals(Phase.CLAIMING, claiming.phase());
        migration.accept(new Signal.Persisted(claiming.ticket(), new StoredRecord(claiming.record(), 7, 10)));
        timer.schedule(() -> {}, FREEZE_DEADLINE.toMillis(), TimeUnit.MILLISECONDS)
                .get();
        assertEquals(Phase.DECIDING_ABORT, migration.migration().orElseThrow().phase());
        migration.halt();
    }

    @Test
    void noItemIsFrozenBeforeBothWorkersAreThere() {
        Worker atSource = new Worker();
        Worker atTarget = new Worker();
        RunnerContext context = context(Map.of(SOURCE, store(SOURCE, atSource), TARGET, store(TARGET, atTarget)));
        RunningMigration migration = readyToFreeze(context);
        atSource.ready.complete(true);
        atTarget.ready.complete(true);
        assertEquals(0, context.throttle().frozen());
        atSource.lull.complete(true);
        assertEquals(1, context.throttle().frozen());
        migration.halt();
        assertEquals(List.of(true, true), List.of(atSource.closed, atTarget.closed));
    }

    @Test
    void anAbortGivesBackTheWorkerThatItHasAndTheOneThatItWaitsFor() {
        Worker atSource = new Worker();
        Worker atTarget = new Worker();
        RunningMigration migration =
                readyToFreeze(context(Map.of(SOURCE, store(SOURCE, atSource), TARGET, store(TARGET, atTarget))));
        atSource.ready.complete(true);
        migration.accept(new Signal.Abort("cancelled"));
        assertEquals(List.of(true, true), List.of(atSource.closed, atTarget.closed));
        migration.halt();
    }

    private static RunningMigration readyToFreeze(RunnerContext context) {
        RunningMigration migration = new RunningMigration(context, new Unobserved(), Optional.empty());
        migration.takeOver(
                new StoredRecord(frozen().moved(MigrationState.REGISTERED, "REQUESTED", Instant.now()), 7, 9));
        Migration claiming = migration.migration().orElseThrow();
        migration.accept(new Signal.Persisted(claiming.ticket(), new StoredRecord(claiming.record(), 7, 10)));
        OwnerRecord owner = new OwnerRecord(Role.OWNER, 3, Fence.NONE, false, false, Optional.empty());
        var copy = new ItemSnapshot(Optional.empty(), 1, OptionalLong.empty());
        var held = new PartitionStore.Held(owner, owner, Optional.of(copy), 0);
        migration.accept(new Signal.Read(claiming.ticket() + 1, held, Optional.empty(), 0));
        migration.accept(new Signal.Executed(claiming.ticket() + 2, new CommandOutcome(true, owner, 1)));
        assertEquals(Phase.INTENDING, migration.migration().orElseThrow().phase());
        return migration;
    }

    /** A store that has this worker, and never answers a command. */
    private static AsyncPartitionStore store(PartitionId id, Worker worker) {
        return Reflection.newProxy(AsyncPartitionStore.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "id" -> id;
            case "operationIds" ->
                new OperationIds(
                        PartitionOptions.of(id, PartitionOptions.Kind.REDIS, "127.0.0.1", 1, "0"),
                        Reflection.newProxy(OperationIds.Calls.class, (_, _, _) -> Optional.empty()));
            case "reserveWorker" -> Optional.of(worker);
            default -> new CompletableFuture<>();
        });
    }

    private static final class Worker implements CutoverWorker {

        final CompletableFuture<Boolean> ready = new CompletableFuture<>();
        final CompletableFuture<Boolean> lull = new CompletableFuture<>();
        boolean closed;

        @Override
        public CompletableFuture<?> ready() {
            return ready;
        }

        @Override
        public CompletableFuture<?> awaitLull() {
            return lull;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    private RunnerContext context(Map<PartitionId, AsyncPartitionStore> stores) {
        SessionLease lease = new SessionLease(etcd, Duration.ofSeconds(10), Duration.ofSeconds(2));
        ControlPlane plane = new ControlPlane(
                new MigrationRecordStore(etcd),
                new ParkedRecords(etcd),
                new LockClaims(etcd, lease, "executor-2"),
                lease,
                new ShardMap(etcd),
                new KeyEntries(etcd),
                new CleanUpObstacles(etcd),
                new ControlKeys(etcd));
        MigrationLimits limits = new MigrationLimits(
                Duration.ofMinutes(5), Duration.ZERO, Duration.ofSeconds(1), 1, 3, 16 << 10, FREEZE_DEADLINE, 8);
        ExecutorConfiguration executor = new ExecutorConfiguration(
                "127.0.0.1",
                0,
                16,
                16,
                Duration.ofSeconds(10),
                Duration.ofMinutes(1),
                Duration.ofMinutes(5),
                FREEZE_DEADLINE,
                Duration.ZERO,
                1 << 20,
                Duration.ofSeconds(1));
        Topology topology = new Topology(
                List.of(EU, US), Map.of(EU, Map.of(US, Duration.ofMillis(80))), Map.of(SOURCE, EU, TARGET, US));
        RunSettings settings = new RunSettings("executor-2.b", EU, topology, false, executor, limits);
        MigrationThrottle held = new MigrationThrottle(settings, () -> OperatorControls.NONE, () -> 1);
        InstantSource clock = InstantSource.system();
        return new RunnerContext(
                new MigrationProtocol(limits),
                new EffectRunner(
                        plane,
                        stores,
                        new CustomerEffectRunner(plane, stores, new ForeignShadows(plane.controls(), stores), clock),
                        held,
                        new Unobserved(),
                        clock),
                held,
                new Unobserved(),
                settings,
                () -> true,
                timer,
                clock);
    }

    private static MigrationRecord frozen() {
        Instant now = Instant.now();
        return new MigrationRecord(
                "m-1",
                new ItemId("anna", "cart"),
                new Home(SOURCE, 3),
                TARGET,
                MigrationState.FROZEN,
                1,
                "executor-1.a",
                0,
                Verdict.CONFIDENT,
                now,
                now.plusSeconds(600),
                Optional.empty(),
                now,
                "PROCEEDED",
                Optional.empty(),
                Optional.empty(),
                Origin.UNKNOWN);
    }

    private static final class Unobserved implements MigrationObserver, RunningMigration.Listener {

        @Override
        public void onTransition(Migration migration, Transition transition, Cost cost) {}

        @Override
        public CompletableFuture<Void> beforeEnd(Migration migration, Transition transition, Cost cost) {
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Void> onReplaced(StoredRecord replaced, String by) {
            return new CompletableFuture<>();
        }

        @Override
        public void onCleanUpBlocked(Migration migration, String obstacle, int failures) {}

        @Override
        public void onRegistered() {}

        @Override
        public void onRest() {}

        @Override
        public void onWork() {}

        @Override
        public void onEnded(RunningMigration self, Migration last, Optional<Signal> by) {}
    }
}
