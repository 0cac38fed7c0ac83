package io.foreshard.executor.customers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class BegunMovesTest {

    @Test
    void aMoveWhoseThreadStoppedDuringAGapInTheTermCanBeBegunAgain() {
        AtomicBoolean leads = new AtomicBoolean(true);
        BegunMoves begun = new BegunMoves(leads::get);
        BooleanSupplier first = begun.begin("anna:1");

        leads.set(false);
        assertFalse(first.getAsBoolean());
        leads.set(true);

        assertEquals(Set.of(), begun.names());
        assertTrue(begun.begin("anna:1").getAsBoolean());
        assertFalse(first.getAsBoolean());
    }
}
