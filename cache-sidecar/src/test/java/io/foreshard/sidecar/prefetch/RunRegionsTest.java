package io.foreshard.sidecar.prefetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.schemas.AccessRun;
import io.foreshard.sidecar.items.Key;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RunRegionsTest {
    private static final String HERE = "eu-west";
    private static final String ELSEWHERE = "us-east";

    private final RunRegions runs = new RunRegions(new Region(HERE));

    @Test
    void anAccessBeginsARunUnlessTheLatestRunIsFromHere() {
        assertTrue(begins("anna"));

        publish("anna", HERE);
        assertFalse(begins("anna"));

        publish("anna", ELSEWHERE);
        assertTrue(begins("anna"));
    }

    /** A million others share the place of almost every item. Two fingerprints are equal once in two billion cases. */
    @Test
    void itemsThatShareAPlaceAreNotTakenForEachOther() {
        publish("anna", HERE);
        IntStream.range(0, 1_000_000).forEach(other -> publish("other-" + other, ELSEWHERE));

        assertFalse(begins("anna"));
        assertEquals(
                0,
                IntStream.range(0, 1_000_000)
                        .filter(other -> !begins("other-" + other))
                        .count());
    }

    private boolean begins(String customer) {
        return runs.begins(Key.of(new ItemId(customer, "cart")));
    }

    private void publish(String customer, String region) {
        runs.accept(AccessRun.newBuilder()
                .setId("run")
                .setCustomerId(customer)
                .setItemId("cart")
                .setRegion(region)
                .setStart(0)
                .setLastAccess(0)
                .setLength(2)
                .setHomePartition("us-1")
                .setHomeEpoch(1)
                .build());
    }
}
