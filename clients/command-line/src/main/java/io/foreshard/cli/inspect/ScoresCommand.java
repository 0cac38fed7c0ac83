package io.foreshard.cli.inspect;

import io.foreshard.cli.CommandFailure;
import io.foreshard.operations.OperationsJson;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.demand.DemandSurvey;
import io.foreshard.operations.demand.ScoreRanking;
import io.foreshard.runtime.TextTable;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.codec.Topic;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "scores",
        description = {
            "Shows the mobility scores of a customer, or with --top the highest of all, as a table.",
            "Without either, and with --json, --follow, --since or --limit, it prints the records of mobility-scores as JSON lines."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  foreshard scores --top", "  foreshard scores alice", "  foreshard scores alice:cart --limit 1"})
public final class ScoresCommand extends TopicCommand {

    private static final int DEFAULT_ROWS = 20;

    @Parameters(
            arity = "0..1",
            paramLabel = "CUSTOMER[:ITEM]",
            description = "Only these scores. Without --top, the name of a topic prints that topic, as with tail")
    private @Nullable String subject;

    @Option(
            names = "--top",
            arity = "0..1",
            paramLabel = "N",
            fallbackValue = "" + DEFAULT_ROWS,
            description = "The N items whose latest score is highest; default: " + DEFAULT_ROWS)
    private @Nullable Integer top;

    @Option(names = "--json", description = "The records as JSON lines; with --top, the ranking as a JSON object")
    private boolean json;

    @Override
    protected int run() {
        Optional<Topic> topic = subject == null ? Optional.of(Topic.MOBILITY_SCORES) : Topic.ofTopicName(subject);
        if (top != null) {
            printRanking(top);
        } else if (topic.isPresent()) {
            printRecords(topic.get());
        } else if (json || selectsRecords()) {
            printScores(
                    score -> matches(score.getCustomerId(), score.getItemId()), "No record matches " + subject + ".");
        } else {
            printRanking(DEFAULT_ROWS);
        }
        return 0;
    }

    private boolean matches(String customer, String item) {
        return subject == null || subject.equals(customer) || subject.equals(customer + ":" + item);
    }

    private void printRanking(int rows) {
        if (rows < 1) {
            throw wrongUse("--top " + rows + ": expected at least 1");
        }
        if (selectsRecords()) {
            throw wrongUse("--top ranks the latest scores, so it takes none of --follow, --since and --limit");
        }
        ScoreRanking ranking;
        try (Servers servers = deployment.servers()) {
            ranking = new DemandSurvey(servers)
                    .scores(entry -> matches(entry.customer(), entry.item()), rows, Instant.now());
        }
        if (json) {
            out().println(OperationsJson.text(ranking));
        } else if (!ranking.highest().isEmpty()) {
            printTable(ranking);
        } else if (ranking.gaps().isEmpty()) {
            err().println(VisibleText.of(
                    "No scores" + (subject == null ? "" : " of " + subject) + " since " + Words.time(ranking.since())
                            + ". 'foreshard scores --limit 1' shows the latest of all, or why there is none."));
        }
        ranking.gaps().forEach(gap -> err().println("WARNING " + VisibleText.of(gap)));
        if (ranking.highest().isEmpty() && !ranking.gaps().isEmpty()) {
            throw new CommandFailure("whether there are such scores is not known");
        }
    }

    private void printTable(ScoreRanking ranking) {
        TextTable table = new TextTable(
                "ITEM", "SCORE", "95 % INTERVAL", "HOME", "BEST REGION", "DEMAND PER HOUR", "PUBLISHED", "NOTE");
        for (ScoreRanking.Entry entry : ranking.highest()) {
            table.add(
                    entry.customer() + ":" + entry.item(),
                    Words.significant(entry.score()),
                    Words.significant(entry.lower()) + " to " + Words.significant(entry.upper()),
                    entry.homeRegion(),
                    entry.bestRegion(),
                    Words.decimal(entry.demandPerHour()),
                    Words.time(entry.time()),
                    Objects.requireNonNullElse(entry.reason(), ""));
        }
        table.print(out());
        if (ranking.total() > ranking.highest().size()) {
            out().println("These are the highest of " + Words.count(ranking.total(), "item") + "; --top N shows more.");
        }
    }
}
