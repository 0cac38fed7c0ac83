package io.foreshard.cli.inspect;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.operations.TimeText;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.operations.ledger.LedgerTotals;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "ledger",
        description = {
            "Prints what placement has achieved, with predicted beside actual savings.",
            "It sums stays: a stay is the time that an item spends at one home. One that still goes on counts with its latest figures.",
            "The columns are: treated, the customers that the planner may move; control, those that it never moves; and imposed, the stays after a move by an operator or a policy."
        },
        footerHeading = "%nExample:%n",
        footer = "  foreshard ledger --since 7d")
public final class LedgerCommand extends DeploymentCommand {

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
                    "Print why this customer's items have not moved: one line each time that the reason changed. foreshard explain says more")
    private @Nullable String why;

    @Override
    protected int run() {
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
        out().print(json ? totals.json() + "\n" : totals.table());
        return 0;
    }
}
