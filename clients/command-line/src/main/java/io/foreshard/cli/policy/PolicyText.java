package io.foreshard.cli.policy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.Region;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.operations.actions.Policy;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import java.io.UncheckedIOException;
import java.util.stream.Collectors;

/** Policies as people and programs read them. */
final class PolicyText {

    static final ObjectMapper JSON = new ObjectMapper();

    private PolicyText() {}

    /** One line: for whom, and what. */
    static String line(PlacementPolicy policy) {
        return VisibleText.of(
                policy.getId() + ": " + scope(PoliciesInForce.toPolicy(policy)) + ": " + Policy.demandsOf(policy));
    }

    static String exemption(OperatorPolicy policy, String lifted) {
        return VisibleText.of("exempt from " + lifted + ": " + scope(policy) + ", by policy " + policy.id() + ": "
                + residency(policy));
    }

    /** The items that a policy matches. */
    static String scope(OperatorPolicy policy) {
        return "customers " + policy.customerPattern()
                + (policy.itemPattern().equals("*") ? "" : ", items " + policy.itemPattern());
    }

    /** Where a policy allows the data. */
    static String residency(OperatorPolicy policy) {
        String regions = policy.allowedRegions()
                .map(allowed ->
                        allowed.stream().map(Region::name).sorted().collect(Collectors.joining(", ", "only in ", "")))
                .orElse("in any region");
        return policy.pinnedPartition()
                .map(pin -> "pinned to " + pin + ", copies " + regions)
                .orElse(regions);
    }

    /** With the names of the record's fields. */
    static JsonNode json(PlacementPolicy policy) {
        try {
            return JSON.readTree(policy.toString());
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("the text of a record is no JSON", e);
        }
    }
}
