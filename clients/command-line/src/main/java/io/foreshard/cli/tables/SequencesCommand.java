package io.foreshard.cli.tables;

import io.foreshard.cli.CommandFailure;
import io.foreshard.partitions.tables.SequenceSeparation;
import java.util.List;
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
                            + SequenceSeparation.DEFAULT_STEP)
    private @Nullable Integer step;

    @Option(names = "--dry-run", description = "Changes nothing: prints the SQL for each partition")
    private boolean dryRun;

    @Override
    protected int run() {
        withPartitions(partitions -> {
            List<SequenceSeparation> plan =
                    SequenceSeparation.plan(partitions, step == null ? OptionalInt.empty() : OptionalInt.of(step));
            plan.forEach(SequencesCommand::requireRoom);
            if (plan.isEmpty()) {
                out().println((dryRun ? "-- " : "")
                        + "no sequence of the group gives the same numbers in two partitions");
            }
            for (SequenceSeparation separation : plan) {
                if (dryRun) {
                    separation
                            .statements()
                            .forEach((id, sql) -> out().println("-- partition " + id + "\nBEGIN; " + sql + " COMMIT;"));
                } else {
                    separate(separation, partitions);
                }
            }
        });
        return 0;
    }

    private static void requireRoom(SequenceSeparation separation) {
        if (separation.numbersLeft() == 0) {
            throw new CommandFailure("nothing was changed: sequence " + separation.sequence() + " has no numbers above "
                    + separation.floor() + " in some partition; let it count upwards, as a bigint without a MAXVALUE");
        }
    }
}
