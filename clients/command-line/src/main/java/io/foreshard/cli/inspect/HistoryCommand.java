package io.foreshard.cli.inspect;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Operations;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.TimeText;
import io.foreshard.operations.Words;
import io.foreshard.operations.moves.History;
import io.foreshard.operations.moves.MoveGroup;
import io.foreshard.operations.moves.PastMove;
import io.foreshard.runtime.TextTable;
import io.foreshard.runtime.VisibleText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description =
                "Lists past moves and failed attempts with their reasons. For a customer, it begins with where its data lives, and groups the moves.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  foreshard history --since 12h",
            "  foreshard history alice --items",
            "  foreshard history alice --since 7d --until yesterday --json"
        })
public final class HistoryCommand extends DeploymentCommand {

    @Parameters(arity = "0..1", paramLabel = "CUSTOMER[:ITEM]", description = "Only this customer or item")
    private @Nullable String argument;

    @Option(names = "--customer", paramLabel = "CUSTOMER[:ITEM]", description = "The same as the argument")
    private @Nullable String option;

    @Option(names = "--items", description = "List each move of a customer instead of the groups")
    private boolean withItems;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            defaultValue = "24h",
            converter = Since.class,
            description = "From when on (UTC): " + TimeText.FORMS + "; default: 24h")
    private Instant since = Instant.EPOCH;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Since.class,
            description = "Up to when, in the same forms; default: now")
    private @Nullable Instant until;

    @Option(names = "--limit", paramLabel = "N", description = "Only the latest N; default: ${DEFAULT-VALUE}")
    private int limit = 1_000;

    @Option(names = "--json", description = "As a JSON object")
    private boolean json;

    @Override
    protected int run() {
        History.Filter filter = filter();
        String customer = filter.item() == null ? filter.customer() : null;
        try (Operations operations = deployment.operations()) {
            History history = operations.history(filter);
            if (json) {
                out().println(OperationsJson.text(history));
            } else if (customer == null) {
                printMoves(history.moves());
                out().println(history.summary());
            } else {
                printWhereabouts(operations, customer);
                printCustomer(history);
            }
        }
        return 0;
    }

    /** The history needs only Kafka, so it is also printed while etcd or a store is unavailable. */
    private void printWhereabouts(Operations operations, String customer) {
        Consumer<String> warning =
                why -> err().println(VisibleText.of("where the customer's data lives is not fully known: " + why));
        try {
            operations
                    .whereabouts(customer, warning)
                    .sentences()
                    .forEach(sentence -> out().println(VisibleText.of(sentence)));
        } catch (OperationException e) {
            warning.accept(String.valueOf(e.getMessage()));
        }
    }

    private void printCustomer(History history) {
        out().println(history.summary());
        if (history.moves().isEmpty()) {
            return;
        }
        out().println();
        if (withItems) {
            printMoves(history.moves());
            return;
        }
        printGroups(history.groups());
        if (history.groups().size() < history.moves().size()) {
            out().println();
            out().println(
                            "Each line has the reason of its latest move. With --items, the moves are listed one by one.");
        }
    }

    private void printGroups(List<MoveGroup> groups) {
        TextTable table = new TextTable("FIRST", "LAST", "WHAT", "FROM", "TO", "OUTCOME", "SIZE", "WHY");
        for (MoveGroup group : groups) {
            PastMove latest = group.latest();
            table.add(
                    Words.time(group.first()),
                    timeOf(latest),
                    group.subject(),
                    latest.source(),
                    latest.target(),
                    outcomeOf(latest),
                    latest.outcome() == PastMove.Outcome.MOVED ? Words.bytes(group.bytes()) : "-",
                    why(latest));
        }
        table.print(out());
    }

    private void printMoves(List<PastMove> moves) {
        if (moves.isEmpty()) {
            return;
        }
        TextTable table = new TextTable("TIME", "ITEM", "FROM", "TO", "OUTCOME", "WHY");
        moves.forEach(move -> table.add(
                timeOf(move),
                move.customer() + ":" + move.item(),
                move.source(),
                move.target(),
                outcomeOf(move),
                why(move)));
        table.print(out());
    }

    private static String outcomeOf(PastMove move) {
        return move.probation() == PastMove.Probation.DROPPED
                ? "dropped"
                : move.outcome().name().toLowerCase(Locale.ROOT);
    }

    private History.Filter filter() {
        if (argument != null && option != null) {
            throw wrongUse("name the customer once: as the argument, or with --customer");
        }
        String subject = argument == null ? option : argument;
        String[] names = subject == null ? new String[0] : subject.split(":", 2);
        try {
            if (names.length == 2) {
                names[0] = deployment.item(names[0] + ":" + names[1]).customerId();
            }
            return new History.Filter(
                    names.length > 0 ? names[0] : null, names.length > 1 ? names[1] : null, since, until, limit);
        } catch (IllegalArgumentException e) {
            throw wrongUse(String.valueOf(e.getMessage()));
        }
    }

    private static String why(PastMove move) {
        PastMove.Probation end = move.probation();
        String probation =
                end == null ? "" : "shadow on probation " + end.name().toLowerCase(Locale.ROOT);
        return Stream.of(probation, move.failure(), move.reason())
                .filter(text -> text != null && !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    static String timeOf(PastMove move) {
        return move.time().truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
