package io.foreshard.operations.actions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.schemas.PlacementPolicy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PolicyTest {

    private static PlacementPolicy.Builder policy(String name, String customers, String items) {
        return PlacementPolicy.newBuilder()
                .setId(name)
                .setCustomerPattern(customers)
                .setItemPattern(items);
    }

    @Test
    void a_policy_is_shown_with_the_residency_that_holds_for_its_items() {
        PlacementPolicy germany =
                policy("germany", "de-*", "*").setAllowedRegions(List.of("eu")).build();
        PlacementPolicy calm =
                policy("calm", "de-1", "cart").setInheritsResidency(true).build();
        PlacementPolicy carts = policy("carts", "*", "cart")
                .setAllowedRegions(List.of("eu", "us"))
                .build();
        PlacementPolicy vip =
                policy("vip", "de-7", "cart").setExemptFrom(List.of("germany")).build();
        PolicySet all = new PolicySet();
        Stream.of(germany, calm, carts, vip).map(PoliciesInForce::toPolicy).forEach(all::put);

        assertEquals(List.of("eu"), Policy.among(calm, all).effectiveRegions());
        assertEquals(List.of(), Policy.among(calm, all).partlyRestrictedBy());
        assertEquals(List.of("eu", "us"), Policy.among(carts, all).effectiveRegions());
        assertEquals(List.of("germany"), Policy.among(carts, all).partlyRestrictedBy());
        assertEquals(List.of("eu", "us"), Policy.among(vip, all).effectiveRegions());
        assertEquals("exempt from germany", Policy.among(vip, all).demands());
    }
}
