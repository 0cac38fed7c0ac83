package io.foreshard.sidecar.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.StaleIfError.Failure;
import io.foreshard.sidecar.items.Key;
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

    @Test
    void only_a_home_that_gave_no_answer_counts_as_silent() {
        Key key = Key.of(new ItemId("anna", "cart"));
        assertEquals(
                Failure.SILENCE,
                HomeException.of(key, Routing.Reason.UNREACHABLE, "").asReadFailure());
        assertEquals(
                Failure.DELAY,
                HomeException.of(key, Routing.Reason.OVERLOADED, "").asReadFailure());
        assertEquals(
                Failure.DELAY,
                HomeException.notServing(key, "it is being audited").asReadFailure());
        assertEquals(
                Failure.REFUSAL, HomeException.inDoubt(key, "it has gone back").asReadFailure());
        assertEquals(Failure.REFUSAL, HomeException.beingErased().asReadFailure());
        assertEquals(Failure.REFUSAL, HomeException.noRoom().asReadFailure());
    }
}
