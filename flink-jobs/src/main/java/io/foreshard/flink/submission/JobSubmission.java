package io.foreshard.flink.submission;

import io.foreshard.configuration.ConfigurationException;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.flink.topics.JobWiring;
import io.foreshard.runtime.VersionProvider;
import io.foreshard.schemas.codec.SchemaPublisher;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicChecks;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * The main method of a job: arguments, configuration, schemas, graph, submission. It never ends the JVM, since Flink's CLI, a
 * web page or a test may be around it; failures are thrown as {@link JobRefusedException}.
 */
public final class JobSubmission {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private JobSubmission() {}

    /** Submits the job to the environment that Flink provides, with these arguments. */
    public static void run(JobDescription job, String... arguments) throws Exception {
        JobArguments given = new JobArguments();
        CommandLine commandLine = VersionProvider.on(new CommandLine(given).setCommandName(job.name()));
        CommandSpec spec = commandLine.getCommandSpec();
        spec.usageMessage().description(job.purpose());
        if (parse(commandLine, arguments)) {
            return;
        }
        try {
            submit(job, given, commandLine);
        } catch (ConfigurationException e) {
            throw new JobRefusedException(e.getMessage(), e);
        }
    }

    /** Whether the arguments only asked for help, which is printed. */
    private static boolean parse(CommandLine commandLine, String... arguments) {
        try {
            commandLine.parseArgs(arguments);
        } catch (ParameterException e) {
            throw new JobRefusedException(e.getMessage() + " (--help shows the options)", e);
        }
        return CommandLine.printHelpIfRequested(commandLine.getParseResult());
    }

    private static void submit(JobDescription job, JobArguments given, CommandLine commandLine) throws Exception {
        ForeshardConfiguration configuration = given.load();
        StreamExecutionEnvironment environment =
                StreamExecutionEnvironment.getExecutionEnvironment(new Configuration());
        if (given.plan) {
            assemble(job, configuration, given.delivery, environment);
            commandLine.getOut().println(environment.getExecutionPlan());
            return;
        }
        ClusterFit.warnings(environment.getConfiguration())
                .forEach(warning -> commandLine.getErr().println("WARNING " + warning));
        given.takePartitions(configuration.kafka(), prepareTopics(configuration));
        assemble(job, given.load(), given.delivery, environment);
        commandLine.getErr().println(job.name() + " gets parallelism " + environment.getParallelism());
        environment.execute(job.name());
    }

    /** Announces the schemas. @return how many partitions each topic has */
    private static Map<String, Integer> prepareTopics(ForeshardConfiguration configuration) {
        KafkaConfiguration kafka = configuration.kafka();
        Map<String, String> client = JobWiring.clientProperties(configuration);
        Map<String, Integer> partitions = TopicChecks.requireExisting(
                client, Arrays.stream(Topic.values()).map(kafka::name).toList(), TIMEOUT);
        TopicChecks.reportUnlessCompacted(client, kafka.name(Topic.PLACEMENT_POLICIES), TIMEOUT);
        SchemaPublisher.publish(client, kafka.name(Topic.SCHEMAS), Topic.schemas(), TIMEOUT);
        return partitions;
    }

    /** Puts a job together in an environment, which is then to be executed. */
    public static JobWiring assemble(
            JobDescription job,
            ForeshardConfiguration configuration,
            DeliveryGuarantee delivery,
            StreamExecutionEnvironment environment) {
        Duration checkpointInterval = job.checkpointInterval().apply(configuration);
        if (delivery == DeliveryGuarantee.EXACTLY_ONCE) {
            requireCommitInTime(checkpointInterval);
        }
        int parallelism = ClusterFit.submittedParallelism(environment.getConfiguration())
                .orElseGet(() -> job.parallelism().apply(configuration));
        JobDefaults.apply(environment, parallelism, checkpointInterval);
        JobWiring wiring = new JobWiring(environment, configuration, job.id(), delivery);
        job.graph().accept(wiring);
        wiring.finish();
        return wiring;
    }

    /** Results of a checkpoint are committed after it; a broker has dropped them if that takes too long. */
    private static void requireCommitInTime(Duration checkpointInterval) {
        Duration most = JobWiring.TRANSACTION_TIMEOUT.minus(JobDefaults.CHECKPOINT_TIMEOUT);
        if (checkpointInterval.compareTo(most) >= 0) {
            throw new JobRefusedException("the checkpoint interval is " + checkpointInterval.toMinutes()
                    + " minutes; expected below " + most.toMinutes()
                    + " with --delivery exactly-once, since Kafka drops results that are committed later");
        }
    }
}
