package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DecisivePoliciesTest {

    private static final long SEED = Long.getLong("foreshard.test.seed", 81);

    /** Several of these share a hash code: the first three have 0, and the next four have another one. */
    private static final List<String> UNUSUAL_IDS =
            List.of("", "\0", "\0\0", "AaAa", "AaBB", "BBAa", "BBBB", "kundé", "x".repeat(64));

    private final DecisivePolicies table = new DecisivePolicies();

    @Test
    @Tag("random")
    void itAgreesWithAHashMapWhileCustomersComeAndGo() {
        Random random = new Random(SEED);
        List<String> customers = new ArrayList<>(UNUSUAL_IDS);
        IntStream.range(0, 200).forEach(i -> customers.add("c" + i));
        Map<String, OperatorPolicy> expected = new HashMap<>();
        for (int step = 0; step < 2000; step++) {
            String changed = customers.get(random.nextInt(customers.size()));
            if (random.nextBoolean()) {
                table.remove(changed);
                expected.remove(changed);
            } else {
                OperatorPolicy policy = policy("p" + step);
                table.put(changed, policy);
                expected.put(changed, policy);
            }

            String where = "seed " + SEED + ", step " + step;
            customers.forEach(customer -> assertEquals(expected.get(customer), table.get(customer), where));
        }
    }

    @Test
    void idsThatDoNotFitAreLeftToTheIndex() {
        for (String customer : List.of("顧客", "x".repeat(65))) {
            OperatorPolicy own = new OperatorPolicy("own", customer, "*", null, null, false, null, null);
            table.put(customer, own);
            PolicySet policies = new PolicySet();
            policies.put(own);

            assertNull(table.get(customer));
            assertNull(table.get("??"));
            assertEquals(own, policies.of(new ItemId(customer, "cart")).orElseThrow());
        }
    }

    @Test
    void removedCustomersDoNotPileUp() {
        for (int i = 0; i < 10_000; i++) {
            table.put("c" + i, policy("p"));
            table.remove("c" + (i - 10));
        }

        assertTrue(table.slots() <= 60, table.slots() + " slots for 10 customers");
    }

    private static OperatorPolicy policy(String id) {
        return new OperatorPolicy(id, "c", "*", null, null, false, null, null);
    }
}
