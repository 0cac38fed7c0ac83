package io.foreshard.flink.submission;

import io.foreshard.configuration.ConfigurationException;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.JsonTopic;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.flink.topics.JobPace;
import io.foreshard.flink.topics.JobWiring;
import io.foreshard.flink.topics.LocalSecrets;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.VersionProvider;
import io.foreshard.schemas.codec.SchemaPublisher;
import io.foreshard.schemas.codec.SchemaUnavailableException;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicChecks;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * The main method of a job: arguments, configuration, schemas, graph, submission. It never ends the JVM, since Flink's CLI, a
 * web page or a test may be around it; failures are thrown as {@link JobRefusedException}.
 */
public final class JobSubmission {

    private static final Logger LOG = LoggerFactory.getLogger(JobSubmission.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Backoff PAUSES = Backoff.doubling(Duration.ofSeconds(1), Duration.ofSeconds(15));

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
        List<String> secrets = given.source().secretSettings();
        if (!secrets.isEmpty()) {
            throw new JobRefusedException("Flink would show and store what --set gives for " + secrets
                    + "; put secrets into foreshard.yaml, or into files that it names");
        }
        StreamExecutionEnvironment environment = StreamExecutionEnvironment.getExecutionEnvironment();
        if (given.plan) {
            assemble(job, given.source().load(job.servers()), given.delivery, environment);
            commandLine.getOut().println(environment.getExecutionPlan());
            return;
        }
        JobWiring wiring = ClusterFit.isApplication(environment.getConfiguration())
                ? prepareUntilDone(job, given)
                : prepare(job, given);
        ClusterFit.warnings(wiring.environment().getConfiguration())
                .forEach(warning -> commandLine.getErr().println("WARNING " + warning));
        commandLine
                .getErr()
                .println(
                        job.name() + " gets parallelism " + wiring.environment().getParallelism());
        wiring.environment().execute(job.name());
    }

    /**
     * An application's job manager runs {@code main} again after each failover. If that fails, Flink ends the application and forgets its checkpoints. So
     * every obstacle is waited out, also one that an operator has to remove.
     */
    private static JobWiring prepareUntilDone(JobDescription job, JobArguments given) throws InterruptedException {
        for (long attempts = 1; ; attempts++) {
            try {
                return prepare(job, given);
            } catch (KafkaException
                    | SchemaUnavailableException
                    | ConfigurationException
                    | JobRefusedException
                    | UncheckedIOException e) {
                LOG.warn(
                        "{} cannot start yet, and keeps trying: {}{}",
                        job.name(),
                        e.getMessage(),
                        e.getCause() == null ? "" : " (" + e.getCause() + ")");
            }
            Thread.sleep(PAUSES.after(attempts).toMillis());
        }
    }

    private static JobWiring prepare(JobDescription job, JobArguments given) {
        ForeshardConfiguration configuration = given.source().load(job.servers());
        LocalSecrets secrets = given.source();
        given.takePartitions(configuration.kafka(), prepareTopics(configuration));
        return assemble(
                job,
                given.source().load(job.servers()),
                given.delivery,
                StreamExecutionEnvironment.getExecutionEnvironment(),
                secrets);
    }

    /** Announces the schemas. @return how many partitions each topic has */
    private static Map<String, Integer> prepareTopics(ForeshardConfiguration configuration) {
        KafkaConfiguration kafka = configuration.kafka();
        Map<String, String> client = JobWiring.clientProperties(configuration);
        List<String> names = Stream.concat(
                        Arrays.stream(Topic.values()).map(kafka::name),
                        JsonTopic.enabledIn(configuration).stream().map(topic -> topic.nameIn(kafka)))
                .toList();
        Map<String, Integer> partitions = TopicChecks.requireExisting(client, names, TIMEOUT);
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
        return assemble(job, configuration, delivery, environment, LocalSecrets.NONE);
    }

    private static JobWiring assemble(
            JobDescription job,
            ForeshardConfiguration configuration,
            DeliveryGuarantee delivery,
            StreamExecutionEnvironment environment,
            LocalSecrets secrets) {
        Duration checkpointInterval = job.checkpointInterval().apply(configuration);
        if (delivery == DeliveryGuarantee.EXACTLY_ONCE) {
            requireCommitInTime(checkpointInterval);
        }
        int parallelism = ClusterFit.submittedParallelism(environment.getConfiguration())
                .orElseGet(() -> job.parallelism().apply(configuration));
        JobDefaults.apply(environment, parallelism, checkpointInterval, JobPace.of(configuration));
        JobWiring wiring = new JobWiring(environment, configuration, job.id(), delivery, secrets);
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
