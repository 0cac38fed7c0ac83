package io.foreshard.controlplane.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class UnconvertedItemsTest {

    private static ItemId item(int number) {
        return new ItemId("c" + number, "key");
    }

    @Test
    void itHasAllItsItemsAndNoOthersAfterAWayThroughEtcd() {
        long[] hashes = IntStream.range(0, 2000)
                .mapToLong(n -> UnconvertedItems.hash(item(n)))
                .toArray();

        UnconvertedItems read =
                UnconvertedItems.decode(UnconvertedItems.of(hashes).encode());

        assertTrue(IntStream.range(0, 2000).allMatch(n -> read.mayContain(item(n))));
        assertEquals(
                0,
                IntStream.range(2000, 200_000)
                        .filter(n -> read.mayContain(item(n)))
                        .count());
    }

    /** The expected value is the beginning of what sha256sum prints for c1:key, in reverse order. */
    @Test
    void theStoredHashStaysAsItIs() {
        assertEquals(0xfa2dbee8acc16d4dL, UnconvertedItems.hash(item(1)));
    }

    @Test
    void millionsOfItemsFitIntoOneRequestOfEtcd() {
        String encoded =
                UnconvertedItems.of(LongStream.range(0, 2_000_000).toArray()).encode();

        assertTrue(encoded.length() < 1 << 20, encoded.length() + " characters");
    }
}
