package io.foreshard.analysis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.analysis.savepoint.OldTrackedItems;
import io.foreshard.core.Region;
import io.foreshard.core.mobility.AnswerTally;
import io.foreshard.core.mobility.ItemState;
import io.foreshard.core.placement.StateBytes;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class TrackedItemTest {

    /** No released savepoint has this version, since their analyzers had a shard map. */
    @Test
    void anItemOfVersion4KeepsItsFirstUse() throws IOException {
        byte[] stored = StateBytes.pack(4, out -> {
            out.writeUTF("eu-west");
            out.writeLong(1_800_000_000_000L);
            out.writeBoolean(false); // no score was published
            out.writeInt(0); // no accesses wait
            AnswerTally.EMPTY.writeTo(out);
            out.write(new ItemState().toBytes());
        });

        TrackedItem item = TrackedItem.fromBytes(OldTrackedItems.toPresent(stored));

        assertEquals(new Region("eu-west"), item.rememberFirstUse());
    }
}
