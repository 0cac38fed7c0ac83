package io.foreshard.sidecar.items;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Mutation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CrowdedCustomersTest {

    @Test
    void only_a_customer_with_many_new_items_is_reported_and_only_once() {
        List<String> warnings = new ArrayList<>();
        CrowdedCustomers crowded = new CrowdedCustomers(warnings::add);
        for (int i = 1; i <= 3 * CrowdedCustomers.CROWDED; i++) {
            crowded.note(written("sess", "id" + i, 1));
            crowded.note(written("cust" + i, "cart", 1));
            crowded.note(written("busy", "counter", i));
        }

        assertEquals(1, warnings.size(), warnings.toString());
        assertTrue(warnings.get(0).matches("customer 'sess' .*sidecar.keyRules.*"), warnings.get(0));
    }

    private static WriteResult written(String customer, String item, long version) {
        return new WriteResult(
                Key.of(new ItemId(customer, item)),
                new Mutation.Reply.Done(),
                new Home(new PartitionId("eu-1"), 1),
                version,
                ItemCopy.NEVER,
                false);
    }
}
