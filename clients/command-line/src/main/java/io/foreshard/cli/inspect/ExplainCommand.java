package io.foreshard.cli.inspect;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.cli.JobTimeout;
import io.foreshard.cli.KeyNotes;
import io.foreshard.core.ItemId;
import io.foreshard.operations.Operations;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.Words;
import io.foreshard.operations.demand.AnomalyList;
import io.foreshard.operations.demand.AnomalyList.Rank;
import io.foreshard.operations.explain.Explanation;
import io.foreshard.runtime.VisibleText;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description = "Says where a customer or an item lives, why it is there, and why it does not move now.",
        footerHeading = "%nExamples:%n",
        footer = {"  foreshard explain alice", "  foreshard explain alice:cart --json"},
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Explained.",
            "1:An error, or a store that may hold it has not answered.",
            "2:Wrong use.",
            "3:No store holds this customer or item."
        })
public final class ExplainCommand extends DeploymentCommand {

    private static final int NOT_FOUND = 3;
    private static final int MAX_ITEMS_UNASKED = 5;

    @Parameters(paramLabel = "CUSTOMER[:ITEM]", description = "A customer with over five items gets a summary")
    private String subject = "";

    @Option(names = "--items", description = "Also explain the 20 items of such a customer that were used last")
    private boolean withItems;

    @Option(names = "--json", description = "As a JSON object, with the accesses of each window")
    private boolean json;

    @Option(
            names = "--rank",
            paramLabel = "ORDER",
            description = "Which anomalies are listed: latest (the default), or excess for the largest")
    private Rank rank = Rank.LATEST;

    @Mixin
    private JobTimeout timeout = new JobTimeout();

    @Override
    protected int run() {
        String[] names = subject.split(":", 2);
        if (names.length == 2) {
            ItemId item = deployment.item(subject);
            names[0] = item.customerId();
            KeyNotes.of(deployment.configuration()).about(item).ifPresent(err()::println);
        }
        Explanation explanation;
        try (Operations operations = timeout.open(this)) {
            explanation = operations.explain(names[0], names.length == 2 ? names[1] : null, rank);
        }
        if (json) {
            out().println(OperationsJson.text(explanation));
        } else {
            print(explanation);
        }
        Boolean exists = explanation.exists();
        if (exists == null) {
            throw new CommandFailure("whether the customer has data is not known");
        }
        return exists ? 0 : NOT_FOUND;
    }

    private void print(Explanation explanation) {
        explanation.sentences().forEach(sentence -> out().println(VisibleText.of(sentence)));
        boolean isSummary = !withItems && explanation.items().size() > MAX_ITEMS_UNASKED;
        for (Explanation.Item item : explanation.items()) {
            if (isSummary && !item.item().equals(ItemId.WHOLE_CUSTOMER)) {
                continue;
            }
            String whole = item.item().equals(ItemId.WHOLE_CUSTOMER) ? " (the customer as a whole)" : "";
            printSection(explanation.customer() + ":" + item.item() + whole, item.sentences());
        }
        if (isSummary) {
            out().println();
            out().println("With --items, the items that were used last are explained one by one.");
        } else if (explanation.moreItems()) {
            out().println();
            out().println("The customer has more items. Name one to see it: foreshard explain CUSTOMER:ITEM");
        }
        printSection(
                "Last moves",
                explanation.moves().stream()
                        .map(move -> HistoryCommand.timeOf(move) + "  " + move.customer() + ":" + move.item() + "  "
                                + move.text())
                        .toList());
        print(explanation.anomalies());
        printSection("This explanation is incomplete", explanation.warnings());
    }

    /** The oldest anomaly comes first, as the oldest move does, unless they are ranked by their excess. */
    private void print(AnomalyList anomalies) {
        List<String> lines = new ArrayList<>();
        for (AnomalyList.Entry entry : anomalies.latest()) {
            lines.add(
                    rank == Rank.LATEST ? 0 : lines.size(),
                    Words.time(entry.time()) + "  " + entry.customer() + ":" + entry.item() + "  " + entry.text());
        }
        if (anomalies.total() > anomalies.latest().size()) {
            lines.add("These are the " + (rank == Rank.LATEST ? "latest" : "largest") + " of "
                    + Words.number(anomalies.total()) + " since " + Words.time(anomalies.since()) + ".");
        }
        lines.addAll(anomalies.gaps());
        printSection("Recent anomalies", lines);
        printSection(
                "Alarms of regions",
                anomalies.alarms().stream()
                        .map(alarm -> Words.time(alarm.since()) + "  " + alarm.text())
                        .toList());
    }
}
