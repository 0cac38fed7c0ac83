package io.foreshard.operations;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.PauseName;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.MigrationRecordWatch;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.actions.ActionResult;
import io.foreshard.operations.actions.Author;
import io.foreshard.operations.actions.Control;
import io.foreshard.operations.actions.Controls;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.operations.actions.MoveActions;
import io.foreshard.operations.actions.PauseActions;
import io.foreshard.operations.actions.Policy;
import io.foreshard.operations.demand.AnomalyList;
import io.foreshard.operations.demand.AnomalyList.Rank;
import io.foreshard.operations.demand.DemandSurvey;
import io.foreshard.operations.demand.ScoreRanking;
import io.foreshard.operations.explain.CustomerSurvey;
import io.foreshard.operations.explain.Explanation;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.operations.ledger.Benefit;
import io.foreshard.operations.ledger.RecentLedger;
import io.foreshard.operations.moves.History;
import io.foreshard.operations.moves.HistorySearch;
import io.foreshard.operations.moves.LiveMoves;
import io.foreshard.operations.moves.MovesUnderWay;
import io.foreshard.operations.sizes.PartitionCustomers;
import io.foreshard.operations.sizes.Whereabouts;
import io.foreshard.operations.status.JobHealth;
import io.foreshard.operations.status.Overview;
import io.foreshard.operations.status.RecentFlows;
import io.foreshard.operations.status.RegionSurvey;
import io.foreshard.operations.status.Status;
import io.foreshard.operations.status.StatusSurvey;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.codec.SchemaUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers operators' questions about one deployment, and takes their actions. It connects to each server when it first needs it, and keeps the connection.
 * Answers that many viewers ask for are shared for a few seconds, and topics are read from where the last call has stopped. Calls block for a bounded time.
 * Thread-safe.
 *
 * <p>Every method throws {@link IllegalArgumentException} for wrong input, and {@link OperationException} if it cannot do its work.
 */
public final class Operations implements AutoCloseable {

    /** How long the jobs may take to answer. They usually need a second or two. It is a constant, so that a command's help shows it without initializing this class. */
    public static final int DEFAULT_JOB_TIMEOUT_SECONDS = 10;

    public static final Duration DEFAULT_JOB_TIMEOUT = Duration.ofSeconds(DEFAULT_JOB_TIMEOUT_SECONDS);

    private static final Logger LOG = LoggerFactory.getLogger(Operations.class);
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SHARED_BRIEFLY = Duration.ofSeconds(1);
    private static final Duration SHARED_LONGER = Duration.ofSeconds(5);
    private static final int THREADS = 32;
    private static final int MAX_QUEUED = 1_000;

    private final Servers servers;
    private final ExecutorService threads = DaemonThreads.boundedPool("operations", THREADS, MAX_QUEUED);
    private final JobQueries queries;
    private final KnownPolicies policies;
    private final RecentFlows flows;
    private final DemandSurvey demand;
    private final Cached<AnomalyList> latestAnomalies;
    private final Cached<AnomalyList> largestAnomalies;
    private final Cached<ScoreRanking> scores;
    private final Cached<Benefit> benefit;
    private final Cached<Status> status;
    private final Cached<Overview> overview;
    private @Nullable MigrationRecordWatch records;

    private Operations(Servers servers, Duration jobTimeout) {
        this.servers = servers;
        this.queries = new JobQueries(servers, jobTimeout);
        this.policies = new KnownPolicies(servers);
        this.flows = new RecentFlows(servers);
        this.demand = new DemandSurvey(servers);
        this.latestAnomalies = new Cached<>(SHARED_BRIEFLY, () -> demand.anomalies(Rank.LATEST, Instant.now()));
        this.largestAnomalies = new Cached<>(SHARED_BRIEFLY, () -> demand.anomalies(Rank.EXCESS, Instant.now()));
        this.scores = new Cached<>(SHARED_BRIEFLY, () -> demand.scores(Instant.now()));
        RecentLedger ledger = new RecentLedger(servers);
        this.benefit = new Cached<>(SHARED_LONGER, () -> ledger.read(Instant.now()));
        Cached<List<Status.Part>> jobs = new Cached<>(SHARED_LONGER, new JobHealth(servers, queries)::check);
        this.status =
                new Cached<>(SHARED_BRIEFLY, new StatusSurvey(servers, threads, jobs, this::moves, benefit)::take);
        this.overview = new Cached<>(SHARED_BRIEFLY, this::readOverview);
    }

    /** @param from the region from which the servers are reached */
    public static Operations open(ForeshardConfiguration configuration, Region from) {
        return open(configuration, from, DEFAULT_JOB_TIMEOUT);
    }

    /** @param jobTimeout how long {@link #status} and {@link #explain} wait for the jobs */
    public static Operations open(ForeshardConfiguration configuration, Region from, Duration jobTimeout) {
        return new Operations(new Servers(configuration, from), jobTimeout);
    }

    /** Asks every part. A part that does not answer is reported as failed, and causes no exception. */
    public Status status() {
        return status.get();
    }

    /** @param item absent for all items of the customer */
    public Explanation explain(String customer, @Nullable String item) {
        return explain(customer, item, Rank.LATEST);
    }

    /** @param rank chooses and orders the customer's anomalies */
    public Explanation explain(String customer, @Nullable String item, Rank rank) {
        return guarded(
                () -> new CustomerSurvey(servers, threads, customer, item).explain(queries, policies, demand, rank));
    }

    /** Returns the latest or largest anomalies of all customers, and the alarms of regions. */
    public AnomalyList anomalies(Rank rank) {
        return guarded(rank == Rank.EXCESS ? largestAnomalies : latestAnomalies);
    }

    public ScoreRanking scores() {
        return guarded(scores);
    }

    public History history(History.Filter filter) {
        return guarded(() -> new HistorySearch(servers).find(filter, Instant.now()));
    }

    /** Reads the size of every key in the partition, so the time is not bounded as that of the other calls is. */
    public PartitionCustomers customers(PartitionId partition, int limit) {
        return guarded(() -> {
            Optional<DefaultRule> rule = new ShardMap(servers.etcd()).rule();
            rule.ifPresent(servers::follow);
            Set<String> tableGroups =
                    rule.map(known -> known.tableGroups().keySet()).orElse(Set.of());
            return servers.ask(partition, store -> PartitionCustomers.survey(store, tableGroups, limit));
        });
    }

    /** @param onFailure gets the reason for each store that has not answered */
    public Whereabouts whereabouts(String customer, Consumer<String> onFailure) {
        return guarded(
                () -> Whereabouts.ask(servers, threads, customer, onFailure).get());
    }

    public LiveMoves moves() {
        return guarded(() -> {
            Instant now = Instant.now();
            MovesUnderWay underWay = MovesUnderWay.read(servers, Controls.read(servers, now), now);
            return underWay.summarizeWithParked(
                    records().current().stream().map(StoredRecord::record).toList(),
                    new CustomerMoveRecords(servers.etcd()).list());
        });
    }

    private synchronized MigrationRecordWatch records() {
        if (records == null) {
            records = servers.keep(new MigrationRecordWatch(servers.etcd()));
        }
        return records;
    }

    public Overview overview() {
        return guarded(overview);
    }

    private Overview readOverview() {
        Instant now = Instant.now();
        PendingAnswer<RecentFlows.Flows> ofFlows = PendingAnswer.ask(threads, () -> flows.read(now));
        PendingAnswer<Benefit> ofLedger = PendingAnswer.ask(threads, benefit);
        List<Overview.RegionSummary> regions = new RegionSurvey(servers, threads).take(now);
        // While Kafka is down, the regions are still worth showing. The status says what has failed.
        RecentFlows.Flows recent = ofFlows.await(why -> {}).orElse(new RecentFlows.Flows(now, List.of()));
        return new Overview(
                now,
                regions,
                recent.since(),
                recent.flows(),
                ofLedger.await(why -> {}).orElse(null));
    }

    /** Returns the policies in force, ordered by name. */
    public List<Policy> policies() {
        KnownPolicies.Content content = guarded(policies::read);
        PolicySet all = content.toPolicySet();
        return content.byId().values().stream()
                .map(policy -> Policy.among(policy, all))
                .toList();
    }

    /** Lets migrations copy the item, but not switch its home. */
    public ActionResult hold(ItemId item, Author author) {
        return set(
                ControlEntry.Kind.HOLD,
                item.key(),
                author,
                keys -> keys.hold(item, author.reason()),
                item + " is held: migrations copy it and wait");
    }

    /** Ends the hold of an item. */
    public ActionResult release(ItemId item, Author author) {
        return control(author, keys -> keys.endHold(item), item + " is released: its migrations go on");
    }

    /** Aborts the item's migration unless it is committed, and waits for its end. */
    public ActionResult cancel(ItemId item, Author author) {
        return cancel(item, author, CANCEL_TIMEOUT);
    }

    /** @param timeout after this time the cancellation is withdrawn */
    public ActionResult cancel(ItemId item, Author author, Duration timeout) {
        return act(author, () -> new MoveActions(servers).cancel(item, author, timeout));
    }

    /** Asks the executors to move the item back to its former home. */
    public ActionResult reverse(ItemId item, Author author) {
        return act(author, () -> new MoveActions(servers).reverse(item, author));
    }

    /** @param region absent for all regions */
    public ActionResult pause(@Nullable Region region, Author author) {
        if (region == null) {
            return set(
                    ControlEntry.Kind.PAUSE_ALL,
                    "",
                    author,
                    keys -> keys.pauseAll(author.reason()),
                    "migrations are paused: everything");
        }
        requireKnown(region);
        return set(
                ControlEntry.Kind.PAUSE_REGION,
                region.name(),
                author,
                keys -> keys.pause(region, author.reason()),
                "migrations are paused: " + region);
    }

    /** Pauses everything until {@link #resumeNamed} is called with the same name. */
    public ActionResult pauseNamed(String name, Author author) {
        PauseName valid = new PauseName(name);
        return act(author, () -> new PauseActions(servers).pause(valid, author));
    }

    public ActionResult resumeNamed(String name, Author author) {
        PauseName valid = new PauseName(name);
        return act(author, () -> new PauseActions(servers).resume(valid));
    }

    /** @param region absent to end the pause of all regions that has no name; named pauses, and those of single regions and items, then remain */
    public ActionResult resume(@Nullable Region region, Author author) {
        if (region == null) {
            return act(author, () -> {
                new ControlKeys(servers.etcd(), author.name()).resumeAll();
                return new PauseActions(servers).describeResumptionOfAll();
            });
        }
        requireKnown(region);
        return resumePart(author, keys -> keys.resume(region), region.name());
    }

    public ActionResult pauseItem(ItemId item, Author author) {
        return set(
                ControlEntry.Kind.PAUSE_ITEM,
                item.key(),
                author,
                keys -> keys.pause(item, author.reason()),
                "migrations are paused: " + item);
    }

    public ActionResult resumeItem(ItemId item, Author author) {
        return resumePart(author, keys -> keys.resume(item), item.toString());
    }

    private ActionResult resumePart(Author author, Consumer<ControlKeys> change, String subject) {
        return act(author, () -> {
            change.accept(new ControlKeys(servers.etcd(), author.name()));
            return "this pause has ended: " + subject + new PauseActions(servers).remainingNamed();
        });
    }

    private void requireKnown(Region region) {
        List<Region> regions = servers.configuration().regions();
        if (!regions.contains(region)) {
            throw new IllegalArgumentException(
                    "region " + region + " is not in the configuration, which has " + regions);
        }
    }

    /** A subject has one hold or pause, which anybody may end. So an operator who replaces that of another has to know. */
    private ActionResult set(
            ControlEntry.Kind kind, String subject, Author author, Consumer<ControlKeys> change, String result) {
        return act(author, () -> {
            Optional<Control> earlier = Controls.read(servers, Instant.now()).find(kind, subject);
            change.accept(new ControlKeys(servers.etcd(), author.name()));
            return result + earlier.map(Control::describeReplacement).orElse("");
        });
    }

    private ActionResult control(Author author, Consumer<ControlKeys> change, String result) {
        return act(author, () -> {
            change.accept(new ControlKeys(servers.etcd(), author.name()));
            return result;
        });
    }

    private ActionResult act(Author author, Supplier<String> action) {
        String result = guarded(action);
        LOG.info(
                "action of {} ({}): {}",
                VisibleText.of(author.name()),
                VisibleText.of(author.reason()),
                VisibleText.of(result));
        status.invalidate();
        overview.invalidate();
        return new ActionResult(result);
    }

    private static <T> T guarded(Supplier<T> work) {
        try {
            return work.get();
        } catch (ControlPlaneException | StoreException | KafkaException | SchemaUnavailableException e) {
            throw OperationException.unavailable(OperationException.describe(e), e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        servers.close();
    }
}
