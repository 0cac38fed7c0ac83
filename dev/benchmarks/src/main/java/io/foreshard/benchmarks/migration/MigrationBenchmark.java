package io.foreshard.benchmarks.migration;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Servers;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.report.Report;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Migrations by real executors: their throughput, and what they cost the clients of their items. */
@Command(
        name = "migration",
        description = {
            "Starts its own etcd, Kafka, executors and two durable partition stores, and writes the items. The executors "
                    + "have the product's defaults, except that there is no control group.",
            "Saturated: the migration of all items is requested together, and measured until all have moved. With many "
                    + "--items this shows the sustained rate; slowest_10_s is the rate in the worst ten seconds. "
                    + "settled_after_s is how much later the work that follows the moves is done, which the costs include. "
                    + "etcd_txn_per_migration and etcd_writes_per_migration come from etcd's own counters: "
                    + "transactions of any kind, and proposals to the Raft log.",
            "Steady: as many other items move at a fixed rate while writers write them; cores says who has used the CPU. "
                    + "writer_dip is what "
                    + "they lose, and write_us how long a write takes, before and during the moves. frozen_ms is "
                    + "how long the executors froze the items. pause_ms is how long a migration blocked the client of "
                    + "its item, from the first refused call to the next accepted write, measured by clients that "
                    + "send a call every five milliseconds, for a sample of the migrations; pause_round_trips is "
                    + "the same in added round trips. control_dip is what the writers lose without any move, beside a thread "
                    + "that only uses as much CPU as the moves have added in executors, etcd and Kafka."
        },
        sortOptions = false)
public final class MigrationBenchmark extends BenchmarkCommand {

    @Mixin
    private MigrationPlan plan = new MigrationPlan();

    @Option(names = "--out", required = true, description = "output: the results as JSON")
    private Path out = Path.of("");

    @Override
    protected void run(ProgressLog progress) throws Exception {
        plan.check();
        try (TemporaryFolder folder = TemporaryFolder.create("migration");
                Servers servers = new Servers(folder.path())) {
            Deployment deployment = new Deployment(plan, servers, folder.path());
            HomeClient client = servers.opened(new HomeClient(deployment.configuration()));
            Moves moves = servers.opened(new Moves(deployment.configuration()));
            Report.writeJson(new MigrationRun(plan, deployment, client, moves, progress).measure(), out);
        }
    }
}
