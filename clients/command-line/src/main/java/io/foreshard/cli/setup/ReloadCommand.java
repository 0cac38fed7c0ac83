package io.foreshard.cli.setup;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.cli.JobTimeout;
import io.foreshard.cli.Publication;
import io.foreshard.configuration.LiveParameters;
import io.foreshard.configuration.StartOptions;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.members.RunningService;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.AnalyzerParameters;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "reload",
        description = {
            "Sends the running analyzer the configured round trips, time zones, partitions,"
                    + " readWeight, writeWeight and demandFloor.",
            "It applies, also after restarts, until the next reload or --end.",
            "It then names each changed option that a job, an executor or a sidecar takes only at a restart."
        })
public final class ReloadCommand extends DeploymentCommand {

    @Option(names = "--end", description = "The analyzer returns to what it was started with")
    private boolean end;

    /** The default is short, because scripts also reload while the jobs are stopped. */
    @Mixin
    private JobTimeout timeout = new JobTimeout(Duration.ofSeconds(3));

    @Override
    protected int run() {
        Duration answerTimeout = timeout.duration(this);
        AnalyzerParameters parameters = AnalyzerParameters.newBuilder(
                        LiveParameters.of(deployment.configuration()).toRecord(Instant.now()))
                .setEnded(end)
                .build();
        byte[] key = RecordKeys.of(parameters);
        Publication.send(deployment, Topic.ANALYZER_PARAMETERS, key, AnalyzerParameters.class, List.of(parameters));
        out().println(end ? "the analyzer returns to what it was started with" : "sent to the analyzer: " + parameters);
        if (!end) {
            printRestarts(answerTimeout);
        }
        return 0;
    }

    /** The parameters have been sent by now, so a failure does not change the exit code. */
    private void printRestarts(Duration answerTimeout) {
        RestartNotes notes = new RestartNotes(deployment.configuration());
        compareJobs(notes, answerTimeout);
        compareServices(notes, answerTimeout);
        out().println("Addresses, prefixes, logins, certificates and kafka.properties were not compared.");
    }

    private void compareJobs(RestartNotes notes, Duration answerTimeout) {
        try (Servers servers = deployment.servers()) {
            JobQueries queries = new JobQueries(servers, answerTimeout);
            Map<ReportingJob, CustomerReport> replies = queries.probe();
            for (ReportingJob job : JobQueries.JOBS) {
                CustomerReport reply = replies.get(job);
                if (reply == null) {
                    print(RestartNotes.unknown("the " + JobQueries.nameOf(job), "It " + queries.silence()));
                } else {
                    print(notes.ofJob(job, new StartOptions(reply.getOptions())));
                }
            }
        } catch (RuntimeException e) {
            print(RestartNotes.unknown("the jobs", "Asking them failed: " + OperationException.describe(e)));
        }
    }

    private void compareServices(RestartNotes notes, Duration answerTimeout) {
        try (EtcdClient etcd = EtcdClient.open(
                ConfiguredEtcd.options(deployment.configuration().etcd(), deployment.region())
                        .withCallTimeout(answerTimeout))) {
            print(notes.ofExecutors(RunningService.executors(etcd)));
            print(notes.ofSidecars(RunningService.sidecars(etcd)));
        } catch (RuntimeException e) {
            print(RestartNotes.unknown(
                    "executors and sidecars", "Asking etcd failed: " + OperationException.describe(e)));
        }
    }

    private void print(List<String> lines) {
        lines.forEach(line -> out().println(VisibleText.of(line)));
    }
}
