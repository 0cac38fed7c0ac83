package io.foreshard.sidecar;

import static java.util.Objects.requireNonNull;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.Reachability;
import io.foreshard.partitions.ReachabilityProbe;
import io.foreshard.partitions.tables.CustomerLookUps;
import io.foreshard.partitions.tables.CustomerSpellings;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.sidecar.command.HomeCommands;
import io.foreshard.sidecar.routing.EtcdHomeMap;
import io.foreshard.sidecar.routing.HomeMap;
import io.foreshard.sidecar.routing.StoreClaims;
import io.foreshard.workflows.recovery.StoreGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The stores of all partitions as one sidecar reaches them, each behind its guard. Thread-safe.
 *
 * <p>Each store is pinged in the background, and a ping waits for almost three seconds. If a PostgreSQL address names several hosts, a ping tries all of them
 * together, so their number does not delay the verdict that the partition is down.
 */
final class SidecarStores implements HomeCommands.Partitions {

    /** The file may also hold a private key, which must not leave. */
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    private final Map<PartitionId, StoreGuard> guards = new TreeMap<>();
    private final Map<PartitionId, AsyncPartitionStore> all = new TreeMap<>();
    private final Map<PartitionId, PartitionStore> local = new HashMap<>();
    private final Map<PartitionId, HomeCommands.Address> addresses = new HashMap<>();

    private final Map<PartitionId, Path> authorities = new HashMap<>();
    private final Region region;
    private final Resources resources;
    private final ForeshardConfiguration configuration;
    private final CustomerLookUps lookUps;
    private final CustomerSpellings spellings;

    SidecarStores(
            ForeshardConfiguration configuration,
            Region region,
            EtcdClient etcd,
            Resources resources,
            Supervisor supervisor) {
        this.configuration = configuration;
        this.region = region;
        this.resources = resources;
        configuration.partitions().forEach((id, partition) -> {
            StoreGuard guard = resources.add(StoreGuard.ofSidecar(configuration, partition, region, etcd));
            guard.start(supervisor);
            ReachabilityProbe.start(guard.options(), guard.store(), supervisor, resources);
            guards.put(id, guard);
            all.put(id, guard.store());
            if (partition.region().equals(region)) {
                local.put(id, guard.store());
            }
            partition.tls().caFile().ifPresent(file -> authorities.put(id, Path.of(file)));
            Endpoint at = partition.endpointFrom(region);
            addresses.put(
                    id,
                    new HomeCommands.Address(
                            partition.region().name(),
                            at.host(),
                            at.port(),
                            partition.database(),
                            partition.tls().enabled()));
        });
        Topology topology = configuration.toTopology();
        var nearestFirst = configuration.partitions().values().stream()
                .sorted(Comparator.comparingDouble(partition -> topology.roundTripMillis(region, partition.region())))
                .map(partition -> guard(partition.id()).options())
                .toList();
        spellings = resources.add(new CustomerSpellings(
                configuration.tables().keySet(), nearestFirst, options -> PartitionStores.poolFor(options, all)));
        lookUps = resources.add(new CustomerLookUps(
                configuration.tables(), nearestFirst, options -> PartitionStores.poolFor(options, all)));
    }

    Map<PartitionId, AsyncPartitionStore> all() {
        return all;
    }

    /** Returns those of this region. */
    Map<PartitionId, PartitionStore> local() {
        return local;
    }

    /** Returns the look-up of homes for this region. */
    HomeMap homeMap(ShardMapReader reader) {
        LongSupplier ruleEpoch = () -> reader.rule().orElseThrow().epoch();
        Map<PartitionId, StoreClaims> claims = new HashMap<>();
        guards.forEach((id, guard) -> claims.put(
                id, resources.add(new StoreClaims(guard, configuration.tables().keySet(), ruleEpoch))));
        return new EtcdHomeMap(reader, claims, configuration.toTopology(), region, configuration.controlPlaneRegions());
    }

    Reachability reachability(PartitionId partition) {
        return guard(partition).options().reachability();
    }

    boolean lacksDurability(PartitionId partition) {
        return Optional.ofNullable(all.get(partition))
                .flatMap(AsyncPartitionStore::lackOfDurability)
                .isPresent();
    }

    StoreGuard guard(PartitionId partition) {
        return requireNonNull(guards.get(partition));
    }

    @Override
    public Optional<HomeCommands.Address> addressOf(PartitionId partition) {
        return Optional.ofNullable(addresses.get(partition));
    }

    @Override
    public Optional<String> objectionTo(PartitionId partition, String incarnation) {
        return Optional.ofNullable(guards.get(partition)).flatMap(guard -> guard.objectionTo(incarnation));
    }

    @Override
    public boolean isExamined(PartitionId partition) {
        return Optional.ofNullable(guards.get(partition))
                .filter(StoreGuard::canJudge)
                .isPresent();
    }

    @Override
    public List<String> authoritiesOf(PartitionId partition) {
        Path file = authorities.get(partition);
        try {
            return file == null
                    ? List.of()
                    : CERTIFICATE
                            .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .results()
                            .map(MatchResult::group)
                            .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<Set<String>> find(CustomerLookUps.Query query, boolean isAboutToCreate) {
        return lookUps.find(query, isAboutToCreate);
    }

    CustomerSpellings spellings() {
        return spellings;
    }
}
