package io.foreshard.flink.state;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EntryKeyTest {

    /** Of 100,000 random hashes, about one pair is equal. Every further collision slows each access to the cache. */
    @Test
    void numberedItemsOfNumberedCustomersHaveHashesOfTheirOwn() {
        Set<Integer> hashes = new HashSet<>();
        for (int customer = 0; customer < 100; customer++) {
            for (int item = 0; item < 1000; item++) {
                hashes.add(new CachedMapState.EntryKey<>("customer-" + customer, "item-" + item).hashCode());
            }
        }
        assertTrue(hashes.size() > 99_000, hashes.size() + " hashes");
    }
}
