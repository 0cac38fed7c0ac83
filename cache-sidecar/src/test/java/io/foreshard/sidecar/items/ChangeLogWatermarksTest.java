package io.foreshard.sidecar.items;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Watermark;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ChangeLogWatermarksTest {

    private static final PartitionId HOME = new PartitionId("eu-1");
    private static final Key KEY = new Key("c:x".getBytes(UTF_8));

    @Test
    void a_clock_that_is_wrong_stays_wrong_when_the_topic_grows() {
        ChangeLogWatermarks watermarks = new ChangeLogWatermarks(Set.of(HOME), new ChangePartitioner(1));
        assertTrue(watermarks.of(HOME, KEY).vouchesFor(1000, 1000));
        watermarks.compareClocks(HOME, 5000, false);
        watermarks.spreadOver(new ChangePartitioner(3));
        Watermark grown = watermarks.of(HOME, KEY);
        assertFalse(grown.vouchesFor(1000, 1000));
        assertEquals(6000, grown.storeMillis(1000));
    }
}
