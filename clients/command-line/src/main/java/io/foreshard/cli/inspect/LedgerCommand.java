package io.foreshard.cli.inspect;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.Servers;
import io.foreshard.operations.TimeText;
import io.foreshard.operations.Words;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.operations.ledger.Advice;
import io.foreshard.operations.ledger.AdvisedHomes;
import io.foreshard.operations.ledger.AdvisedMove;
import io.foreshard.operations.ledger.LedgerTotals;
import io.foreshard.runtime.TextTable;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "ledger",
        description = {
            "Prints what placement has achieved, with predicted beside actual savings.",
            "It sums stays: a stay is the time that an item spends at one home. One that still goes on counts with its latest figures.",
            "The columns are: treated, the customers that the planner may move; control, those that it never moves, if a control group is configured; and imposed, the stays after a move by an operator or a policy."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  foreshard ledger --since 7d", "  foreshard ledger --advice"})
public final class LedgerCommand extends DeploymentCommand {

    /** The stores are asked for this long whether the advised items have data. */
    private static final Duration CHECK_BUDGET = Duration.ofSeconds(20);

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Only stays that went on until then or later (event time, UTC): " + TimeText.FORMS
                    + "; default: all that the topic still holds",
            converter = Since.class)
    private @Nullable Instant since;

    @Option(names = "--json", description = "As JSON")
    private boolean json;

    @Option(
            names = "--why",
            paramLabel = "CUSTOMER",
            description =
                    "Print why this customer's items have not moved: one line each time that the reason changed or a move was only advised. foreshard explain says more")
    private @Nullable String why;

    @Option(
            names = "--advice",
            description = "List the latest advice for each item that has not moved since, the highest saving first")
    private boolean listsAdvice;

    @Override
    protected int run() {
        if (listsAdvice && why != null) {
            throw wrongUse("--advice and --why exclude each other; --why includes the advice for its customer");
        }
        return why == null ? printTotals() : printReasons(why);
    }

    /** The ledger is keyed by customer, so one of its Kafka partitions holds all reasons. */
    private int printReasons(String customer) {
        LedgerReasons reasons = new LedgerReasons(customer, since == null ? Long.MIN_VALUE : since.toEpochMilli());
        try (TopicReading ledger = deployment.reading(Topic.PLACEMENT_LEDGER)) {
            ledger.partitionOf(
                    RecordKeys.ofCustomer(customer), ledger.decoding(LedgerEntry.class, reasons::add, err()::println));
        }
        out().print(json ? reasons.json() + "\n" : reasons.text());
        return 0;
    }

    private int printTotals() {
        LedgerTotals totals = new LedgerTotals(since == null ? Long.MIN_VALUE : since.toEpochMilli());
        try (TopicReading ledger = deployment.reading(Topic.PLACEMENT_LEDGER)) {
            ledger.all(ledger.decoding(LedgerEntry.class, totals::add, err()::println));
        }
        Advice advice = checked(totals.advice());
        if (!listsAdvice) {
            out().print(json ? totals.json(advice) + "\n" : totals.table(advice));
        } else if (json) {
            out().println(OperationsJson.text(advice));
        } else {
            print(advice);
        }
        return 0;
    }

    private Advice checked(Advice advice) {
        try (Servers servers = deployment.servers()) {
            return new AdvisedHomes(servers, CHECK_BUDGET).check(advice, Instant.now());
        }
    }

    private void print(Advice advice) {
        if (advice.moves().isEmpty()) {
            out().println(
                            "The ledger has no open advice. The planner gives advice while planner.mode is advise, and for a table group that no application follows.");
            return;
        }
        TextTable table = new TextTable("TIME", "ITEM", "FROM", "TO", "SAVING", "HOME", "REASON");
        for (AdvisedMove move : advice.moves()) {
            table.add(
                    Words.time(move.time()),
                    move.customer() + ":" + move.item(),
                    move.home(),
                    move.wanted(),
                    LedgerTotals.seconds(move.predictedMillis()),
                    move.basis().name().toLowerCase(Locale.ROOT),
                    move.reason());
        }
        table.print(out());
        out().println();
        advice.sentences().forEach(sentence -> out().println(VisibleText.of(sentence)));
    }
}
