package io.foreshard.configuration;

import io.foreshard.configuration.document.Option;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Setting;
import io.foreshard.core.TimeScale;
import io.foreshard.core.Topology;
import java.io.Serializable;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Everything a process needs to know, read from {@code foreshard.yaml} and the environment. Immutable and thread-safe. Its components, and those of the
 * records below it, declare every option there is.
 */
public record ForeshardConfiguration(
        @Setting(text = "All regions") List<Region> regions,

        @Setting(range = "0s..1m", text = "Round-trip time between two regions; one direction is enough")
        Map<Region, Map<Region, Duration>> roundTrips,

        CostConfiguration costs,

        @Setting(text = "Time zone by which the days of a region are forecast; UTC by default")
        Map<Region, ZoneId> timeZones,

        @Setting(
                key = "controlPlane.regions",
                value = "",
                text = "Regions in which etcd and Kafka run; by default the first region")
        List<Region> controlPlaneRegions,

        SortedMap<PartitionId, PartitionConfiguration> partitions,
        SortedMap<String, TableGroupConfiguration> tables,
        Map<Region, CacheConfiguration> caches,
        KafkaConfiguration kafka,
        EtcdConfiguration etcd,
        Map<Region, SidecarConfiguration> sidecars,
        SidecarSettings sidecar,
        ExecutorConfiguration executor,
        ConsoleConfiguration console,
        AccessLogConfiguration accessLogs,
        AnalyzerConfiguration analyzer,
        PlannerConfiguration planner,
        ShardMapConfiguration shardMap,
        ControlGroup controlGroup,
        TimeScale timeScale)
        implements Serializable {

    /** Every option there is. */
    public static final List<Option> OPTIONS = SettingRecords.options(ForeshardConfiguration.class, List.of());

    /** The analyzer alone assumes this round trip between all regions if none is configured. Scores depend only on the ratios of round trips. */
    public static final Duration ASSUMED_ROUND_TRIP = Duration.ofMillis(100);

    public ForeshardConfiguration {
        regions = List.copyOf(regions);
        roundTrips = Collections.unmodifiableMap(new TreeMap<>(roundTrips));
        timeZones = Collections.unmodifiableMap(new TreeMap<>(timeZones));
        controlPlaneRegions = List.copyOf(controlPlaneRegions.isEmpty() ? regions.subList(0, 1) : controlPlaneRegions);
        partitions = Collections.unmodifiableSortedMap(new TreeMap<>(partitions));
        tables = Collections.unmodifiableSortedMap(new TreeMap<>(tables));
        caches = Collections.unmodifiableMap(new TreeMap<>(caches));
        sidecars = Collections.unmodifiableMap(new TreeMap<>(sidecars));
    }

    /** Returns whether Kafka is the only server, so that there is no shard map. Only programs that ask for {@link NeededServers#KAFKA} get such a configuration. */
    public boolean isAnalyzerAlone() {
        return partitions.isEmpty();
    }

    /** Returns whether the round trips were left out, which only the analyzer alone allows. */
    public boolean assumesRoundTrips() {
        return roundTrips.isEmpty() && regions.size() > 1;
    }

    /** Returns the configured round trips, or else {@link #ASSUMED_ROUND_TRIP} for every pair of regions. */
    public Map<Region, Map<Region, Duration>> roundTripsOrAssumed() {
        if (!assumesRoundTrips()) {
            return roundTrips;
        }
        Map<Region, Duration> row =
                regions.stream().collect(Collectors.toUnmodifiableMap(to -> to, to -> ASSUMED_ROUND_TRIP));
        return regions.stream().collect(Collectors.toUnmodifiableMap(from -> from, from -> row));
    }

    /**
     * Regions, round trips and partitions as the core knows them.
     *
     * @throws IllegalArgumentException for the analyzer alone, which has no partitions
     */
    public Topology toTopology() {
        Map<PartitionId, Region> places = new TreeMap<>();
        partitions.forEach((id, partition) -> places.put(id, partition.region()));
        Set<PartitionId> postgres = partitions.values().stream()
                .filter(partition -> partition.kind() == PartitionConfiguration.Kind.POSTGRES)
                .map(PartitionConfiguration::id)
                .collect(Collectors.toUnmodifiableSet());
        Map<String, Set<PartitionId>> groups = new TreeMap<>();
        tables.keySet().forEach(group -> groups.put(group, postgres));
        return new Topology(regions, roundTrips, places).withTableGroups(groups);
    }

    /** The partition of this name, or empty. */
    public Optional<PartitionConfiguration> partition(PartitionId id) {
        return Optional.ofNullable(partitions.get(id));
    }

    /** The cache of this region, or empty. */
    public Optional<CacheConfiguration> cache(Region region) {
        return Optional.ofNullable(caches.get(region));
    }

    /** The sidecar of this region, or empty. */
    public Optional<SidecarConfiguration> sidecar(Region region) {
        return Optional.ofNullable(sidecars.get(region));
    }
}
