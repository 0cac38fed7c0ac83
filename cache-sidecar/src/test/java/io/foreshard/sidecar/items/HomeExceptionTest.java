package io.foreshard.sidecar.items;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.Routing;
import org.junit.jupiter.api.Test;

class HomeExceptionTest {

    private static final Key KEY = Key.of(new ItemId("c", "x"));

    @Test
    void onlyAnUnknownOutcomeAndTheWritesBehindItBlockLaterWrites() {
        assertTrue(HomeException.of(KEY, Routing.Reason.UNKNOWN, "").blocksLaterWrites());
        assertTrue(HomeException.behindUnknown(KEY).blocksLaterWrites());
        assertFalse(HomeException.of(KEY, Routing.Reason.UNREACHABLE, "").blocksLaterWrites());
    }

    @Test
    void anErrorThatOnlyQuotesSuchAWriteBlocksNothing() {
        String quoted = String.valueOf(HomeException.behindUnknown(KEY).getMessage());
        assertFalse(HomeException.refused(quoted).blocksLaterWrites());
    }
}
