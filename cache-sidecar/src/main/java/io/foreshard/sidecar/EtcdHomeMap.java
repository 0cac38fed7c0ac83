package io.foreshard.sidecar;

import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.sidecar.items.HomeMap;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds homes in the shard map in etcd. While etcd does not answer, it uses the last known map or the default rule. That is safe, because a store that is not
 * the home refuses, and names the home if it knows it. For the same reason, the first request for a customer does not wait for a distant etcd: it asks the
 * home by the rule while the map is read. Thread-safe.
 */
final class EtcdHomeMap implements HomeMap {

    /** A request waits this long for etcd, because it needs the rest of its time for the home. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** After this time without contact, requests do not wait for etcd. */
    private static final Duration SILENCE = Duration.ofSeconds(2);

    private final ShardMapReader reader;

    private final Set<PartitionId> askedAtOnce;

    /** @param controlPlane the regions of etcd */
    EtcdHomeMap(ShardMapReader reader, Topology topology, Region here, Collection<Region> controlPlane) {
        this.reader = reader;
        double map = controlPlane.stream()
                .mapToDouble(region -> topology.roundTripMillis(here, region))
                .min()
                .orElse(0);
        this.askedAtOnce = topology.partitions().entrySet().stream()
                .filter(partition -> isWorthGuessing(map, topology.roundTripMillis(here, partition.getValue())))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** A wrong guess costs a round trip to that home, waiting costs one to the map, and most guesses are right. */
    private static boolean isWorthGuessing(double mapMillis, double homeMillis) {
        return 2 * mapMillis > homeMillis;
    }

    @Override
    public CompletableFuture<Home> locate(ItemId item) {
        CompletableFuture<Home> asked = orGuess(item, () -> reader.locate(item));
        if (asked.isDone()) {
            return asked;
        }
        return reader.guess(item)
                .map(Located::home)
                .filter(home -> askedAtOnce.contains(home.partition()))
                .map(CompletableFuture::completedFuture)
                .orElse(asked);
    }

    @Override
    public CompletableFuture<Home> refresh(ItemId item, long minEpoch) {
        return orGuess(item, () -> reader.refresh(item, minEpoch));
    }

    @Override
    public CompletableFuture<Home> awaitHome(ItemId item, long minEpoch) {
        return reader.awaitHome(item, minEpoch);
    }

    private CompletableFuture<Home> orGuess(ItemId item, Supplier<CompletableFuture<Located>> ask) {
        if (reader.staleness().compareTo(SILENCE) > 0) {
            Optional<Located> guess = reader.guess(item);
            if (guess.isPresent()) {
                return CompletableFuture.completedFuture(guess.get().home());
            }
        }
        CompletableFuture<Located> asked = ask.get();
        if (asked.isDone() && !asked.isCompletedExceptionally()) {
            return asked.thenApply(Located::home);
        }
        return asked.copy()
                .orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> reader.guess(item)
                        .map(CompletableFuture::completedFuture)
                        .orElse(asked))
                .thenApply(Located::home);
    }
}
