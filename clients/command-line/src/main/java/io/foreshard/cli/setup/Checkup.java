package io.foreshard.cli.setup;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.CompactionBound;
import io.foreshard.cli.Deployment;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.JsonTopic;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.configuration.KafkaConfiguration.TopicSettings;
import io.foreshard.configuration.LogField;
import io.foreshard.configuration.NeededServers;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdCheck;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.MemberComparison;
import io.foreshard.controlplane.controls.PartitionRegions;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.logs.AccessRecords;
import io.foreshard.operations.NoAnswer;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.operations.status.ServerChecks;
import io.foreshard.operations.steps.InitSteps;
import io.foreshard.operations.steps.KeyStep;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.workflows.recovery.Examination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Asks every server of a deployment once, and creates what is missing if it shall. One line each. For one thread. */
public abstract class Checkup extends DeploymentCommand {

    private static final Duration CHANGES_KEPT = Duration.ofHours(1);

    private final boolean create;
    private int failures;
    private @Nullable DefaultRule rule;
    private final Map<PartitionId, AsyncPartitionStore> initialized = new TreeMap<>();

    Checkup(boolean create) {
        this.create = create;
    }

    @Command(
            name = "init",
            description =
                    "Creates topics, the default rule and every store, converts stored data for this release, and checks every server.")
    public static final class Init extends Checkup {

        @Option(
                names = "--relocated",
                split = ",",
                paramLabel = "PARTITION",
                description =
                        "Confirms that its server is now in the configured region, although a policy forbids its former one")
        private List<String> relocated = new ArrayList<>();

        Init() {
            super(true);
        }

        @Override
        Set<PartitionId> relocated() {
            return relocated.stream()
                    .map(name -> Deployment.known(deployment.configuration(), name))
                    .collect(Collectors.toSet());
        }
    }

    @Command(
            name = "check",
            description =
                    "Checks every server and its settings, and creates nothing. foreshard status also covers the processes and jobs.")
    public static final class Check extends Checkup {
        Check() {
            super(false);
        }
    }

    Set<PartitionId> relocated() {
        return Set.of();
    }

    @Override
    protected NeededServers neededServers() {
        return NeededServers.KAFKA;
    }

    /** The exit code: 1 if anything has failed or gave no answer. */
    @Override
    protected int run() {
        try (Servers servers = deployment.servers()) {
            if (create) {
                // Scripts run init right after they have started the servers.
                servers.toleratingMissingSteps().waitAfterRefusals(this::printWait);
            }
            checkAll(servers, new ServerChecks(servers));
        }
        return failures == 0 ? 0 : 1;
    }

    private void printWait(String what) {
        err().printf("waiting %s%n", what).flush();
    }

    private void checkAll(Servers servers, ServerChecks checks) {
        ForeshardConfiguration configuration = deployment.configuration();
        attempt("kafka", () -> topics(servers.admin(), checks));
        if (!configuration.accessLogs().equals(AccessLogConfiguration.NONE)) {
            attempt("access logs", () -> mapping(configuration));
        }
        if (configuration.isAnalyzerAlone()) {
            printAssumptions(configuration);
        } else {
            checkStorage(servers, checks);
        }
    }

    private void printAssumptions(ForeshardConfiguration configuration) {
        out().println(
                        "NOTE    no etcd and no partitions: the analyzer runs alone, and an item's home is where it was first used");
        if (configuration.assumesRoundTrips()) {
            out().println("NOTE    no roundTrips: all regions are assumed to be "
                    + DurationText.format(ForeshardConfiguration.ASSUMED_ROUND_TRIP) + " apart");
        }
    }

    private void checkStorage(Servers servers, ServerChecks checks) {
        ForeshardConfiguration configuration = deployment.configuration();
        RuleSetup setup = new RuleSetup(servers, out());
        attempt("etcd", () -> etcd(checks, setup));
        if (failures == 0) {
            policies(new KnownPolicies(servers));
            regions(new PartitionRegions(servers.etcd(), servers.topology()));
        }
        for (PartitionConfiguration partition : configuration.partitions().values()) {
            attempt(
                    "partition " + partition.id(),
                    () -> create
                            ? initialize(partition, setup, checks)
                            : servers.askUnverified(partition.id(), store -> check(partition, store, checks)));
        }
        if (rule != null) {
            takeSteps(servers);
        }
        configuration.caches().forEach((region, cache) -> attempt("cache of " + region, () -> servers.askCache(cache)));
    }

    /** Prints nothing if no step is missing. */
    private void takeSteps(Servers servers) {
        try {
            new InitSteps(servers, initialized, this::printWait)
                    .take(change -> out().printf("CHANGED %s%n", change).flush())
                    .ifPresent(later -> out().println("WARNING keys: " + later));
        } catch (RuntimeException e) {
            fail("steps", e);
        }
    }

    /** Prints nothing if etcd and the topic agree. The processes take policies over too, so {@code init} does not depend on the rights for that. */
    private void policies(KnownPolicies policies) {
        try {
            KnownPolicies.Gaps gaps = create ? policies.repair() : policies.gaps();
            printGap("etcd", gaps.inEtcd());
            printGap("kafka", gaps.inTopic());

        } catch (RuntimeException e) {
            if (create) {
                out().println("WARNING policies: " + e.getMessage());
            } else {
                fail("policies", e);
            }
        }
    }

    /** Prints nothing unless the configuration gives a partition a region that would get around a policy. */
    private void regions(PartitionRegions regions) {
        try {
            regions.refusal(relocated()).ifPresent(refusal -> {
                throw new CommandFailure(refusal);
            });
            if (create) {
                regions.record();
            }
        } catch (RuntimeException e) {
            fail("regions", e);
        }
    }

    private void printGap(String server, List<String> names) {
        if (!names.isEmpty()) {
            out().println(VisibleText.of(
                    create
                            ? "CHANGED " + server + ": it lacked the policies " + names + ", and has them now"
                            : "WARNING " + server + ": it lacks the policies " + names + "; run foreshard init"));
        }
    }

    private void attempt(String subject, Supplier<String> step) {
        try {
            out().println("ok      " + subject + ": " + step.get());
        } catch (RuntimeException e) {
            fail(subject, e);
        }
        out().flush();
    }

    private void fail(String subject, RuntimeException failure) {
        failures++;
        String message = String.valueOf(failure.getMessage());
        String finding = message.startsWith(subject + " ") ? message.substring(subject.length() + 1) : message;
        out().println((NoAnswer.explains(failure) ? "UNKNOWN " : "FAILED  ") + subject + ": " + finding);
    }

    private static String mapping(ForeshardConfiguration configuration) {
        LogField customer = AccessRecords.mappingOf(configuration).customerOrNull();
        return customer == null ? "only Foreshard's own records are read" : "the customer is in " + customer;
    }

    private String etcd(ServerChecks checks, RuleSetup setup) {
        if (create) {
            rule = setup.ofEtcd();
        }
        String found = checks.etcd();
        EtcdClient client = setup.servers().etcd();
        EtcdCheck check = new EtcdCheck(client);
        Stream.concat(check.warnings().stream(), create ? Stream.empty() : check.versionWarnings().stream())
                .forEach(warning -> out().println("WARNING etcd: " + warning));
        if (!create) {
            KeyStep.reminder(client).ifPresent(missing -> out().println("WARNING keys: " + missing));
        }
        return create ? found : found + compareMembers(client);
    }

    /** Only a member that differs fails the check. One that is down does not stop etcd, and scripts rely on the exit code meanwhile. */
    private String compareMembers(EtcdClient client) {
        MemberComparison members = MemberComparison.of(client);
        members.doubts().forEach(doubt -> out().println("WARNING etcd: " + doubt));
        if (!members.differences().isEmpty()) {
            throw new CommandFailure(String.join("; ", members.differences()));
        }
        if (!members.doubts().isEmpty()) {
            return "; its members could not all be compared";
        }
        return members.size() > 1 ? "; its " + members.size() + " members have the same hash" : "";
    }

    private String check(PartitionConfiguration partition, PartitionStore store, ServerChecks checks) {
        Stream.concat(store.warnings().stream(), checks.lostWrites(store.id()).stream())
                .forEach(warning -> out().println("WARNING partition " + store.id() + ": it " + warning));
        return checks.partition(partition);
    }

    private String initialize(PartitionConfiguration partition, RuleSetup setup, ServerChecks checks) {
        if (rule == null) {
            throw new CommandFailure("not initialized: etcd gave no rule");
        }
        AsyncPartitionStore store = setup.servers().openUnverified(partition.id());
        Examination examination = Examination.of(setup.servers().etcd(), partition, store);
        if (examination.proof().partition().isPresent()) {
            examination.requireUsable();
        }
        setup.initialize(store, rule);
        initialized.put(partition.id(), store);
        if (examination.verdict() != StoreVerdict.CURRENT && examination.verdict() != StoreVerdict.RESTARTED) {
            out().println("WARNING partition " + store.id()
                    + ": it is older or newer than etcd assumes; run foreshard reconcile");
        }
        return checks.contents(partition, store);
    }

    private String topics(Admin admin, ServerChecks checks) {
        if (!create) {
            String found = checks.kafka();
            settings(admin, checks);
            return found;
        }
        Set<String> missing = checks.missingTopics();
        create(admin, checks, missing);
        settings(admin, checks);
        String map = deployment.topicName(Topic.SHARD_MAP);
        if (CompactionBound.ensure(admin, checks, map).isEmpty()) {
            out().println("WARNING kafka: max.compaction.lag.ms of topic " + map
                    + " could not be set, so the keys of erased customers may stay there");
        }
        return checks.topics().size() + " topics" + (missing.isEmpty() ? "" : ", created " + missing);
    }

    /** Repairs what loses records in a compacted topic, if it shall; the rest is for the operator to judge. */
    private void settings(Admin admin, ServerChecks checks) {
        KafkaConfiguration kafka = deployment.configuration().kafka();
        Map<Topic, ConfigResource> resources = new EnumMap<>(Topic.class);
        for (Topic topic : Topic.values()) {
            resources.put(topic, new ConfigResource(ConfigResource.Type.TOPIC, kafka.name(topic)));
        }
        Map<ConfigResource, Config> settings = checks.askKafka(
                "DescribeConfigs",
                () -> admin.describeConfigs(resources.values()).all());
        Map<String, TopicDescription> descriptions = checks.askKafka(
                "Describe",
                () -> admin.describeTopics(
                                Arrays.stream(Topic.values()).map(kafka::name).toList())
                        .allTopicNames());
        TopicSettingsCheck check = new TopicSettingsCheck(
                kafka,
                checks.askKafka("Describe", () -> admin.describeCluster().nodes())
                        .size());
        List<String> losses = new ArrayList<>();
        resources.forEach((topic, resource) -> {
            Config present = Objects.requireNonNull(settings.get(resource));
            if (create && topic.compacted() && TopicSettingsCheck.losesRecords(topic, present)) {
                compact(admin, checks, resource);
            } else {
                check.loss(topic, present).ifPresent(losses::add);
            }
            check.warnings(topic, Objects.requireNonNull(descriptions.get(kafka.name(topic))), present)
                    .forEach(warning -> out().println("WARNING kafka: " + warning));
        });
        if (!losses.isEmpty()) {
            throw new CommandFailure(String.join("; ", losses));
        }
    }

    private void compact(Admin admin, ServerChecks checks, ConfigResource topic) {
        AlterConfigOp compact =
                new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
        checks.askKafka(
                "AlterConfigs",
                () -> admin.incrementalAlterConfigs(Map.of(topic, List.of(compact)))
                        .all());
        out().println("CHANGED kafka: topic " + topic.name()
                + " has cleanup.policy=compact now; what it lost before is not back, so run"
                + " 'foreshard reload' again if you had");
    }

    private void create(Admin admin, ServerChecks checks, Collection<String> missing) {
        KafkaConfiguration kafka = deployment.configuration().kafka();
        List<NewTopic> topics = new ArrayList<>();
        Arrays.stream(Topic.values()).forEach(topic -> topics.add(newTopic(kafka.name(topic), topic)));
        deployment
                .configuration()
                .accessLogs()
                .allTopics()
                .forEach(name -> topics.add(newTopic(name, Topic.ACCESS_LOGS)));
        JsonTopic.enabledIn(deployment.configuration())
                .forEach(topic -> topics.add(newTopic(topic.nameIn(kafka), topic.original())));
        topics.removeIf(topic -> !missing.contains(topic.name()));
        try {
            TopicCreation.create(admin, topics);
        } catch (KafkaException e) {
            throw checks.kafkaFailure("Create", e);
        }
    }

    private NewTopic newTopic(String name, Topic topic) {
        TopicSettings settings = deployment.configuration().kafka().settings(topic);
        return new NewTopic(name, settings.partitions(), settings.replicationFactor()).configs(configs(topic));
    }

    /** Sidecars begin at the end of the change log, so old changes are of no use to anybody. */
    private static Map<String, String> configs(Topic topic) {
        return topic == Topic.ITEM_CHANGES
                ? Map.of("cleanup.policy", "delete", "retention.ms", String.valueOf(CHANGES_KEPT.toMillis()))
                : Map.of("cleanup.policy", topic.compacted() ? "compact" : "delete");
    }
}
