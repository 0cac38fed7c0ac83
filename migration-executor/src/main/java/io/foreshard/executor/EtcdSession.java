package io.foreshard.executor;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.StartOptions;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.controlplane.controls.PartitionRegions;
import io.foreshard.controlplane.homes.FollowedGroups;
import io.foreshard.controlplane.members.Election;
import io.foreshard.controlplane.members.Membership;
import io.foreshard.controlplane.migrations.CleanUpObstacles;
import io.foreshard.controlplane.migrations.KeyEntries;
import io.foreshard.controlplane.migrations.LockClaims;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.executor.run.ControlPlane;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An executor's presence in etcd: its lease, its membership, and what it has last read of the rule, the controls and the other executors. Thread-safe. */
final class EtcdSession {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdSession.class);

    /** Executors of release 0.6 elect their publisher under this name, so the shard map has one publisher during an upgrade too. */
    private static final String ELECTION = "shard-map-publisher";

    private static final Duration MAX_MARGIN = Duration.ofSeconds(2);
    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RULE_EVERY = Duration.ofSeconds(5);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    private final ExecutorIdentity self;
    private final StartOptions options;
    private final Resources resources;
    private final EtcdClient client;
    private final ControlPlane plane;
    private final Election election;
    private final PartitionRegions regions;
    private final Set<String> tableGroups;

    private volatile Optional<DefaultRule> rule = Optional.empty();
    private volatile OperatorControls controls = OperatorControls.NONE;
    private volatile Set<String> members = Set.of();
    private volatile Set<String> unfollowedGroups;

    /** It does not wait for etcd. The lease is the caller's to close, because it has to end before what may take long. */
    EtcdSession(ForeshardConfiguration configuration, ExecutorIdentity self, Resources resources) {
        this.self = self;
        this.options = StartOptions.ofExecutor(configuration);
        this.resources = resources;
        this.tableGroups = Set.copyOf(configuration.tables().keySet());
        this.unfollowedGroups = tableGroups;
        this.client = resources.add(EtcdClient.open(ConfiguredEtcd.options(configuration.etcd(), self.region())));
        this.regions = new PartitionRegions(client, configuration.toTopology());
        Duration ttl = Duration.ofSeconds(
                Math.max(1, configuration.executor().leaseTimeToLive().toSeconds()));
        Duration quarter = ttl.dividedBy(4);
        SessionLease lease = new SessionLease(client, ttl, quarter.compareTo(MAX_MARGIN) < 0 ? quarter : MAX_MARGIN);
        this.election = new Election(client, lease, ELECTION, self.id());
        this.plane = new ControlPlane(
                new MigrationRecordStore(client),
                new ParkedRecords(client),
                new LockClaims(client, lease, self.id()),
                lease,
                new ShardMap(client),
                new KeyEntries(client),
                new CleanUpObstacles(client),
                new ControlKeys(client, "executor " + self.id()));
    }

    ExecutorIdentity self() {
        return self;
    }

    EtcdClient client() {
        return client;
    }

    ControlPlane plane() {
        return plane;
    }

    /** Returns empty until etcd has answered. */
    Optional<DefaultRule> rule() {
        return rule;
    }

    OperatorControls controls() {
        return controls;
    }

    /** Returns the table groups in which nothing may move automatically, which are all of them until etcd has answered. */
    Set<String> unfollowedGroups() {
        return unfollowedGroups;
    }

    boolean isEvacuating(PartitionId partition) {
        return controls.evacuating().contains(partition);
    }

    /** Returns how many executors are alive, this one included. */
    int executors() {
        Set<String> known = members;
        return known.size() + (known.contains(self.id()) ? 0 : 1);
    }

    /** Returns the one election among the executors, for which {@link Candidacy} campaigns. */
    Election election() {
        return election;
    }

    /**
     * Waits for the default rule, the steps of {@code foreshard init} and a lease, joins the executors, and follows what changes from then on.
     *
     * @param address of the HTTP API, for the list of members
     */
    void open(String address, Runnable onMembersChanged, Supervisor supervisor) throws InterruptedException {
        rule = Optional.of(await("the default rule in etcd (foreshard init writes it)", this::ruleAfterAllSteps));
        await("a lease in etcd", () -> Optional.of(plane.lease().start()));
        join(address, onMembersChanged);
        resources.add(new ControlKeys(client).watch(changed -> controls = changed));
        supervisor.start(Task.every("default-rule", RULE_EVERY, this::refreshRule)
                .failureMeans("the default rule may be outdated"));
    }

    /** The rule is read first, because an etcd without one lacks no step. */
    private Optional<DefaultRule> ruleAfterAllSteps() {
        Optional<DefaultRule> found = plane.map().rule();
        new StepRecord(client).requireAll();
        regions.admitProcess().ifPresent(refusal -> {
            throw new ControlPlaneException(ControlPlaneException.Code.BROKEN, refusal);
        });
        return found;
    }

    /** Locks are held by name, and two executors of one name would share them: the other one has to be gone. */
    private void join(String address, Runnable onMembersChanged) throws InterruptedException {
        Membership membership = resources.add(new Membership(client, present -> {
            if (!present.equals(members)) {
                members = present;
                onMembersChanged.run();
            }
        }));
        boolean listed = membership.awaitListing(LISTING_TIMEOUT);
        LOG.debug("members listed: {}", listed);
        boolean _ = await(
                "the end of an executor of the same name, " + self.id()
                        + " (if another one runs, give this one another --id)",
                () -> isNameFree(membership) ? Optional.of(true) : Optional.empty());
        membership.join(
                plane.lease(),
                new Membership.Member(self.id(), address, Instant.now().toEpochMilli(), options.encode()));
    }

    private boolean isNameFree(Membership membership) {
        var known = membership.current();
        return known.revision() > 0 && !known.inDoubt() && !known.values().containsKey(self.id());
    }

    private void refreshRule() {
        plane.map().rule().ifPresent(found -> rule = Optional.of(found));
        unfollowedGroups = new FollowedGroups(client).unfollowedAmong(tableGroups);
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
            } catch (ControlPlaneException e) {
                obstacle = String.valueOf(e.getMessage());
            }
            outage.warn("waiting for {}: {}", what, obstacle);
            TimeUnit.NANOSECONDS.sleep(RETRY_PAUSE.toNanos());
        }
    }
}
