package io.foreshard.core.placement;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.foreshard.core.Region;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ItemHintsTest {

    private static final Region REGION = new Region("a");

    /** The forecast gives both items 90 %. The accesses of one come in rare bursts. */
    @Test
    void aHintGetsTheProbabilityWithWhichSuchHintsComeTrue() {
        HintOutcomes all = new HintOutcomes();
        List<ItemHints> items = List.of(new ItemHints(), new ItemHints());
        double[] truth = {0.1, 0.9};
        double[] claimed = new double[2];
        SplittableRandom random = new SplittableRandom(62);
        for (long now = 0; now < 40_000; now += 10) {
            for (int i = 0; i < 2; i++) {
                ItemHints item = items.get(i);
                item.settle(all, now);
                item.watch(REGION, now, now + 5);
                claimed[i] +=
                        now < 20_000 ? 0 : all.probability(item.group(), 0.9) / 2000; // the first half is for learning
                item.accessed(REGION, random.nextDouble() < truth[i] ? now + 2 : now + 7);
            }
        }
        assertArrayEquals(truth, claimed, 0.03);
    }
}
