package io.foreshard.cli.policy;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Deployment;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/** The policies, as commands read and change them. For one thread. */
public final class PolicyRecords {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Deployment deployment;
    private final String topic;

    public PolicyRecords(Deployment deployment) {
        this.deployment = deployment;
        this.topic = deployment.topicName(Topic.PLACEMENT_POLICIES);
    }

    /** The policies as they are now. */
    public record Content(KnownPolicies.Content known) {

        public SortedMap<String, PlacementPolicy> byId() {
            return known.byId();
        }

        /** The same as processes apply it. */
        public PolicySet toPolicySet() {
            return known.toPolicySet();
        }

        /**
         * A line for each policy and each other one from which it exempts its items.
         *
         * @param name only exemptions by or from this policy; empty for all
         */
        List<String> exemptions(String name) {
            return byId().values().stream()
                    .map(PoliciesInForce::toPolicy)
                    .flatMap(policy -> policy.exemptFrom().stream()
                            .sorted()
                            .filter(lifted -> name.isEmpty() || name.equals(policy.id()) || name.equals(lifted))
                            .map(lifted -> PolicyText.exemption(policy, lifted)))
                    .toList();
        }

        /** @throws CommandFailure naming those that exist, if there is none of this name */
        PlacementPolicy require(String name) {
            return Optional.ofNullable(byId().get(name))
                    .orElseThrow(() -> new CommandFailure("no policy '" + name + "'; "
                            + (byId().isEmpty() ? "there is none" : "there are " + byId().keySet())
                            + known.doubts().stream().map(doubt -> "; " + doubt).collect(Collectors.joining())));
        }
    }

    public Content read() {
        try (Servers servers = deployment.servers()) {
            return new Content(new KnownPolicies(servers).read());
        } catch (OperationException e) {
            throw new CommandFailure("the policies are not known: " + e.getMessage(), e);
        }
    }

    /** Kafka deletes the records of other topics after some days, and the planner would miss the policies. */
    void requireCompaction() {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = Admin.create(deployment.kafka())) {
            var settings = admin.describeConfigs(List.of(resource)).all().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            String cleanup = Optional.ofNullable(settings.get(resource))
                    .map(config -> config.get(TopicConfig.CLEANUP_POLICY_CONFIG))
                    .map(ConfigEntry::value)
                    .orElse("unknown");
            if (!cleanup.equals(TopicConfig.CLEANUP_POLICY_COMPACT)) {
                throw new CommandFailure("topic '" + topic + "' has cleanup.policy=" + cleanup
                        + ", so Kafka would delete the policy after a while; set it to compact first");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted; nothing was changed", e);
        } catch (ExecutionException | TimeoutException | KafkaException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new CommandFailure(
                    "the settings of topic '" + topic + "' cannot be read, nothing was changed: "
                            + Objects.requireNonNullElse(cause.getMessage(), "no answer in time")
                            + "; if it does not exist, run foreshard init",
                    e);
        }
    }
}
