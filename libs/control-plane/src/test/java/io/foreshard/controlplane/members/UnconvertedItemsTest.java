package io.foreshard.controlplane.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnconvertedItemsTest {

    private static ItemId item(int number) {
        return new ItemId("c" + number, "key");
    }

    private static UnconvertedItems of(IntStream numbers) {
        return new UnconvertedItems(numbers.mapToLong(n -> UnconvertedItems.hash(item(n))));
    }

    @Test
    void itsPagesHaveAllItsItemsAndNoOthers() {
        List<String> pages = of(IntStream.range(0, 20_001)).pages();

        var read = new UnconvertedItems(pages.stream().flatMapToLong(UnconvertedItems::hashesIn));

        assertEquals(3, pages.size());
        IntStream.range(0, 40_000).forEach(n -> assertEquals(n < 20_001, read.contains(item(n))));
    }

    /** The expected value has the first eight bytes that sha256sum prints for c1:key, in reverse order. */
    @Test
    void theStoredFormStaysAsItIs() {
        assertEquals(List.of("+i2+6KzBbU0="), of(IntStream.of(1)).pages());
    }
}
