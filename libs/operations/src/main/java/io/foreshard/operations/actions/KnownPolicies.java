package io.foreshard.operations.actions;

import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.PublishedPolicies;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.workflows.policies.PolicyTopic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** Reads and changes the placement policies, which etcd and their topic both hold. Thread-safe; calls block. */
public final class KnownPolicies {

    private final Servers servers;
    private final PolicyTopic topic;

    /**
     * The newest policies that either server has.
     *
     * @param byId the policies that are set, by name
     * @param unreadable a line for each record that no process can use
     * @param lacksStep whether {@code foreshard init} has yet to convert etcd, and may report policies that are lost
     * @param unread why one of the two servers was not read
     */
    public record Content(
            SortedMap<String, PlacementPolicy> byId, List<String> unreadable, boolean lacksStep, List<String> unread) {

        /** Returns the policies as the processes apply them. */
        public PolicySet toPolicySet() {
            PolicySet policies = new PolicySet();
            policies.replaceAll(
                    byId.values().stream().map(PoliciesInForce::toPolicy).toList());
            return policies;
        }

        /** Returns a line for each reason why there may be other policies than these. */
        public List<String> doubts() {
            return unread.stream()
                    .map(why -> "there may be newer policies: " + why)
                    .map(VisibleText::of)
                    .toList();
        }
    }

    /** The names of the policies whose newest version a server lacks. */
    public record Gaps(List<String> inEtcd, List<String> inTopic) {}

    private record Copies(StoredPolicies stored, PublishedPolicies published) {

        PolicyVersions newest() {
            return stored.versions().importing(published);
        }

        Gaps gaps() {
            return new Gaps(names(newest().newerThan(stored.versions())), names(published.lacking(newest())));
        }

        private static List<String> names(List<PolicyVersion> versions) {
            return versions.stream().map(PolicyVersion::name).toList();
        }
    }

    public KnownPolicies(Servers servers) {
        this.servers = servers;
        this.topic = servers.keep(new PolicyTopic(servers.configuration().kafka(), servers.from()));
    }

    /** @throws OperationException if neither server can give all policies */
    public Content read() {
        List<String> unread = new ArrayList<>();
        StoredPolicies stored = StoredPolicies.NOTHING;
        try {
            stored = register().read();
        } catch (ControlPlaneException e) {
            unread.add(String.valueOf(e.getMessage()));
        }
        PolicyTopic.Content published = new PolicyTopic.Content(new PublishedPolicies(), List.of());
        try {
            published = readTopic();
        } catch (KafkaException e) {
            unread.add(String.valueOf(e.getMessage()));
            if (!stored.complete()) {
                throw OperationException.unavailable(String.join("; ", unread), e);
            }
        }
        PolicyVersions newest = stored.versions().importing(published.policies());
        return new Content(PolicyJson.parseAll(newest), published.unreadable(), stored.lacksStep(), unread);
    }

    /**
     * Sets a policy in both servers, or removes it if it is absent. The topic comes first, so that the planner has every version that etcd has.
     *
     * @return the revision that the processes have to obey
     */
    public long change(String name, @Nullable PlacementPolicy policy) {
        Copies copies;
        try {
            copies = readBoth();
        } catch (ControlPlaneException | KafkaException e) {
            throw OperationException.unavailable("nothing was changed: " + e.getMessage(), e);
        }
        PolicyVersions before = copies.newest();
        PolicyVersion next = before.change(name, policy == null ? null : PolicyJson.text(policy), Instant.now());
        try {
            return write(copies, before.with(List.of(next)));
        } catch (ControlPlaneException | KafkaException e) {
            throw OperationException.unavailable("the change may have been made, so repeat it: " + e.getMessage(), e);
        }
    }

    public Gaps gaps() {
        return readBoth().gaps();
    }

    /** Gives each server what only the other one has, and returns what that was. */
    public Gaps repair() {
        Copies copies = readBoth();
        long unused = write(copies, copies.newest());
        return copies.gaps();
    }

    private Copies readBoth() {
        StoredPolicies stored = register().read();
        return new Copies(stored, readTopic().policies());
    }

    private PolicyTopic.Content readTopic() {
        servers.brokers().requireListening();
        return topic.read();
    }

    private long write(Copies copies, PolicyVersions versions) {
        topic.publish(copies.published().lacking(versions));
        return register().store(copies.stored(), versions, true).revision();
    }

    private PolicyRegister register() {
        return new PolicyRegister(servers.etcd());
    }

    /** Puts a policy into words. */
    public static Policy describe(PlacementPolicy policy) {
        List<String> regions = policy.getInheritsResidency() ? null : policy.getAllowedRegions();
        String pin = policy.getInheritsResidency() ? null : policy.getPinnedPartition();
        List<String> demands = new ArrayList<>();
        if (regions != null) {
            demands.add("only in " + String.join(", ", regions));
        }
        if (pin != null) {
            demands.add("pinned to " + pin);
        }
        if (policy.getExcluded()) {
            demands.add("neither moved nor prefetched");
        }
        Double threshold = policy.getScoreThreshold();
        if (threshold != null) {
            demands.add("moved from score " + threshold);
        }
        Long cooldown = policy.getCooldownMillis();
        if (cooldown != null) {
            demands.add("cooldown " + DurationText.format(Duration.ofMillis(cooldown)));
        }
        if (policy.getInheritsResidency()) {
            demands.add("regions and pin of wider policies");
        }
        return new Policy(
                policy.getId(),
                policy.getCustomerPattern(),
                policy.getItemPattern(),
                regions == null ? null : List.copyOf(regions),
                pin,
                policy.getExcluded(),
                policy.getUpdatedAt() == 0 ? null : Instant.ofEpochMilli(policy.getUpdatedAt()),
                demands.isEmpty() ? "no demand" : String.join(", ", demands));
    }
}
