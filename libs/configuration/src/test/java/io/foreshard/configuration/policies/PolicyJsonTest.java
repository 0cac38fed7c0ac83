package io.foreshard.configuration.policies;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicyJsonTest {

    /** The constructor takes every field, so a new field has to be added here. */
    @Test
    void every_field_survives() {
        for (PlacementPolicy policy : List.of(
                new PlacementPolicy(
                        "ü\"",
                        "de-*",
                        "c?",
                        List.of("eu", "us"),
                        "eu-1",
                        true,
                        0.1,
                        5L,
                        6L,
                        false,
                        7L,
                        true,
                        List.of("de")),
                PlacementPolicy.newBuilder()
                        .setId("nowhere")
                        .setAllowedRegions(List.of())
                        .setScoreThreshold(Double.POSITIVE_INFINITY)
                        .build(),
                PlacementPolicy.newBuilder().setId("anywhere").build())) {
            String text = PolicyJson.text(policy);
            assertEquals(policy, PolicyJson.parse(text));
            assertEquals(text, PolicyJson.normalized("{\"later\":1," + text.substring(1)));
        }
    }

    /** The text is the one that release 0.6 writes for this policy, whatever exemptions the record has. */
    @Test
    void a_version_keeps_its_exemptions_although_release_0_6_passes_it_on_without_them() {
        String stripped = """
                {"id":"vip","customerPattern":"*","itemPattern":"*","allowedRegions":null,"pinnedPartition":null,"excluded":false,\
                "scoreThreshold":null,"cooldownMillis":null,"movesPerMinute":null,"deleted":false,"updatedAt":0,"inheritsResidency":false}""";
        assertEquals(stripped, PolicyJson.normalized(stripped));
        PolicyVersions whole = versionOf(PolicyJson.text(PlacementPolicy.newBuilder()
                .setId("vip")
                .setExemptFrom(List.of("de"))
                .build()));

        assertEquals(whole, whole.with(versionOf(stripped)));
        assertEquals(whole, versionOf(stripped).with(whole));
    }

    private static PolicyVersions versionOf(String text) {
        return PolicyVersions.NONE.with(List.of(PolicyVersions.NONE.change("vip", text, Instant.EPOCH)));
    }

    @Test
    void a_pattern_that_is_none_is_refused() {
        PlacementPolicy endless = PlacementPolicy.newBuilder()
                .setId("endless")
                .setCustomerPattern("a".repeat(1025))
                .build();
        assertThrows(IllegalArgumentException.class, () -> PolicyJson.text(endless));
    }
}
