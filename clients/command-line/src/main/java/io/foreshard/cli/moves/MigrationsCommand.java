package io.foreshard.cli.moves;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.Controls;
import io.foreshard.operations.actions.RequestedMoves;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.operations.moves.MovesUnderWay;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.codec.Topic;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "migrations",
        description = "Lists the migrations under way, cooldowns included, and what blocks them; or watches them.",
        footerHeading = "%nExample:%n",
        footer = "  foreshard migrations alice --why")
public final class MigrationsCommand extends DeploymentCommand {

    /** Between the planner, which dates its requests, and Kafka. */
    private static final Duration CLOCK_DIFFERENCE = Duration.ofMinutes(10);

    /** More would not fit into the memory of this command. */
    private static final int MAX_PARKED = 50_000;

    @Parameters(arity = "0..1", paramLabel = "CUSTOMER[:ITEM]", description = "Only those of this customer or item")
    private String of = "";

    @Option(names = "--state", paramLabel = "STATE", description = "Only those in this state: ${COMPLETION-CANDIDATES}")
    private @Nullable MigrationState state;

    @Option(
            names = "--why",
            description =
                    "Adds the reason of each request and abort, which is read from Kafka. For a customer or item, it also says why the latest move has failed, if it has")
    private boolean why;

    @Option(names = "--json", description = "As a JSON array")
    private boolean json;

    @Option(names = "--watch", description = "Then prints every transition until stopped with Ctrl-C")
    private boolean watch;

    @Override
    protected int run() {
        list();
        if (watch) {
            watch();
        }
        return 0;
    }

    /** Prints one line for each transition of any migration from now on; an interrupt ends it. */
    private void watch() {
        PrintWriter lines = new PrintWriter(out(), true);
        String topic = deployment.topicName(Topic.MIGRATION_EVENTS);
        try (TopicReading events = deployment.reading(Topic.MIGRATION_EVENTS)) {
            events.follow(
                    () -> lines.println("watching " + topic + "; stop with Ctrl-C"),
                    events.decoding(MigrationEvent.class, event -> lines.println(line(event)), lines::println));
        }
    }

    private static String line(MigrationEvent event) {
        String detail = event.getDetail().isEmpty() ? "" : " (" + VisibleText.of(event.getDetail()) + ")";
        return Instant.ofEpochMilli(event.getTimestamp()) + "\t"
                + VisibleText.of(event.getCustomerId() + ":" + event.getItemId())
                + "\t" + event.getSourcePartition() + " -> " + event.getTargetPartition() + "\t"
                + (event.getFromState().isEmpty() ? "-" : event.getFromState()) + " -> " + event.getState() + "\t"
                + event.getCause() + detail + "\t" + event.getMillisInState() + " ms\tclaim " + event.getClaim()
                + " of " + event.getExecutor() + "\t" + event.getMigrationId();
    }

    private void list() {
        try (Servers servers = deployment.servers()) {
            EtcdClient client = servers.etcd();
            List<StoredRecord> chosen =
                    records(client).stream().filter(this::isAskedFor).toList();
            Instant now = Instant.now();
            MigrationListing table = new MigrationListing(
                    MovesUnderWay.read(servers, Controls.read(servers, now), now), why ? reasons(chosen) : Map.of());
            if (json) {
                out().println(table.json(chosen));
            } else {
                if (Help.Ansi.AUTO.enabled() && !chosen.isEmpty()) {
                    out().println(MigrationListing.HEADER); // on a terminal; programs read the lines alone
                }
                table.lines(chosen).forEach(out()::println);
                if (chosen.isEmpty()) {
                    err().println(nothingFound());
                }
            }
            printCustomerMoves(client);
        }
        if (why && !of.isEmpty()) {
            printLatestFailures();
        }
    }

    private List<StoredRecord> records(EtcdClient client) {
        MigrationRecordStore records = new MigrationRecordStore(client);
        if (!of.isEmpty()) {
            return records.ofCustomer(of.split(":", 2)[0]);
        }
        if (state != null && state != MigrationState.COOLDOWN) {
            return records.list().records();
        }
        long parked = new ParkedRecords(client).count();
        if (parked <= MAX_PARKED) {
            return records.listAll();
        }
        err().println(parked + " migrations in cooldown are too many to list; name a customer to see its own");
        return records.list().records();
    }

    private String nothingFound() {
        boolean ended = state != null && state.isTerminal();
        return (ended
                        ? "a migration in state " + state + " has ended"
                        : state == null && of.isEmpty()
                                ? "no migration is under way"
                                : "no such migration is under way")
                + "; past moves are listed by: foreshard history";
    }

    /** The move of a whole customer consists of migrations of items. The lines go to standard error, since programs read the table. */
    private void printCustomerMoves(EtcdClient client) {
        new CustomerMoveRecords(client)
                .list().stream()
                        .filter(move -> state == null && (of.isEmpty() || of.equals(move.customerId())))
                        .forEach(move -> err().println(VisibleText.of("customer " + move.customerId()
                                + " is being moved to " + move.target() + " by " + move.id())));
    }

    /** A failed migration has no record any more. The lines go to standard error, since programs read the table. */
    private void printLatestFailures() {
        String customer = of.split(":", 2)[0];
        MigrationHistory history = MigrationHistory.ofCustomer(deployment, customer);
        history.latestByItem().forEach((itemId, latest) -> {
            String key = customer + ":" + itemId;
            if (of.equals(customer) || of.equals(key)) {
                history.failure(latest)
                        .ifPresent(failure -> err().println(VisibleText.of(key) + " at "
                                + Instant.ofEpochMilli(latest.getTimestamp()) + ": " + failure));
            }
        });
    }

    /** By the migration's id. */
    private Map<String, String> reasons(List<StoredRecord> migrations) {
        Map<String, String> reasons = new HashMap<>();
        migrations.forEach(stored -> reasons.put(stored.record().migrationId(), ""));
        Instant first = migrations.stream()
                .map(stored -> stored.record().createdAt())
                .min(Comparator.naturalOrder())
                .orElse(Instant.now());
        Consumer<MigrationRequest> note = request -> reasons.replace(request.getId(), request.getReason());
        try (TopicReading requests = deployment.reading(Topic.MIGRATION_REQUESTS)) {
            var reader = requests.decoding(MigrationRequest.class, note, err()::println);
            requests.since(first.minus(CLOCK_DIFFERENCE), Long.MAX_VALUE, reader);
        }
        addReasonsOfAborts(migrations, reasons);
        return reasons;
    }

    private void addReasonsOfAborts(List<StoredRecord> migrations, Map<String, String> reasons) {
        Map<String, Instant> abortingSince = new HashMap<>();
        migrations.stream()
                .map(StoredRecord::record)
                .filter(record -> record.state() == MigrationState.ABORTING)
                .forEach(record -> abortingSince.put(record.migrationId(), record.stateSince()));
        if (abortingSince.isEmpty()) {
            return;
        }
        Instant since = Collections.min(abortingSince.values()).minus(CLOCK_DIFFERENCE);
        MigrationHistory history = MigrationHistory.ofMigrations(deployment, abortingSince.keySet(), since);
        for (String id : abortingSince.keySet()) {
            history.abortOf(id)
                    .map(RequestedMoves::outcome)
                    .ifPresent(abort ->
                            reasons.merge(id, abort, (asked, why) -> asked.isEmpty() ? why : asked + "; " + why));
        }
    }

    private boolean isAskedFor(StoredRecord stored) {
        ItemId item = stored.record().item();
        return (state == null || state == stored.record().state())
                && (of.isEmpty() || of.equals(item.customerId()) || of.equals(item.key()));
    }
}
