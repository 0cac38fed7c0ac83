package io.foreshard.configuration;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.schemas.AnalyzerParameters;
import io.foreshard.schemas.PartitionPlace;
import io.foreshard.schemas.RegionPlace;
import io.foreshard.schemas.RoundTrip;
import java.io.Serializable;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The part of the configuration that the analyzer takes over while it runs, by the topic {@code analyzer-parameters}. Immutable.
 *
 * @param timeZones by region; one without keeps UTC
 */
public record LiveParameters(
        Topology topology, Map<Region, ZoneId> timeZones, double readWeight, double writeWeight, double demandFloor)
        implements Serializable {

    private static final double MAX = 1_000_000;

    /** @throws IllegalArgumentException if a number is out of its range */
    public LiveParameters {
        require("readWeight", readWeight);
        require("writeWeight", writeWeight);
        require("demandFloor", demandFloor);
        if (readWeight + writeWeight <= 0) {
            throw new IllegalArgumentException("readWeight and writeWeight are both 0; expected one of them above");
        }
        timeZones = Map.copyOf(timeZones);
    }

    private static void require(String name, double value) {
        if (!(value >= 0 && value <= MAX)) {
            throw new IllegalArgumentException(name + " is " + value + "; expected 0 to " + MAX);
        }
    }

    public static LiveParameters of(ForeshardConfiguration configuration) {
        return of(configuration, configuration.toTopology());
    }

    /** Takes the topology from the caller, for a configuration without partitions. */
    public static LiveParameters of(ForeshardConfiguration configuration, Topology topology) {
        AnalyzerConfiguration analyzer = configuration.analyzer();
        return new LiveParameters(
                topology,
                configuration.timeZones(),
                analyzer.readWeight(),
                analyzer.writeWeight(),
                analyzer.demandFloor());
    }

    /** @throws IllegalArgumentException if the record makes no topology, or a number is out of its range */
    public static LiveParameters of(AnalyzerParameters given) {
        Map<Region, ZoneId> zones = new LinkedHashMap<>();
        given.getRegions().forEach(place -> zones.put(new Region(place.getRegion()), zone(place.getTimeZone())));
        Map<Region, Map<Region, Duration>> roundTrips = new HashMap<>();
        for (RoundTrip trip : given.getRoundTrips()) {
            roundTrips
                    .computeIfAbsent(new Region(trip.getFrom()), from -> new HashMap<>())
                    .put(new Region(trip.getTo()), Duration.of(trip.getMicros(), ChronoUnit.MICROS));
        }
        Map<PartitionId, Region> partitions = new HashMap<>();
        given.getPartitions()
                .forEach(place -> partitions.put(new PartitionId(place.getPartition()), new Region(place.getRegion())));
        return new LiveParameters(
                new Topology(List.copyOf(zones.keySet()), roundTrips, partitions),
                zones,
                given.getReadWeight(),
                given.getWriteWeight(),
                given.getDemandFloor());
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("time zone " + name + " is unknown", e);
        }
    }

    /** As it is published; the latest publication holds. */
    public AnalyzerParameters toRecord(Instant now) {
        return AnalyzerParameters.newBuilder()
                .setRevision(now.toEpochMilli())
                .setRegions(topology.regions().stream()
                        .map(region -> new RegionPlace(
                                region.name(),
                                timeZones.getOrDefault(region, ZoneId.of("UTC")).getId()))
                        .toList())
                .setRoundTrips(roundTrips())
                .setPartitions(topology.partitions().entrySet().stream()
                        .map(entry -> new PartitionPlace(
                                entry.getKey().name(), entry.getValue().name()))
                        .toList())
                .setReadWeight(readWeight)
                .setWriteWeight(writeWeight)
                .setDemandFloor(demandFloor)
                .build();
    }

    private List<RoundTrip> roundTrips() {
        List<RoundTrip> trips = new ArrayList<>();
        List<Region> regions = topology.regions();
        for (int i = 0; i < regions.size(); i++) {
            for (Region to : regions.subList(i + 1, regions.size())) {
                long micros = topology.roundTrip(regions.get(i), to).toNanos() / 1000;
                trips.add(new RoundTrip(regions.get(i).name(), to.name(), micros));
            }
        }
        return trips;
    }
}
