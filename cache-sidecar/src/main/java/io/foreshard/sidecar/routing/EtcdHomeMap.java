package io.foreshard.sidecar.routing;

import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.access.HomeClaim;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds homes in the shard map in etcd, and in the owner records of the region's stores. For a customer that is not loaded, both are asked together and the
 * first answer counts, so local data needs nothing outside the region. If neither answers, an operation goes by the default rule. That is safe, because a store
 * that is not the home refuses, and names the home if it knows it. A shadow, a prepared copy and a frozen or released item are no claim. Thread-safe.
 *
 * <ul>
 *   <li>If no store of the region claims the item, a request waits a second for etcd, and then tries the default partition. It does not wait if etcd is more
 *       than half as far away as that partition.
 *   <li>If the loaded home is down, or is in another region while the map is out of date, the region's stores are asked first, because a move may have been
 *       missed.
 *   <li>If the customer is not loaded and its default partition names a home that is down, further requests for that item fail for a minute without asking
 *       the default partition.
 *   <li>If an application asks for a home that neither etcd nor the region's stores name, all stores in reach are asked. If none claims the item, the
 *       application gets TRYAGAIN.
 * </ul>
 */
public final class EtcdHomeMap implements HomeMap {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdHomeMap.class);

    /** A request waits this long for etcd, because it needs the rest of its time for the home. */
    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(1);

    /** Together with the wait for etcd, this stays below the three seconds that data sources give a sidecar. */
    private static final Duration STORES_TIMEOUT = Duration.ofMillis(1_800);

    /** While the default partition is down, giving up on a busy store of the region gains nothing. This fits into the default timeout of a command. */
    private static final Duration TIMEOUT_WITHOUT_GUESS = Duration.ofSeconds(3);

    /** After this time without contact, requests do not wait for etcd. */
    private static final Duration SILENCE = Duration.ofSeconds(2);

    private static final int MAX_REDIRECTS = 10_000;

    private final ShardMapReader reader;
    private final Map<PartitionId, StoreClaims> stores;
    private final Set<PartitionId> nearby;
    private final Set<PartitionId> askedAtOnce;
    private final Cache<ItemId, Home> redirects = Caffeine.newBuilder()
            .maximumSize(MAX_REDIRECTS)
            .expireAfterWrite(StoreClaims.MAX_AGE)
            .executor(Runnable::run)
            .build();

    /** @param controlPlane the regions of etcd */
    public EtcdHomeMap(
            ShardMapReader reader,
            Map<PartitionId, StoreClaims> stores,
            Topology topology,
            Region here,
            Collection<Region> controlPlane) {
        this.reader = reader;
        this.stores = Map.copyOf(stores);
        double map = controlPlane.stream()
                .mapToDouble(region -> topology.roundTripMillis(here, region))
                .min()
                .orElse(0);
        this.nearby = partitionsIn(topology, here::equals);
        this.askedAtOnce =
                partitionsIn(topology, region -> isWorthGuessing(map, topology.roundTripMillis(here, region)));
    }

    private static Set<PartitionId> partitionsIn(Topology topology, Predicate<Region> regions) {
        return topology.partitions().entrySet().stream()
                .filter(partition -> regions.test(partition.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether to try the default home before the map has answered. Most such guesses are right, and a wrong one costs a round trip to that home. */
    private static boolean isWorthGuessing(double mapMillis, double homeMillis) {
        return 2 * mapMillis > homeMillis;
    }

    @Override
    public CompletableFuture<Home> locate(ItemId item) {
        Optional<Home> loaded = known(item);
        if (loaded.isPresent()) {
            return unlessArrived(item, loaded.get(), StoreClaims.MAX_AGE);
        }
        CompletableFuture<Optional<Home>> mapped = readMap(item, 0);
        Home guess = lostHomeOrGuess(item);
        if (isOnlyCandidate(guess.partition())) {
            return CompletableFuture.completedFuture(guess);
        }
        CompletableFuture<Optional<Home>> claimed = homeOf(
                        claim(nearby, item, StoreClaims.MAX_AGE, timeoutBefore(guess)))
                .thenApply(home -> home.or(() -> Optional.of(guess).filter(this::isAskedAtOnce)));
        return FirstAnswer.of(List.of(FirstAnswer.within(ETCD_TIMEOUT, mapped), claimed))
                .thenApply(home -> home.orElseGet(() -> lostHomeOrGuess(item)));
    }

    private Duration timeoutBefore(Home guess) {
        return isDown(guess) ? TIMEOUT_WITHOUT_GUESS : STORES_TIMEOUT;
    }

    private boolean isDown(Home home) {
        StoreClaims store = stores.get(home.partition());
        return store != null && store.isDown();
    }

    /**
     * Returns whether no other store needs to be asked for a claim. If the rule names the region's only store, the operation itself asks that store, and the
     * map is loaded before the next one.
     */
    private boolean isOnlyCandidate(PartitionId byRule) {
        return nearby.equals(Set.of(byRule))
                && store(byRule).isCredible()
                && reader.staleness().isZero();
    }

    private boolean isAskedAtOnce(Home guess) {
        return askedAtOnce.contains(guess.partition());
    }

    @Override
    public CompletableFuture<Home> refresh(ItemId item, long minEpoch) {
        Duration maxAge = minEpoch > 0 ? Duration.ZERO : StoreClaims.MAX_AGE;
        return known(item)
                .filter(home -> home.epoch() >= minEpoch)
                .map(home -> unlessArrived(item, home, maxAge))
                .orElseGet(() -> mappedOrNearby(item, readMap(item, minEpoch), maxAge)
                        .thenApply(home -> home.orElseGet(() -> lostHomeOrGuess(item))));
    }

    @Override
    public CompletableFuture<Home> confirmed(ItemId item, long minEpoch) {
        Duration maxAge = minEpoch > 0 ? Duration.ZERO : StoreClaims.RECENT;
        Optional<Home> loaded = known(item).filter(home -> home.epoch() >= minEpoch);
        if (loaded.isPresent()) {
            return unlessArrived(item, loaded.get(), maxAge);
        }
        CompletableFuture<Optional<Home>> mapped = readMap(item, minEpoch);
        CompletableFuture<Optional<Home>> near = mappedOrNearby(item, mapped, maxAge);
        return FirstAnswer.orElse(
                        FirstAnswer.within(ETCD_TIMEOUT, near),
                        () -> FirstAnswer.of(List.of(
                                FirstAnswer.within(STORES_TIMEOUT, FirstAnswer.of(List.of(mapped, near))),
                                claimedAnywhere(item, maxAge))))
                .thenApply(home -> home.or(() -> known(item)).orElseThrow(() -> HomeMap.notConfirmed(item)));
    }

    /** Returns the home by the map or by a store of this region. For a customer that is loaded, the stores are asked only if etcd does not answer. */
    private CompletableFuture<Optional<Home>> mappedOrNearby(
            ItemId item, CompletableFuture<Optional<Home>> mapped, Duration maxAge) {
        CompletableFuture<Optional<Home>> inTime = FirstAnswer.within(ETCD_TIMEOUT, mapped);
        return known(item).isPresent() && reader.staleness().isZero()
                ? FirstAnswer.orElse(inTime, () -> claimed(nearby, item, maxAge))
                : FirstAnswer.of(List.of(inTime, claimed(nearby, item, maxAge)));
    }

    /**
     * Returns the home by the claim of any store. A store that is served without an audit can only confirm what the rule says, and only if no other store
     * claims the item.
     */
    private CompletableFuture<Optional<Home>> claimedAnywhere(ItemId item, Duration maxAge) {
        StoreClaims byRule = stores.get(guess(item).partition());
        CompletableFuture<Optional<Home>> unaudited =
                byRule == null || byRule.isCredible() || known(item).isPresent()
                        ? FirstAnswer.none()
                        : homeOf(FirstAnswer.within(STORES_TIMEOUT, byRule.unaudited(item, maxAge)));
        return FirstAnswer.orElse(claimed(stores.keySet(), item, maxAge), () -> unaudited);
    }

    /**
     * Returns the loaded home, unless a store of this region claims the item at a later epoch. The watch may have been cut off just before it would have
     * reported a move into this region.
     */
    private CompletableFuture<Home> unlessArrived(ItemId item, Home loaded, Duration maxAge) {
        boolean isInDoubt = isDown(loaded)
                || (!nearby.contains(loaded.partition()) && !reader.staleness().isZero());
        return isInDoubt
                ? claim(nearby, item, maxAge, STORES_TIMEOUT)
                        .thenApply(
                                claim -> claim.map(own -> own.orLater(loaded)).orElse(loaded))
                : CompletableFuture.completedFuture(loaded);
    }

    @Override
    public CompletableFuture<Optional<Home>> ownedHere(ItemId item, Duration maxAge) {
        return claimed(nearby, item, maxAge);
    }

    @Override
    public CompletableFuture<Optional<Home>> settledHere(ItemId item) {
        return FirstAnswer.within(
                STORES_TIMEOUT,
                FirstAnswer.of(
                        nearby.stream().map(id -> store(id).settled(item)).toList()));
    }

    @Override
    public CompletableFuture<Home> awaitHome(ItemId item, long minEpoch) {
        return reader.awaitHome(item, minEpoch);
    }

    private CompletableFuture<Optional<Home>> claimed(Set<PartitionId> asked, ItemId item, Duration maxAge) {
        return homeOf(claim(asked, item, maxAge, STORES_TIMEOUT));
    }

    private CompletableFuture<Optional<HomeClaim>> claim(
            Set<PartitionId> asked, ItemId item, Duration maxAge, Duration timeout) {
        return FirstAnswer.within(
                timeout,
                FirstAnswer.of(asked.stream()
                        .map(id -> store(id).credible(item, maxAge))
                        .toList()));
    }

    private static CompletableFuture<Optional<Home>> homeOf(CompletableFuture<Optional<HomeClaim>> claim) {
        return claim.thenApply(found -> found.map(HomeClaim::home));
    }

    private CompletableFuture<Optional<Home>> readMap(ItemId item, long minEpoch) {
        if (reader.silence().compareTo(SILENCE) > 0) {
            return FirstAnswer.none();
        }
        return reader.refresh(item, minEpoch)
                .thenApply(located -> Optional.of(located.home()))
                .exceptionally(failure -> {
                    LOG.debug("the shard map cannot be read", failure);
                    return Optional.empty();
                });
    }

    @Override
    public Optional<Home> known(ItemId item) {
        return reader.peek(item).map(Located::home);
    }

    @Override
    public void noteRedirect(ItemId item, Home named) {
        if (isDown(named)) {
            redirects.put(item, named);
        }
    }

    /**
     * Returns the unreachable home that a store has named for the item, or else the guess. Without the map, each request for a lost home would first visit
     * the default partition, and hold up its connection for that round trip.
     */
    private Home lostHomeOrGuess(ItemId item) {
        return Optional.ofNullable(redirects.getIfPresent(item))
                .filter(named -> isDown(named) && known(item).isEmpty())
                .orElseGet(() -> guess(item));
    }

    /** Returns the home by the default rule, which is always known because a sidecar does not start without it. */
    private Home guess(ItemId item) {
        return reader.guess(item).orElseThrow().home();
    }

    private StoreClaims store(PartitionId id) {
        return requireNonNull(stores.get(id));
    }
}
