package io.foreshard.cli.policy;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Deployment;
import io.foreshard.cli.Publication;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.placement.AllowedHomes;
import io.foreshard.core.placement.PolicySet;
import io.foreshard.operations.KnownPolicies;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/** The topic {@code placement-policies}, as commands read and write it. For one thread. */
public final class PolicyRecords {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Deployment deployment;
    private final String topic;

    public PolicyRecords(Deployment deployment) {
        this.deployment = deployment;
        this.topic = deployment.topicName(Topic.PLACEMENT_POLICIES);
    }

    /**
     * What the topic holds now.
     *
     * @param byId the policies in force, by name
     * @param unreadable a line for each record that no process can use
     */
    public record Content(SortedMap<String, PlacementPolicy> byId, List<String> unreadable) {

        /** The same as processes apply it. */
        public PolicySet toPolicySet() {
            return new KnownPolicies.Content(byId, unreadable).toPolicySet();
        }

        /**
         * A line for each narrower policy that allows what a wider one forbids.
         *
         * @param name only exemptions by or from this policy; empty for all
         */
        List<String> exemptions(ForeshardConfiguration configuration, String name) {
            return toPolicySet().exemptions(new AllowedHomes(configuration.toTopology())).stream()
                    .filter(one -> name.isEmpty()
                            || name.equals(one.narrow().id())
                            || name.equals(one.wide().id()))
                    .map(PolicyText::exemption)
                    .toList();
        }

        /** @throws CommandFailure naming those that exist, if there is none of this name */
        PlacementPolicy require(String name) {
            return Optional.ofNullable(byId.get(name))
                    .orElseThrow(() -> new CommandFailure("no policy '" + name + "'; "
                            + (byId.isEmpty() ? "there is none" : "there are " + byId.keySet())));
        }
    }

    /** Reads the whole topic. */
    public Content read() {
        try (Servers servers = deployment.servers()) {
            KnownPolicies.Content content = new KnownPolicies(servers).read();
            return new Content(content.byId(), content.unreadable());
        } catch (KafkaException | OperationException e) {
            throw new CommandFailure("topic '" + topic + "' cannot be read: " + e.getMessage(), e);
        }
    }

    /** Publishes a policy; returns when Kafka has it. */
    void publish(PlacementPolicy policy) {
        requireCompaction();
        Publication.send(
                deployment, Topic.PLACEMENT_POLICIES, RecordKeys.of(policy), PlacementPolicy.class, List.of(policy));
    }

    /** Kafka deletes the records of other topics after some days, and the policies would end without anybody's decision. */
    private void requireCompaction() {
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
                    "the settings of topic '" + topic + "' cannot be read, nothing was changed: " + cause.getMessage()
                            + "; if it does not exist, run foreshard init",
                    e);
        }
    }
}
