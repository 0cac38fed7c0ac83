package io.foreshard.executor;

import io.foreshard.configuration.PoliciesInForce;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.placement.AllowedHomes;
import io.foreshard.executor.customers.CustomerHomes;
import io.foreshard.executor.customers.CustomerMover;
import io.foreshard.executor.customers.CustomerRequests;
import io.foreshard.executor.customers.ItemFollower;
import io.foreshard.executor.intake.RequestIntake;
import io.foreshard.executor.publish.DeadLetters;
import io.foreshard.executor.publish.EventSource;
import io.foreshard.executor.publish.ObstaclePublisher;
import io.foreshard.executor.publish.ShardMapPublisher;
import io.foreshard.executor.publish.StatusPublisher;
import io.foreshard.executor.residency.DemandedMigrations;
import io.foreshard.executor.residency.Destinations;
import io.foreshard.executor.residency.ExecutorPolicies;
import io.foreshard.executor.residency.FencePolicies;
import io.foreshard.executor.residency.PartitionKeeper;
import io.foreshard.executor.residency.PolicyEnforcer;
import io.foreshard.executor.run.Parking;
import io.foreshard.executor.run.PolicyCompliance;
import io.foreshard.executor.run.Recovery;
import io.foreshard.executor.run.Stores;
import io.foreshard.partitions.etcd.ControlKeys;
import io.foreshard.partitions.etcd.ControlPlaneException;
import io.foreshard.partitions.etcd.Election;
import io.foreshard.partitions.etcd.Membership;
import io.foreshard.partitions.etcd.PolicyReceipts;
import io.foreshard.partitions.etcd.ProtocolLevel;
import io.foreshard.partitions.policies.PolicyFollower;
import io.foreshard.partitions.policies.PolicyTopic;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.TaskState;
import io.foreshard.schemas.codec.SchemaDirectory;
import io.foreshard.schemas.codec.SchemaUnavailableException;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings an executor to work: first etcd, then recovery, then Kafka and the requests; each is waited for. One thread runs it; any may ask or stop it. */
final class StartUp {

    private static final Logger LOG = LoggerFactory.getLogger(StartUp.class);
    private static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RULE_EVERY = Duration.ofSeconds(5);
    private static final Duration CANCEL_EVERY = Duration.ofMillis(250);
    private static final Duration COMPLY_EVERY = Duration.ofSeconds(1);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final Duration INTAKE_END = Duration.ofSeconds(3);

    private final Supervisor supervisor;
    private final Parts parts;
    private final Resources resources;
    private final ExecutorPolicies obeyed = new ExecutorPolicies();
    private volatile Optional<Recovery> recovery = Optional.empty();
    private volatile Set<String> knownMembers = Set.of();
    private volatile @Nullable RunningTask recoveryTask;
    private volatile @Nullable RunningTask intakeTask;

    StartUp(Parts parts, Resources resources, Supervisor supervisor) {
        this.parts = parts;
        this.resources = resources;
        this.supervisor = supervisor;
    }

    boolean takesRequests() {
        RunningTask taking = intakeTask;
        return taking != null && taking.state() == TaskState.RUNNING;
    }

    /** Ends takeovers and the intake, as far as they have begun: these have to stop first when the executor stops. */
    void stopTakingWork() throws InterruptedException {
        RunningTask recovering = recoveryTask;
        if (recovering != null) {
            recovering.stop(Duration.ZERO);
        }
        recovery.ifPresent(Recovery::close);
        RunningTask taking = intakeTask;
        if (taking != null) {
            taking.stop(INTAKE_END);
        }
    }

    /** @param address of the HTTP API, for the list of members */
    void run(String address) throws InterruptedException {
        etcd(address);
        kafka();
        LOG.info("executor {} in {} takes requests", parts.id, parts.region);
    }

    private void etcd(String address) throws InterruptedException {
        parts.rule = Optional.of(await(
                "the default rule in etcd (foreshard init writes it)",
                () -> parts.plane.map().rule()));
        await("a lease in etcd", () -> Optional.of(parts.plane.lease().start()));
        join(address);
        resources.add(new ControlKeys(parts.etcd).watch(changed -> parts.controls = changed));
        supervisor.start(Task.every("default-rule", RULE_EVERY, this::refreshRule)
                .failureMeans("the default rule may be outdated"));
        supervisor.start(Task.every("cancellations", CANCEL_EVERY, parts.runner::cancelAsAsked));
        supervisor.start(Task.every("clock-watch", Stores.PROBE_EVERY, parts.clocks::run));
        recover();
        supervisor.start(parts.sweeper.task());
        publish();
    }

    private void recover() {
        var orphans = resources.add(
                new Recovery(parts.plane, parts.runner, parts.id, this::knowsPolicies, supervisor.ticker()));
        recovery = Optional.of(orphans);
        parts.metrics.watch(orphans);
        recoveryTask = supervisor.start(orphans.task());
    }

    private void publish() {
        Election election = election(ShardMapPublisher.ELECTION);
        var status =
                new StatusPublisher(parts.configuration, parts.stores, () -> parts.controls, election, parts.outbox);
        supervisor.start(status.task());
        supervisor.start(new ObstaclePublisher(parts.plane, parts.runner).task());
        supervisor.start(new ShardMapPublisher(parts.etcd, election, parts.outbox, supervisor.ticker()).task());
    }

    private Election election(String name) {
        return new Election(parts.etcd, parts.plane.lease(), name, parts.id);
    }

    boolean knowsPolicies() {
        return obeyed.inForce().areKnown();
    }

    /** Locks are held by name, and two executors of one name would share them: the other one has to be gone. */
    private void join(String address) throws InterruptedException {
        Membership membership = resources.add(new Membership(parts.etcd, this::onMembers));
        boolean listed = membership.awaitListing(LISTING_TIMEOUT);
        LOG.debug("members listed: {}", listed);
        boolean unused = await(
                "the end of an executor of the same name, " + parts.id
                        + " (if another one runs, give this one another --id)",
                () -> isNameFree(membership) ? Optional.of(true) : Optional.empty());
        membership.join(
                parts.plane.lease(),
                new Membership.Member(parts.id, address, Instant.now().toEpochMilli()));
    }

    private void onMembers(Set<String> members) {
        parts.executors = members.size() + (members.contains(parts.id) ? 0 : 1);
        if (!members.equals(knownMembers)) {
            knownMembers = members;
            recovery.ifPresent(Recovery::onMembersChanged);
        }
    }

    private boolean isNameFree(Membership membership) {
        var known = membership.current();
        return known.revision() > 0 && !known.inDoubt() && !known.values().containsKey(parts.id);
    }

    private void refreshRule() {
        parts.plane.map().rule().ifPresent(found -> parts.rule = Optional.of(found));
    }

    private void kafka() throws InterruptedException {
        String schemas = parts.configuration.kafka().name(Topic.SCHEMAS);
        while (!parts.outbox.awaitKafka(KAFKA_TIMEOUT)) {}
        SchemaDirectory directory = resources.add(new SchemaDirectory(parts.kafka, schemas, KAFKA_TIMEOUT));
        PoliciesInForce policies = obeyed.inForce();
        var topic = new PolicyTopic(parts.configuration.kafka(), parts.region);
        var follower = resources.add(new PolicyFollower(
                parts.etcd, parts.plane.lease(), topic, PolicyReceipts.Signer.executor(parts.id), obeyed));
        follower.tasks().forEach(supervisor::start);
        DeadLetters deadLetters = new DeadLetters(parts.id, parts.outbox, parts.metrics);
        BooleanSupplier ready = () -> follower.hasSigned() && parts.stores.areProbed();
        CustomerRequests customers =
                resources.add(new CustomerRequests(parts.etcd, parts.reporter, parts.configuration.timeScale()));
        RequestIntake intake = new RequestIntake(
                parts.configuration,
                parts.region,
                parts.incarnation,
                new RequestIntake.Parts(
                        policies,
                        parts.stores,
                        parts.limits,
                        parts.runner,
                        customers,
                        parts.reporter,
                        deadLetters,
                        directory),
                ready);
        enforce(policies, directory);
        moveCustomers(policies, directory, ready);
        intakeTask = supervisor.startLoop("intake", intake, intake::stop);
    }

    /** Keeps this executor's migrations, and all items while it is elected, to the placement policies and the capacities of the partitions. */
    private void enforce(PoliciesInForce policies, SchemaDirectory schemas) {
        AllowedHomes homes = new AllowedHomes(parts.configuration.toTopology());
        var compliance = new PolicyCompliance(
                homes, policies::of, partition -> parts.controls.evacuating().contains(partition));
        var parking = new Parking(
                parts.plane, parts.runner, () -> Membership.allSupport(parts.etcd, ProtocolLevel.CUSTOMER_MOVES));
        Task.Round comply = () -> {
            parts.runner.comply(compliance);
            parking.run();
        };
        supervisor.start(Task.every("policy-compliance", COMPLY_EVERY, comply)
                .backingOff(Backoff.constant(COMPLY_EVERY))
                .failureMeans("migrations are not parked or checked against the policies at present"));
        Election enforcing = election(PolicyEnforcer.ELECTION);
        var sources = new FencePolicies.Sources(obeyed::all, () -> parts.rule, enforcing);
        parts.stores
                .byPartition()
                .forEach((id, store) -> store.tables().ifPresent(tables -> {
                    var fences = new FencePolicies(id, tables, homes, sources, supervisor.ticker());
                    obeyed.watch(fences);
                    supervisor.start(fences.task());
                }));
        var inForce = new PolicyEnforcer.Policies(obeyed::all, policies::of);
        var destinations = new Destinations(parts.configuration, parts.stores, () -> parts.controls, inForce);
        relocate(destinations, enforcing, schemas);
    }

    /** Starts the elected tasks that demand migrations. */
    private void relocate(Destinations destinations, Election enforcing, SchemaDirectory schemas) {
        var events = new EventSource(parts.configuration.kafka(), parts.region, schemas);
        Supplier<DemandedMigrations> demands = () -> new DemandedMigrations(
                parts.plane.map(),
                parts.outbox,
                () -> parts.limits.migrations() * parts.executors,
                events,
                parts.configuration.timeScale());
        var enforcer = new PolicyEnforcer(
                destinations, parts.etcd, demands, parts.sweeper, parts.metrics, enforcing, supervisor.ticker());
        supervisor.start(enforcer.task());
        var keeper = new PartitionKeeper(
                destinations, parts.etcd, demands, election(PartitionKeeper.ELECTION), supervisor.ticker());
        supervisor.start(keeper.task());
    }

    private void moveCustomers(PoliciesInForce policies, SchemaDirectory schemas, BooleanSupplier ready) {
        var homes = new CustomerHomes(parts.configuration, parts.etcd, parts.stores, parts.limits, policies::of);
        var events = new EventSource(parts.configuration.kafka(), parts.region, schemas);
        var mover = new CustomerMover(homes, election(CustomerMover.ELECTION), parts.outbox, parts.reporter, events);
        resources.add(mover).start(supervisor, ready);
        if (parts.configuration.shardMap().followItems()) {
            var keyRules = new KeyRules(parts.configuration.sidecar().keyRules());
            var follower = new ItemFollower(homes, keyRules, ready, supervisor.ticker());
            follower.tasks().forEach(supervisor::start);
            parts.reporter.listenToMoves(follower::onMoved);
        }
    }

    /**
     * Tries until there is a value; logs the wait once, and its end.
     *
     * @param what for the message, e.g. {@code the default rule}
     * @param attempt fails, or answers empty while there is none
     */
    private static <T> T await(String what, Supplier<Optional<T>> attempt) throws InterruptedException {
        LimitedLog outage = LimitedLog.oncePerOutage(LOG);
        while (true) {
            String obstacle = "not yet";
            try {
                Optional<T> value = attempt.get();
                if (value.isPresent()) {
                    if (outage.recovered()) {
                        LOG.info("{}: available, continuing", what);
                    }
                    return value.get();
                }
            } catch (ControlPlaneException | SchemaUnavailableException e) {
                obstacle = String.valueOf(e.getMessage());
            }
            outage.warn("waiting for {}: {}", what, obstacle);
            TimeUnit.NANOSECONDS.sleep(RETRY_PAUSE.toNanos());
        }
    }
}
