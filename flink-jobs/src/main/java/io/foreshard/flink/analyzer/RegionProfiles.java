package io.foreshard.flink.analyzer;

import io.foreshard.core.Region;
import io.foreshard.core.mobility.PopulationProfile;
import io.foreshard.core.mobility.PopulationProfiles;
import io.foreshard.core.savepoint.OldProfiles;
import io.foreshard.flink.savepoint.OldAnalyzerState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.StreamSupport;

/**
 * The population profile of each region as one parallel instance has learnt it: no more than the topology has regions, since
 * accesses from others are refused. Not thread-safe.
 */
final class RegionProfiles implements PopulationProfiles {

    private final Map<Region, PopulationProfile> profiles = new HashMap<>();

    @Override
    public PopulationProfile of(Region region) {
        PopulationProfile known = profiles.get(region);
        return known != null ? known : profiles.computeIfAbsent(region, unseen -> new PopulationProfile());
    }

    List<RegionSnapshot> snapshot(int instance) {
        List<RegionSnapshot> snapshots = new ArrayList<>();
        profiles.forEach(
                (region, profile) -> snapshots.add(new RegionSnapshot(region.name(), instance, profile.toBytes())));
        return snapshots;
    }

    /**
     * Restores what this instance had learnt. After a change of parallelism, it gets an equal share of what all had learnt.
     *
     * @param writers the instances that took the checkpoint
     */
    static RegionProfiles restore(
            Iterable<RegionSnapshot> all, Iterable<Integer> writers, int instance, int parallelism) {
        NavigableSet<Integer> before = new TreeSet<>(OldAnalyzerState.profileWriters(
                writers, StreamSupport.stream(all.spliterator(), false).map(RegionSnapshot::instance)));
        boolean rescaled = !before.isEmpty() && before.last() + 1 != parallelism;
        RegionProfiles restored = new RegionProfiles();
        Map<Region, List<PopulationProfile>> pooled = new HashMap<>();
        for (RegionSnapshot snapshot : all) {
            Region region = new Region(snapshot.region());
            if (rescaled) {
                pooled.computeIfAbsent(region, unseen -> new ArrayList<>()).add(profileIn(snapshot));
            } else if (snapshot.instance() == instance) {
                restored.profiles.put(region, profileIn(snapshot));
            }
        }
        pooled.forEach((region, parts) -> restored.profiles.put(region, PopulationProfile.shareOf(parts, parallelism)));
        return restored;
    }

    private static PopulationProfile profileIn(RegionSnapshot snapshot) {
        return PopulationProfile.fromBytes(OldProfiles.toPresent(snapshot.bytes()));
    }
}
