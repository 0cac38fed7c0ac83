package io.foreshard.sidecar.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Watermark;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a transaction makes of a watched key without a value. The first read is at epoch 1, and multiples of a billion are version floors. */
class WatchTest {

    private static final Key KEY = Key.of(new ItemId("ann", "lock"));

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a move keeps the version, 2, 2, 7, 1, true",
        "a write does not, 2, 4, 1, 1, false",
        "another key was forgotten, 0, 1000000000, 1, 1, true",
        "a new customer has got its first home, 1000000000, 0, 7, 1, true",
        "a whole life may have been forgotten, 0, 1000000000, 1, 40, false",
        "a second life may have the same version at another home, 2, 2, 7, 40, false",
        "time alone changes nothing, 2, 2, 1, 4000, true"
    })
    void aWatchHoldsOnlyIfNoWriteCanHaveBeenMissed(
            String story, long first, long later, long epoch, long seconds, boolean holds) {
        Watch watch = new Watch(KEY);
        watch.saw(absent(first, 1, 0));
        assertEquals(holds, watch.isUnchangedIn(absent(later, epoch, seconds)), story);
    }

    private static ItemCopy absent(long version, long epoch, long seconds) {
        Home home = new Home(new PartitionId("eu-1"), epoch);
        return new ItemCopy(KEY, null, home, version, ItemCopy.NEVER, 1000 * seconds, Watermark.NONE);
    }
}
