package io.foreshard.executor;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.controlplane.controls.PolicyAcks;
import io.foreshard.controlplane.members.Election;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.KeyPolicies;
import io.foreshard.core.policy.PolicyCompliance;
import io.foreshard.executor.customers.BusyCustomers;
import io.foreshard.executor.customers.CustomerHomes;
import io.foreshard.executor.customers.CustomerMover;
import io.foreshard.executor.customers.CustomerRequests;
import io.foreshard.executor.customers.ItemFollower;
import io.foreshard.executor.intake.RequestIntake;
import io.foreshard.executor.intake.RequestQueue;
import io.foreshard.executor.intake.RequestStarter;
import io.foreshard.executor.publish.DeadLetterPublisher;
import io.foreshard.executor.publish.EventSource;
import io.foreshard.executor.publish.ObstaclePublisher;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.executor.publish.ShardMapPublisher;
import io.foreshard.executor.publish.StatusPublisher;
import io.foreshard.executor.residency.Destinations;
import io.foreshard.executor.residency.ExecutorPolicies;
import io.foreshard.executor.residency.FencePolicyUpdater;
import io.foreshard.executor.residency.PartitionRebalancer;
import io.foreshard.executor.residency.PolicyEnforcer;
import io.foreshard.executor.residency.RetirementRounds;
import io.foreshard.executor.run.SetAsideRounds;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.codec.SchemaDirectory;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.workflows.policies.PolicyFollower;
import io.foreshard.workflows.policies.PolicySnapshotUpdater;
import io.foreshard.workflows.policies.PolicySnapshotWriter;
import io.foreshard.workflows.policies.PolicyTopic;
import io.foreshard.workflows.recovery.StoreGuard;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings an executor to work: first etcd, then recovery, then Kafka and the requests; each is waited for. One thread runs it; any may ask or stop it. */
final class StartUp {

    private static final Logger LOG = LoggerFactory.getLogger(StartUp.class);
    private static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration INTAKE_END = Duration.ofSeconds(3);

    private final Supervisor supervisor;
    private final ForeshardConfiguration configuration;
    private final ExecutorIdentity self;
    private final EtcdSession session;
    private final MigrationEngine engine;
    private final Outbox outbox;
    private final Resources resources;
    private final ExecutorPolicies obeyed = new ExecutorPolicies();
    private volatile @Nullable RunningTask intakeTask;

    StartUp(
            ForeshardConfiguration configuration,
            EtcdSession session,
            MigrationEngine engine,
            Outbox outbox,
            Resources resources,
            Supervisor supervisor) {
        this.configuration = configuration;
        this.self = session.self();
        this.session = session;
        this.engine = engine;
        this.outbox = outbox;
        this.resources = resources;
        this.supervisor = supervisor;
    }

    boolean takesRequests() {
        RunningTask taking = intakeTask;
        return taking != null && !taking.hasEnded();
    }

    /** Ends takeovers and the intake, as far as they have begun: these have to stop first when the executor stops. */
    void stopTakingWork() throws InterruptedException {
        engine.stopTakeovers();
        RunningTask taking = intakeTask;
        if (taking != null) {
            taking.stop(INTAKE_END);
        }
    }

    /** @param address of the HTTP API, for the list of members */
    void run(String address) throws InterruptedException {
        session.open(address, engine::onMembersChanged, supervisor);
        supervisor.start(
                new Candidacy(this::canLead, session::executors, supervisor.ticker()).task(session.election()));
        engine.start(this::knowsPolicies);
        publish();
        kafka();
        LOG.info("executor {} in {} takes requests", self.id(), self.region());
    }

    private boolean canLead() {
        return knowsPolicies() && !supervisor.hasHangingElectedTask();
    }

    private void publish() {
        Election election = session.election();
        var status = new StatusPublisher(
                configuration, engine.stores(), session::controls, session::unfollowedGroups, election, outbox);
        supervisor.start(status.task());
        supervisor.start(engine.stores().stamping(session.client(), election));
        supervisor.start(new ObstaclePublisher(session.plane(), engine.runner()).task());
        supervisor.start(new ShardMapPublisher(
                        session.client(), election, outbox, configuration.kafka(), self.region(), supervisor.ticker())
                .task());
    }

    boolean knowsPolicies() {
        return obeyed.inForce().areKnown();
    }

    private void kafka() throws InterruptedException {
        String schemas = configuration.kafka().name(Topic.SCHEMAS);
        while (!outbox.awaitKafka(KAFKA_TIMEOUT)) {}
        SchemaDirectory directory = resources.add(
                new SchemaDirectory(configuration.kafka().clientProperties(self.region()), schemas, KAFKA_TIMEOUT));
        PoliciesInForce policies = obeyed.inForce();
        var topic = new PolicyTopic(configuration.kafka(), self.region());
        var follower = resources.add(new PolicyFollower(
                session.client(), session.plane().lease(), topic, PolicyAcks.Participant.executor(self.id()), obeyed));
        keepSnapshots(follower);
        follower.start(supervisor);
        DeadLetterPublisher deadLetterPublisher = new DeadLetterPublisher(self.id(), outbox, engine.metrics());
        BooleanSupplier ready =
                () -> follower.hasAcknowledged() && engine.stores().areProbed();
        CustomerRequests customers =
                resources.add(new CustomerRequests(session.client(), engine.reporter(), configuration.timeScale()));
        var keyPolicies = new KeyPolicies(new AllowedHomes(configuration.toTopology()), policies::ofSomeItems);
        var homes = new CustomerHomes(
                configuration,
                session.client(),
                engine.stores(),
                engine.throttle(),
                policies::of,
                keyPolicies,
                engine.sweeper(),
                new BusyCustomers());
        var starter = new RequestStarter(
                policies, keyPolicies, engine.stores(), engine.throttle(), engine.runner(), customers);
        var queue = new RequestQueue(
                configuration, self.incarnation(), starter, engine.reporter(), deadLetterPublisher, directory, ready);
        var intake = new RequestIntake(configuration, self.region(), queue, engine.throttle(), ready);
        enforce(policies, moveCustomers(homes, directory, ready));
        intakeTask = supervisor.startLoop("intake", intake, intake::stop);
    }

    /** This covers the stores of a region whose sidecars have stopped. */
    private void keepSnapshots(PolicyFollower follower) {
        var writer = new PolicySnapshotWriter(session.client(), configuration);
        for (StoreGuard guard : engine.stores().guards()) {
            supervisor.start(new PolicySnapshotUpdater(writer, follower, guard, supervisor.ticker())
                    .task(PolicySnapshotWriter.IfAbsent.SKIP));
        }
    }

    /** Keeps this executor's migrations, and all items while it is elected, to the placement policies and the capacities of the partitions. */
    private void enforce(PoliciesInForce policies, CustomerMover mover) {
        AllowedHomes homes = new AllowedHomes(configuration.toTopology());
        engine.complyWith(
                new PolicyCompliance(homes, policies::of, session::isEvacuating),
                mover.homes().keyPolicies());
        engine.stores()
                .byPartition()
                .forEach((id, store) -> store.tables().ifPresent(tables -> {
                    var fences = new FencePolicyUpdater(
                            id, tables, homes, obeyed::all, session::rule, session.election(), supervisor.ticker());
                    obeyed.watch(fences);
                    supervisor.start(fences.task());
                    RunningTask settingAside =
                            supervisor.start(new SetAsideRounds(tables::setOldCopiesAside, supervisor.ticker())
                                    .task(id)
                                    .when(() -> session.rule()
                                            .filter(rule -> !rule.tableGroups().isEmpty())
                                            .isPresent()));
                    engine.reporter().listenToMoves(moved -> settingAside.expectWork());
                }));
        var inForce = new PolicyEnforcer.Policies(obeyed::all, policies::of);
        var destinations = new Destinations(configuration, engine.stores(), session::controls, inForce);
        relocate(destinations, mover);
    }

    /** Starts the leader's tasks that give the mover its goals. */
    private void relocate(Destinations destinations, CustomerMover mover) {
        Election election = session.election();
        Ticker ticker = supervisor.ticker();
        supervisor.start(new PolicyEnforcer(destinations, mover, engine.metrics(), election, ticker).task());
        var retirements = new RetirementRounds(destinations, session.client(), election, ticker);
        engine.metrics().watch(retirements);
        supervisor.start(retirements.task());
        supervisor.start(new PartitionRebalancer(destinations, retirements, mover, election, ticker).task());
    }

    private CustomerMover moveCustomers(CustomerHomes homes, SchemaDirectory schemas, BooleanSupplier ready) {
        var events = new EventSource(configuration.kafka(), self.region(), schemas);
        var mover = new CustomerMover(
                homes,
                session.election(),
                new CustomerMover.Kafka(outbox, events, engine.reporter()),
                () -> engine.throttle().migrations() * session.executors(),
                supervisor.ticker());
        resources.add(mover).start(supervisor, ready);

        var keyRules = new KeyRules(configuration.sidecar().keyRules());
        var follower = new ItemFollower(homes, keyRules, ready, supervisor.ticker());
        follower.tasks().forEach(supervisor::start);
        engine.reporter().listenToMoves(follower::onMoved);
        return mover;
    }
}
