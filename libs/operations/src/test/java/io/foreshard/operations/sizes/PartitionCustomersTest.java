package io.foreshard.operations.sizes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.Role;
import io.foreshard.operations.Samples;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionCustomersTest {

    private final List<Listed> keys = new ArrayList<>();

    /** Has only the listings of a store. That of all keys has no order and three keys per page. */
    private PartitionStore store() {
        return (PartitionStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionStore.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "id" -> Samples.EU;
                    case "listAll" -> page((String) arguments[0]);
                    case "list" ->
                        keys.stream()
                                .filter(key -> key.item().customerId().equals(arguments[0]))
                                .toList();
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private ItemPage page(String cursor) {
        int from = cursor.isEmpty() ? 0 : Integer.parseInt(cursor);
        int until = Math.min(keys.size(), from + 3);
        return new ItemPage(keys.subList(from, until), until == keys.size() ? ItemPage.END : Integer.toString(until));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5, 20, 21})
    void theAnswerIsExactHoweverFewSumsFitIntoMemory(int maxSums) {
        for (int customer = 1; customer <= 20; customer++) {
            for (int key = 0; key < customer; key++) {
                keys.add(new Listed(new ItemId("c" + customer, "k" + key), Role.INHERIT, 1, 10));
            }
        }
        keys.add(new Listed(new ItemId("left", "old"), Role.RELEASED, 1, 9_000));
        for (int seed = 0; seed < 10; seed++) {
            Collections.shuffle(keys, new Random(seed));

            assertEquals(
                    new PartitionCustomers(
                            "eu-1",
                            20,
                            List.of(
                                    new PartitionCustomers.Entry("c20", 20, 200, 0),
                                    new PartitionCustomers.Entry("c19", 19, 190, 0))),
                    PartitionCustomers.survey(store(), Set.of(), 2, maxSums),
                    "seed " + seed);
        }
    }
}
