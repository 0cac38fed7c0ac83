package io.foreshard.sidecar.regional;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.foreshard.sidecar.items.ItemCopy;
import org.jspecify.annotations.Nullable;

/** Compares copies by all that they say. */
final class Copies {

    private Copies() {}

    static void assertSame(ItemCopy expected, @Nullable ItemCopy copy) {
        assertNotNull(copy);
        assertEquals(expected.value(), copy.value());
        assertEquals(expected.home(), copy.home());
        assertEquals(expected.itemVersion(), copy.itemVersion());
        assertEquals(expected.expiresAtMillis(), copy.expiresAtMillis());
        assertEquals(expected.asOfMillis(), copy.asOfMillis());
        assertEquals(expected.keptUntilMillis(), copy.keptUntilMillis());
    }
}
