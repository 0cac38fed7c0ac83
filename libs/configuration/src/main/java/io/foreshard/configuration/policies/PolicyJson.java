package io.foreshard.configuration.policies;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.schemas.PlacementPolicy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts a policy to the text that etcd keeps, and back. The text can be read without the topic of schemas, and equal policies have equal texts. */
public final class PolicyJson {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String EXEMPT_FROM = "exemptFrom";

    private PolicyJson() {}

    /**
     * A process of release 0.6 passes a version on without its exemptions. Of two texts with one version the greater counts, so the exemptions stand where
     * they make the text greater.
     *
     * @throws IllegalArgumentException if no process could apply the policy
     */
    public static String text(PlacementPolicy policy) {
        var unused = PoliciesInForce.toPolicy(policy);
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("id", policy.getId());
        fields.put(EXEMPT_FROM, policy.getExemptFrom());
        policy.getSchema().getFields().forEach(field -> fields.put(field.name(), policy.get(field.pos())));
        fields.remove(EXEMPT_FROM, null);
        return JSON.valueToTree(fields).toString();
    }

    /** Returns the text without the fields of later releases. */
    public static String normalized(String text) {
        return text(parse(text));
    }

    /** @throws IllegalArgumentException if the text is no policy */
    public static PlacementPolicy parse(String text) {
        JsonNode node = tree(text);
        return PlacementPolicy.newBuilder()
                .setId(node.required("id").asText())
                .setCustomerPattern(node.required("customerPattern").asText())
                .setItemPattern(node.required("itemPattern").asText())
                .setAllowedRegions(
                        optional(node, "allowedRegions").map(PolicyJson::texts).orElse(null))
                .setPinnedPartition(
                        optional(node, "pinnedPartition").map(JsonNode::asText).orElse(null))
                .setExcluded(node.path("excluded").asBoolean())
                .setScoreThreshold(
                        optional(node, "scoreThreshold").map(JsonNode::asDouble).orElse(null))
                .setCooldownMillis(
                        optional(node, "cooldownMillis").map(JsonNode::asLong).orElse(null))
                .setMovesPerMinute(
                        optional(node, "movesPerMinute").map(JsonNode::asLong).orElse(null))
                .setUpdatedAt(node.path("updatedAt").asLong())
                .setInheritsResidency(node.path("inheritsResidency").asBoolean())
                .setExemptFrom(
                        optional(node, EXEMPT_FROM).map(PolicyJson::texts).orElse(null))
                .build();
    }

    /** Returns the policies that have not been removed, by name. */
    public static SortedMap<String, PlacementPolicy> parseAll(PolicyVersions versions) {
        SortedMap<String, PlacementPolicy> policies = new TreeMap<>();
        versions.byName()
                .forEach((name, version) -> version.content().ifPresent(text -> policies.put(name, parse(text))));
        return policies;
    }

    private static JsonNode tree(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the policy is no JSON: " + e.getOriginalMessage(), e);
        }
    }

    private static Optional<JsonNode> optional(JsonNode node, String field) {
        return node.hasNonNull(field) ? Optional.of(node.get(field)) : Optional.empty();
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(element -> texts.add(element.asText()));
        return texts;
    }
}
