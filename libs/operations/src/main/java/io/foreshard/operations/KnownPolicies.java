package io.foreshard.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.PoliciesInForce;
import io.foreshard.core.placement.PolicySet;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Reads the topic {@code placement-policies}: all of it at the first call, and afterwards what is new. Thread-safe. */
public final class KnownPolicies {

    private final Servers servers;
    private final TopicTail tail = new TopicTail(Long.MAX_VALUE);
    private final SortedMap<String, PlacementPolicy> byId = new TreeMap<>();
    private final SortedMap<String, String> unreadable = new TreeMap<>();

    /**
     * What the topic holds.
     *
     * @param byId the policies in force, by name
     * @param unreadable a line for each record that no process can use
     */
    public record Content(SortedMap<String, PlacementPolicy> byId, List<String> unreadable) {

        /** Returns the policies as the processes apply them. */
        public PolicySet toPolicySet() {
            PolicySet policies = new PolicySet();
            policies.replaceAll(
                    byId.values().stream().map(PoliciesInForce::toPolicy).toList());
            return policies;
        }
    }

    public KnownPolicies(Servers servers) {
        this.servers = servers;
    }

    public synchronized Content read() {
        servers.scan(Topic.PLACEMENT_POLICIES, policies -> {
            RecordCodec<PlacementPolicy> codec = RecordCodec.of(PlacementPolicy.class, policies.schemas());
            tail.readNew(policies, Instant.EPOCH, () -> {}, record -> take(record, codec));
        });
        return new Content(new TreeMap<>(byId), List.copyOf(unreadable.values()));
    }

    private void take(ConsumerRecord<byte[], byte[]> record, RecordCodec<PlacementPolicy> codec) {
        String key = record.key() == null ? "" : new String(record.key(), UTF_8);
        unreadable.remove(key);
        if (record.value() == null) {
            byId.remove(key);
            return;
        }
        Consumer<String> refuse = why -> unreadable.put(
                key, "record " + record.offset() + " with key '" + VisibleText.of(key) + "' has no effect: " + why);
        codec.tryDecode(record.value())
                .ifDecodedOrElse(policy -> take(policy, refuse), rejected -> refuse.accept(rejected.detail()));
    }

    private void take(PlacementPolicy policy, Consumer<String> refuse) {
        if (policy.getDeleted()) {
            byId.remove(policy.getId());
            return;
        }
        try {
            var unused = PoliciesInForce.toPolicy(policy);
            byId.put(policy.getId(), policy);
        } catch (IllegalArgumentException e) {
            refuse.accept(String.valueOf(e.getMessage()));
        }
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
