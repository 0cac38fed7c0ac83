package io.foreshard.core.customers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The release of attempt 20 reaches a store that is the customer's home by the default rule, and has no record of it. */
class CustomerRulesTest {

    private static final PartitionId HERE = new PartitionId("eu-1");
    private static final PartitionId THERE = new PartitionId("us-1");

    @Test
    void aReleaseThatComesAfterARetirementChangesNothing() {
        assertEquals(Optional.empty(), homeAfterRelease(48));
    }

    @Test
    void aSourceThatHasLostItsFreezeGivesTheCustomerUp() {
        assertEquals(Optional.of(new Home(THERE, 20)), homeAfterRelease(0));
    }

    private static Optional<Home> homeAfterRelease(long horizon) {
        var held =
                new CustomerRecord(Optional.empty(), Optional.empty(), 0, horizon, new DefaultRule(List.of(HERE), 1));
        return new CustomerRules(HERE, "ann", 20).release(held, THERE).next().home();
    }
}
