package io.foreshard.cli.inspect;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.operations.Operations;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.TimeText;
import io.foreshard.operations.moves.History;
import io.foreshard.operations.moves.PastMove;
import io.foreshard.runtime.TextTable;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "history",
        description = "Lists past moves and failed attempts with their reasons, one per line.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  foreshard history --since 12h",
            "  foreshard history --customer alice --since 7d --until yesterday --json"
        })
public final class HistoryCommand extends DeploymentCommand {

    @Option(names = "--customer", paramLabel = "CUSTOMER[:ITEM]", description = "Only this customer or item")
    private @Nullable String subject;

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
        History history;
        try (Operations operations = deployment.operations()) {
            history = operations.history(filter);
        }
        if (json) {
            out().println(OperationsJson.text(history));
            return 0;
        }
        if (!history.moves().isEmpty()) {
            TextTable table = new TextTable("TIME", "ITEM", "FROM", "TO", "OUTCOME", "WHY");
            history.moves()
                    .forEach(move -> table.add(
                            timeOf(move),
                            move.customer() + ":" + move.item(),
                            move.source(),
                            move.target(),
                            move.probation() == PastMove.Probation.DROPPED
                                    ? "dropped"
                                    : move.outcome().name().toLowerCase(Locale.ROOT),
                            why(move)));
            table.print(out());
        }
        out().println(history.summary());
        return 0;
    }

    private History.Filter filter() {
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
