package io.foreshard.configuration.policies;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.schemas.PlacementPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicyJsonTest {

    /** The constructor takes every field, so a new field has to be added here. */
    @Test
    void every_field_survives() {
        for (PlacementPolicy policy : List.of(
                new PlacementPolicy(
                        "ü\"", "de-*", "c?", List.of("eu", "us"), "eu-1", true, 0.1, 5L, 6L, false, 7L, true),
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

    @Test
    void a_pattern_that_is_none_is_refused() {
        PlacementPolicy endless = PlacementPolicy.newBuilder()
                .setId("endless")
                .setCustomerPattern("a".repeat(1025))
                .build();
        assertThrows(IllegalArgumentException.class, () -> PolicyJson.text(endless));
    }
}
