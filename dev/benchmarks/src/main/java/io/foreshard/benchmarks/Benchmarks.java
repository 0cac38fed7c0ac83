package io.foreshard.benchmarks;

import io.foreshard.benchmarks.anomaly.AnomalyBenchmark;
import io.foreshard.benchmarks.cost.CostBenchmark;
import io.foreshard.benchmarks.forecast.ForecastBenchmark;
import io.foreshard.benchmarks.growth.ChurnSoak;
import io.foreshard.benchmarks.growth.GrowthBenchmark;
import io.foreshard.benchmarks.jmh.JmhBenchmark;
import io.foreshard.benchmarks.migration.MigrationBenchmark;
import io.foreshard.benchmarks.pipeline.PipelineBenchmark;
import io.foreshard.benchmarks.pipeline.TaskManagersBenchmark;
import io.foreshard.benchmarks.placement.PlacementBenchmark;
import io.foreshard.benchmarks.prefetch.PrefetchBenchmark;
import io.foreshard.benchmarks.results.ResultsBenchmark;
import io.foreshard.benchmarks.shift.ShiftBenchmark;
import io.foreshard.benchmarks.sidecar.SidecarBenchmark;
import io.foreshard.benchmarks.strict.ElementsBenchmark;
import io.foreshard.benchmarks.strict.StrictBenchmark;
import io.foreshard.benchmarks.tables.BulkBenchmark;
import io.foreshard.benchmarks.tables.PauseBenchmark;
import io.foreshard.benchmarks.tables.TablesBenchmark;
import io.foreshard.stack.report.CommandLines;
import io.foreshard.stack.soak.SidecarSoak;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code scripts/bench NAME ...}: one subcommand a benchmark. */
@Command(
        name = "bench",
        description = "Runs a benchmark on this machine and writes the results to files.",
        mixinStandardHelpOptions = true,
        subcommands = {
            AnomalyBenchmark.class,
            ChurnSoak.class,
            CostBenchmark.class,
            ForecastBenchmark.class,
            GrowthBenchmark.class,
            JmhBenchmark.class,
            MigrationBenchmark.class,
            PauseBenchmark.class,
            PipelineBenchmark.class,
            PlacementBenchmark.class,
            PrefetchBenchmark.class,
            ResultsBenchmark.class,
            ShiftBenchmark.class,
            SidecarBenchmark.class,
            SidecarSoak.class,
            StrictBenchmark.class,
            ElementsBenchmark.class,
            TablesBenchmark.class,
            TaskManagersBenchmark.class,
            BulkBenchmark.class
        })
public final class Benchmarks implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no benchmark given");
    }

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return CommandLines.of(new Benchmarks(), CommandLine.ExitCode.USAGE);
    }
}
