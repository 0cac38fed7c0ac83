package io.foreshard.benchmarks.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizeTrendTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "it grows all the time, 1 2 3 4 5 6 7 8 9, true",
        "it fills in the first third, 1 20 60 100 100 100 100 100 100, false",
        "it has one peak, 100 100 100 100 100 100 100 900 100, false",
        "it grows by less than a tenth, 100 100 100 100 100 100 109 109 109, false",
        "it grows by more, 100 100 100 100 100 100 111 111 111, true",
        "it stays empty, 0 0 0, false",
        "it appears late, 0 0 5, true"
    })
    void onlyALastingGrowthFails(String name, String sizes, boolean grows) {
        List<Map<String, Long>> samples = Arrays.stream(sizes.split(" ", -1))
                .map(size -> Map.of(name, Long.parseLong(size)))
                .toList();

        assertEquals(grows, SizeTrend.of(samples).get(0).keepsGrowing());
    }
}
