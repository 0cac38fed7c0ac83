package io.foreshard.whatif;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.prices.RegionPrices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Remote accesses, moves and costs of all rules on a small log, as a scorer written in Python 3.11 without this code printed them for the same log, the same
 * round trips and a move's cost of 3 (2026-12-22).
 */
class FixedRulesReferenceTest {

    private static final String ROUND_TRIPS = """
            a,b,ms
            ap,eu,120
            ap,sa,300
            ap,us,180
            eu,sa,190
            eu,us,80
            sa,us,110
            """;

    private static final String EXPECTED = """
            majority of 10 days 227 6 230.8
            1 in a row at home, 20 away 233 6 240.4
            1 in a row at home, 12 away 230 10 251.6
            2 in a row at home, 12 away 232 10 253.3
            1 in a row at home, 8 away 222 18 267.9
            2 in a row at home, 8 away 228 18 272.5
            1 in a row at home, 2 away 113 65 303.1
            1 in a row at home, 5 away 194 40 311.8
            follow the last access 80 80 316.5
            2 in a row 137 64 322.7
            2 in a row at home, 5 away 208 39 324.0
            1 in a row at home, 3 away 150 60 325.9
            work function 267 26 330.9
            5 in a row 247 37 348.9
            3 in a row 195 58 361.2
            nothing moves 433 0 512.1
            """;

    @TempDir
    private Path folder = Path.of("");

    /** Four items in four regions over three weeks, by a linear congruential generator. */
    private static AccessLog log() {
        List<Region> regions = List.of(new Region("ap"), new Region("eu"), new Region("sa"), new Region("us"));
        List<Access> accesses = new ArrayList<>();
        int[] last = new int[4];
        long drawn = 7;
        long time = 1_767_571_200_000L;
        for (int i = 0; i < 600; i++) {
            drawn = next(drawn);
            int item = (int) (drawn >> 16) % 4;
            time += (drawn >> 8) % 7200 * 1000 + 1;
            drawn = next(drawn);
            if ((drawn >> 16) % 4 == 0) {
                last[item] = (drawn >> 24) % 3 == 0 ? (int) (drawn >> 20) % 4 : item;
            }
            accesses.add(new Access(time, new ItemId("c" + item, "doc"), regions.get(last[item]), false));
        }
        return AccessLog.of(accesses);
    }

    private static long next(long drawn) {
        return (drawn * 1_103_515_245L + 12_345) % (1L << 31);
    }

    @Test
    void allRulesCostWhatAnotherProgramCounts() throws IOException {
        AccessLog log = log();
        Path roundTrips = Files.writeString(folder.resolve("rtt.csv"), ROUND_TRIPS);
        RegionPrices prices = new RegionPrices(RoundTrips.read(roundTrips, log.regions()), 3);
        String counted = FixedRules.run(log, prices).stream()
                .map(rule -> String.format(
                        Locale.ROOT, "%s %d %d %.1f%n", rule.name(), rule.remote(), rule.moves(), rule.cost()))
                .collect(Collectors.joining());
        assertEquals(EXPECTED, counted);
    }
}
