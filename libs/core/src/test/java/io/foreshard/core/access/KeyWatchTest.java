package io.foreshard.core.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.access.KeyWatch.Stage;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The watch begins at epoch 3, and multiples of a billion are version floors. */
class KeyWatchTest {

    private static final long FLOOR = 1_000_000_000;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "nothing has happened, 2, 3, 2, HOLDS",
        "nothing has happened to a key without a record, 0, 3, 0, HOLDS",
        "the key was written, 2, 3, 4, BROKEN",
        "a whole life may have been forgotten, 0, 3, 1000000000, BROKEN",
        "a whole life may have been erased, 0, 7, 0, BROKEN",
        "a retirement may hide a second life, 2, 1, 2, BROKEN",
        "the key has moved or begun a second life, 2, 7, 2, IN_DOUBT"
    })
    void aWatchHoldsOnlyIfNoWriteCanHaveBeenMissed(String story, long first, long epoch, long later, Stage stage) {
        KeyWatch watch = KeyWatch.of(new ItemVersion(3, first), false);

        assertEquals(
                stage, watch.afterRead(new ItemVersion(epoch, later), false).stage(), story);
    }

    @Test
    void anExpiryBreaksAWatch() {
        ItemVersion state = new ItemVersion(3, 1);

        assertEquals(
                Stage.BROKEN, KeyWatch.of(state, true).afterRead(state, false).stage());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the customer has stayed, 3, 0, HOLDS",
        "the key had moved before, 1, 0, HOLDS",
        "the customer has got a new home or was erased, 4, 0, BROKEN",
        "the sibling has an epoch of its own, 3, 5, BROKEN"
    })
    void theCustomersEpochTellsAMoveFromASecondLife(String story, long epoch, long version, Stage stage) {
        ItemVersion elsewhere = new ItemVersion(7, 1);
        KeyWatch inDoubt = KeyWatch.of(new ItemVersion(3, 1), true).afterRead(elsewhere, true);

        KeyWatch judged = inDoubt.afterReadOfSibling(Optional.of(new ItemVersion(epoch, version)));

        assertEquals(stage, judged.afterRead(elsewhere, true).stage(), story);
        assertEquals(Stage.BROKEN, inDoubt.afterReadOfSibling(Optional.empty()).stage());
    }

    @Test
    void aTransactionFollowsANewCustomerToItsFirstHomeUnlessTheKeyHasARecordThere() {
        ItemVersion byRule = new ItemVersion(3, FLOOR);
        KeyWatch running = KeyWatch.of(byRule, false).afterRead(byRule, false);

        assertEquals(
                Stage.HOLDS, running.afterRead(new ItemVersion(7, 0), false).stage());
        assertEquals(
                Stage.BROKEN, running.afterRead(new ItemVersion(7, 2), false).stage());
        assertEquals(
                Stage.BROKEN,
                running.afterRead(new ItemVersion(3, 2 * FLOOR), false).stage());
    }
}
