package io.foreshard.flink.analyzer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.Prior;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A restore or a rescale neither drops nor multiplies what was learned. */
class RegionProfilesTest {

    private static final Region REGION = new Region("eu-west");

    private static RegionProfiles taught(int accessesPerWindow) {
        RegionProfiles profiles = new RegionProfiles();
        for (int window = 0; window < 10_000; window++) {
            profiles.of(REGION).observe(1, accessesPerWindow);
        }
        return profiles;
    }

    private static List<RegionProfiles> restart(List<RegionProfiles> instances, int parallelism) {
        List<Integer> writers = IntStream.range(0, instances.size()).boxed().toList();
        List<RegionSnapshot> all = writers.stream()
                .flatMap(writer -> instances.get(writer).snapshot(writer).stream())
                .toList();
        return IntStream.range(0, parallelism)
                .mapToObj(instance -> RegionProfiles.restore(all, writers, instance, parallelism))
                .toList();
    }

    @Test
    void neitherACheckpointNorARestoreRoundsAProfile() {
        RegionProfiles live = taught(3);
        Prior before = live.of(REGION).prior();
        assertEquals(before, restart(List.of(live), 1).get(0).of(REGION).prior());
        assertEquals(before, live.of(REGION).prior());
    }

    @Test
    void instancesKeepTheirOwnProfilesIfSomeHaveNotSeenTheRegion() {
        List<RegionProfiles> before = List.of(new RegionProfiles(), taught(2), taught(6), new RegionProfiles());
        List<RegionProfiles> after = restart(before, 4);
        for (int instance = 0; instance < 4; instance++) {
            assertEquals(
                    before.get(instance).of(REGION).prior(),
                    after.get(instance).of(REGION).prior());
        }
    }

    @Test
    void fewerInstancesKnowTheMeanOfAll() {
        for (RegionProfiles after : restart(List.of(taught(1), taught(2), taught(3), taught(10)), 2)) {
            Prior prior = after.of(REGION).prior();
            assertEquals(4, prior.events() / prior.windows(), 0.05);
        }
    }

    @Test
    void scalingOutAndBackChangesNothing() {
        RegionProfiles one = taught(3);
        assertArrayEquals(
                one.of(REGION).toBytes(),
                restart(restart(List.of(one), 2), 1).get(0).of(REGION).toBytes());
    }
}
