package io.foreshard.operations.explain;

import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue.RowsValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.operations.PendingAnswer;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.actions.Controls;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.operations.demand.AnomalyList;
import io.foreshard.operations.demand.AnomalyList.Rank;
import io.foreshard.operations.demand.DemandSurvey;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.operations.moves.History;
import io.foreshard.operations.moves.HistorySearch;
import io.foreshard.operations.moves.LiveMove;
import io.foreshard.operations.moves.MovesUnderWay;
import io.foreshard.operations.moves.PastMove;
import io.foreshard.operations.moves.PastMoves;
import io.foreshard.operations.sizes.Whereabouts;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ItemStanding;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.ReportingJob;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gathers what the jobs, etcd and the stores know about one customer. Only etcd has to answer: for every other source that does not, the explanation has a
 * warning. For one question, on one thread.
 */
public final class CustomerSurvey {

    private static final int MAX_ITEMS = 20;
    private static final int MAX_MOVES = 10;

    /** How far it looks back in the customer's Kafka partition for moves that the planner does not report. */
    private static final long MAX_EVENTS = 200_000;

    private final Servers servers;
    private final Executor threads;
    private final ShardMap map;
    private final String customer;
    private final @Nullable String wantedItem;
    private final Instant now = Instant.now();
    private final Set<String> warnings = new LinkedHashSet<>();
    private boolean allStoresAnswered = true;

    /** @param item absent for all items */
    public CustomerSurvey(Servers servers, Executor threads, String customer, @Nullable String item) {
        var _ = new ItemId(customer, item == null ? ItemId.WHOLE_CUSTOMER : item);
        this.servers = servers;
        this.threads = threads;
        this.map = new ShardMap(servers.etcd());
        this.customer = customer;
        this.wantedItem = ItemId.WHOLE_CUSTOMER.equals(item) ? null : item;
    }

    public Explanation explain(JobQueries queries, KnownPolicies knownPolicies, DemandSurvey demand, Rank rank) {
        PendingAnswer<Map<ReportingJob, CustomerReport>> ofJobs =
                PendingAnswer.ask(threads, () -> queries.ask(customer, wantedItem));
        PendingAnswer<Optional<ItemStanding>> ofWhole = PendingAnswer.ask(
                threads, () -> wantedItem == null ? queries.askAboutWhole(customer) : Optional.empty());
        PendingAnswer<KnownPolicies.Content> ofPolicies = PendingAnswer.ask(threads, knownPolicies::read);
        PartitionId newItems = map.homeOfCustomer(customer).partition();
        if (new ErasureRegister(servers.etcd()).unfinished().containsKey(customer)) {
            warnings.add("The customer is being erased, and is refused until a run of foreshard erase ends.");
            allStoresAnswered = false;
        }
        map.rule().ifPresent(servers::follow);
        Optional<Supplier<Whereabouts>> ofShares = wantedItem == null
                ? Optional.of(Whereabouts.ask(servers, threads, customer, this::warnOfStore))
                : Optional.empty();
        Set<String> stored = storedItems();
        Optional<Whereabouts> whereabouts = ofShares.map(Supplier::get);
        whereabouts.ifPresent(known -> known.shares().forEach(share -> stored.addAll(share.tableGroups())));
        Optional<Map<ReportingJob, CustomerReport>> answers =
                ofJobs.await(why -> warn("The jobs cannot be asked", why));
        answers.ifPresent(known -> JobQueries.JOBS.stream()
                .filter(job -> !known.containsKey(job))
                .forEach(job -> warnings.add("The " + JobQueries.nameOf(job) + " " + queries.silence() + ".")));
        JobReports reports = new JobReports(answers.orElse(Map.of()));
        PendingAnswer<AnomalyList> anomalies = PendingAnswer.ask(threads, () -> anomalies(demand, rank, ofJobs));

        // The jobs' items come first, since they are the ones in use.
        List<String> names = Stream.concat(reports.items().stream(), stored.stream())
                .filter(name -> wantedItem == null || name.equals(wantedItem) || name.equals(ItemId.WHOLE_CUSTOMER))
                .distinct()
                .toList();
        if (wantedItem == null) {
            // The stores have listed only their first items, which need not be the ones in use.
            stored.addAll(awaitAll(names.stream()
                    .limit(MAX_ITEMS)
                    .filter(name -> !stored.contains(name) && !name.equals(ItemId.WHOLE_CUSTOMER))
                    .map(this::askHome)
                    .toList()));
        }
        List<ItemFacts> facts = names.stream()
                .limit(MAX_ITEMS)
                .map(name -> factsOf(name, stored))
                .toList();
        List<PastMove> moves = moves(wantedItem, reports, facts);
        Controls controls = Controls.read(servers, now);
        MovesUnderWay underWay = MovesUnderWay.read(servers, controls, now);
        ItemExplainer explainer = new ItemExplainer(
                underWay,
                reports,
                ofPolicies.await(why -> warn("The policies cannot be read", why)),
                withMovesOfCustomer(moves, reports));
        boolean exists = !stored.isEmpty();
        boolean controlGroup = servers.configuration().controlGroup().contains(customer);

        Optional<LiveMove> request =
                new CustomerMoveRecords(servers.etcd()).of(customer).map(underWay::describe);
        // If that query has failed, so has the other one to the jobs, which has left a warning.
        Optional<Explanation.Whole> whole = whereabouts
                .filter(_ -> exists)
                .map(known -> explainer.explainCustomer(
                        factsOfCustomer(),
                        known,
                        request,
                        ofWhole.await(_ -> {}).flatMap(standing -> standing)));
        List<String> sentences = new ArrayList<>();
        whereabouts.filter(_ -> exists).ifPresent(known -> sentences.addAll(known.sentences()));
        sentences.add(exists ? presence(newItems) : absence(!facts.isEmpty()));
        if (servers.configuration().controlGroup().share() > 0 && (exists || !facts.isEmpty())) {
            sentences.add(
                    controlGroup
                            ? "The customer is in the control group, which the planner never moves, so that the benefit can be measured."
                            : "The customer is not in the control group.");
        }
        request.ifPresent(
                move -> sentences.add((move.text() + " " + PastMoves.why(move.trigger(), move.reason())).strip()));
        // Where the logs name no items, the entry of the item * has the same reason. A table group has its own.
        if (facts.stream().noneMatch(item -> item.item().itemId().equals(ItemId.WHOLE_CUSTOMER))) {
            whole.filter(known -> known.shares().stream().anyMatch(share -> share.keys() > 0))
                    .map(Explanation.Whole::stay)
                    .ifPresent(stay -> sentences.add(stay.text()));
        }
        return new Explanation(
                now,
                customer,
                (exists || allStoresAnswered) ? Boolean.valueOf(exists) : null,
                controlGroup,
                newItems.name(),
                sentences,
                facts.stream().map(explainer::explain).toList(),
                names.size() > MAX_ITEMS,
                moves,
                List.copyOf(warnings),
                anomalies.get(),
                whole.orElse(null));
    }

    /** Programs take a warning for an incomplete explanation, which the lack of anomalies does not make it. */
    private AnomalyList anomalies(
            DemandSurvey demand, Rank rank, PendingAnswer<Map<ReportingJob, CustomerReport>> ofJobs) {
        try {
            // That answer has come. If Kafka has failed it, this throws, and the outage costs no second timeout.
            JobReports reports = new JobReports(ofJobs.get());
            return demand.anomaliesOf(customer, wantedItem, reports.trackedItems(), rank, now);
        } catch (RuntimeException e) {
            return DemandSurvey.unreadAnomalies(e, now);
        }
    }

    private String presence(PartitionId newItems) {
        return "New items of customer " + customer + " are created in " + newItems + ", unless a policy forbids that.";
    }

    private String absence(boolean accessed) {
        String subject = wantedItem == null ? "Customer " + customer : "Item " + customer + ":" + wantedItem;
        if (!allStoresAnswered) {
            return subject + " is in none of the stores that have answered.";
        }
        return subject + " does not exist: it was never written, or has been deleted."
                + (accessed ? " The access logs name it, but without data there is nothing to move." : "");
    }

    private void warn(String what, String why) {
        warnings.add(Words.sentence(what + ": " + why));
    }

    /** Returns some of the items that have data, and more than {@link #MAX_ITEMS} if there are that many. The table groups of a whole customer are not among them. */
    private Set<String> storedItems() {
        List<PendingAnswer<List<String>>> answers = new ArrayList<>();
        if (wantedItem != null) {
            answers.add(askHome(wantedItem));
        } else {
            servers.configuration()
                    .partitions()
                    .keySet()
                    .forEach(id -> answers.add(PendingAnswer.ask(threads, () -> ownedBy(id))));
        }
        return awaitAll(answers);
    }

    private Set<String> awaitAll(List<PendingAnswer<List<String>>> answers) {
        Set<String> names = new TreeSet<>();
        for (PendingAnswer<List<String>> answer : answers) {
            answer.await(this::warnOfStore).ifPresent(names::addAll);
        }
        return names;
    }

    private void warnOfStore(String why) {
        allStoresAnswered = false;
        warn("A store cannot be asked", why);
    }

    private PendingAnswer<List<String>> askHome(String item) {
        return PendingAnswer.ask(threads, () -> hasData(new ItemId(customer, item)) ? List.of(item) : List.of());
    }

    /** A customer of a table group that was erased or has only signed up has a record, but no rows. */
    private boolean hasData(ItemId item) {
        PartitionId home = map.locate(item).home().partition();
        return !home.equals(ErasureRegister.CLOSED)
                && servers.ask(home, store -> store.inspect(item))
                        .snapshot()
                        .flatMap(ItemSnapshot::value)
                        .filter(value -> !(value instanceof RowsValue rows && rows.size() == 0))
                        .isPresent();
    }

    /** Copies in a former or a future home are left out. */
    private List<String> ownedBy(PartitionId partition) {
        return servers.ask(partition, store -> store.list(customer, Optional.empty(), MAX_ITEMS + 1)).stream()
                .map(PartitionStore.Listed::item)
                .filter(item -> map.locate(item).home().partition().equals(partition))
                .map(ItemId::itemId)
                .toList();
    }

    private ItemFacts factsOf(String name, Set<String> stored) {
        ItemId item = new ItemId(customer, name);
        Located located = map.locate(item);
        boolean mayExist = name.equals(ItemId.WHOLE_CUSTOMER) ? !stored.isEmpty() : stored.contains(name);
        return new ItemFacts(
                item,
                mayExist || !allStoresAnswered,
                located,
                located.level() == Located.Level.ITEM
                        ? map.entryOf(item).flatMap(MapEntry::migrationId)
                        : Optional.empty(),
                new MigrationRecordStore(servers.etcd()).get(item).map(StoredRecord::record));
    }

    private ItemFacts factsOfCustomer() {
        ItemId whole = new ItemId(customer, ItemId.WHOLE_CUSTOMER);
        return new ItemFacts(
                whole,
                true,
                map.locate(whole),
                map.customer(customer)
                        .filter(entry -> entry.previous().isPresent())
                        .flatMap(MapEntry::migrationId),
                new MigrationRecordStore(servers.etcd()).get(whole).map(StoredRecord::record));
    }

    /** An item that was asked for by its name may owe its home to a move of the whole customer. */
    private List<PastMove> withMovesOfCustomer(List<PastMove> moves, JobReports reports) {
        return wantedItem == null || !reports.hasPlanner()
                ? moves
                : Stream.concat(moves.stream(), moves(ItemId.WHOLE_CUSTOMER, reports, List.of()).stream())
                        .toList();
    }

    /** The planner reports the latest moves. The topic is searched only for those that it does not know. */
    private List<PastMove> moves(@Nullable String onlyItem, JobReports reports, List<ItemFacts> items) {
        History.Filter filter = new History.Filter(customer, onlyItem, Instant.EPOCH, null, MAX_MOVES);
        PastMoves moves = new PastMoves(filter, servers::regionOf);
        reports.moves().forEach(moves::add);
        Set<String> reported =
                reports.moves().stream().map(MigrationEvent::getMigrationId).collect(Collectors.toSet());
        boolean complete = reports.hasPlanner()
                && !reports.lacksMoveOfCustomer()
                && items.stream().flatMap(item -> item.movedBy().stream()).allMatch(reported::contains);
        if (!complete) {
            var _ = PendingAnswer.ask(threads, () -> new HistorySearch(servers).search(filter, moves, MAX_EVENTS, now))
                    .await(why -> warn("The past moves cannot be read", why));
        }
        return moves.list();
    }
}
