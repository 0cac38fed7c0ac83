package io.foreshard.cli.tables;

import io.foreshard.partitions.tables.SequenceSeparation;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "sequences",
        description =
                "Gives each partition numbers of its own from every sequence of the group that could give a number twice. The application can continue meanwhile.")
final class SequencesCommand extends OwnerCommand {

    @Option(
            names = "--step",
            paramLabel = "N",
            description =
                    "Increment, and so the number of partitions that there is room for; default: the present one if that is enough, otherwise "
                            + SequenceSeparation.DEFAULT_STEP
                            + ", or less if the type of the column has few numbers left")
    private @Nullable Integer step;

    @Option(
            names = "--ranges",
            description =
                    "Gives each partition a range and keeps the increment; also changes sequences of which tables check only doubts that they are separate")
    private boolean ranges;

    @Option(names = "--dry-run", description = "Changes nothing: prints the SQL for each partition")
    private boolean dryRun;

    @Override
    protected int run() {
        if (ranges && step != null) {
            throw wrongUse("--ranges keeps the increment, so it cannot be combined with --step");
        }
        OptionalInt wantedStep = step == null ? OptionalInt.empty() : OptionalInt.of(step);
        separateSequences(ranges, wantedStep, dryRun);
        return 0;
    }
}
