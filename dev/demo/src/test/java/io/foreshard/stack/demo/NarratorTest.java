package io.foreshard.stack.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.whatif.Access;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NarratorTest {

    private static final ItemId ITEM = new ItemId("anna", "cart");
    private static final long MINUTE = 60_000;

    private final List<MoveObserved> moves = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private final Narrator narrator = new Narrator(ITEM, 0, () -> moves, lines::add);

    @Test
    void eachVisitGetsOneLineThatSaysWhatTheDataDid() {
        access(0, "a", 2);
        move(460, "b");
        access(490, "b", 3);
        access(500, "b", 3);
        access(1500, "a", 400);
        move(1540, "a");
        access(1550, "a", 2);
        access(1600, "c", 250);
        access(1610, "a", 2);
        assertEquals(
                List.of(
                        "  day 1, 08:10  anna is used from b. Its data arrived 30 min earlier, and the first request took 3 ms.",
                        "  day 2, 01:00  anna is used from a. Its data followed after 40 min, and the first request took 400 ms.",
                        "  day 2, 02:40  anna is used from c. Its data did not move, and the first request took 250 ms.",
                        "  day 2, 02:50  anna is used from a. Its data arrived 70 min earlier, and the first request took 2 ms."),
                lines);
    }

    private void access(long minute, String region, long latencyMillis) {
        Access access = new Access(minute * MINUTE, ITEM, new Region(region), false);
        narrator.observe(new Observation(access, latencyMillis * 1_000_000, 0, true));
    }

    private void move(long minute, String region) {
        moves.add(new MoveObserved(ITEM, region, "DONE", "", minute * MINUTE, 0, 0));
    }
}
