package io.foreshard.sidecar;

import io.foreshard.configuration.SidecarConfiguration;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Floors;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.Staleness;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.sidecar.command.Commands;
import io.foreshard.sidecar.command.HomeCommands;
import io.foreshard.sidecar.command.KeySpace;
import io.foreshard.sidecar.command.Routes;
import io.foreshard.sidecar.command.SlowLog;
import io.foreshard.sidecar.command.Users;
import io.foreshard.sidecar.items.HomeMap;
import io.foreshard.sidecar.items.Homes;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Listings;
import io.foreshard.sidecar.items.LocalCache;
import io.foreshard.sidecar.items.NewCustomers;
import io.foreshard.sidecar.items.ReadPath;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.Shadows;
import io.foreshard.sidecar.items.StoreWrites;
import io.foreshard.sidecar.items.Updates;
import io.foreshard.sidecar.items.Watermarks;
import io.foreshard.sidecar.items.WritePath;
import io.foreshard.sidecar.server.CommandRunner;
import io.foreshard.sidecar.server.RequestLog;
import io.foreshard.sidecar.server.RespServer;
import io.foreshard.sidecar.server.RouteServer;
import io.foreshard.sidecar.transport.EventLoops;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/** Everything that answers requests, put together; what it is built on stays the caller's to close. Thread-safe. */
record DataPlane(
        Foundations on,
        LocalCache local,
        Homes homes,
        ReadPath reads,
        Listings listings,
        Updates updates,
        HomeCommands directory,
        RespServer server,
        Optional<RouteServer> routeServer)
        implements AutoCloseable {

    /** 120 MB at most. If more than half as many items are in use, copies of other processes are sometimes not accepted. */
    private static final int FLOORS = 1 << 20;

    /** Operations that wait for one home. */
    private static final int MAX_QUEUED = 10_000;

    private static final Duration FIRST_RETRY = Duration.ofMillis(2);
    private static final Duration MAX_RETRY_PAUSE = Duration.ofMillis(50);

    /** When what was on its way during a purge is purged. */
    private static final long PURGE_AGAIN_MILLIS = 700;

    /**
     * What it is built on.
     *
     * @param nearby partitions of this region
     * @param connectionsPerHome to each partition; half of them read, half write
     * @param keyRulesAgreed whether the other sidecars use the same key rules
     * @param cacheable whether policies allow a copy of this key in this region
     * @param info returns the text of INFO
     */
    record Foundations(
            Set<PartitionId> nearby,
            Map<PartitionId, ? extends PartitionStore> stores,
            StoreWrites writes,
            NewCustomers newCustomers,
            Map<PartitionId, HomeCommands.Address> addresses,
            Set<String> tableGroups,
            BooleanSupplier keyRulesAgreed,
            HomeCommands.Spelling spelling,
            HomeCommands.TableHomes tableHomes,
            int connectionsPerHome,
            HomeMap map,
            Watermarks watermarks,
            RegionalCache regional,
            Shadows shadows,
            Predicate<Key> cacheable,
            RequestLog log,
            Function<List<String>, String> info,
            EventLoops loops,
            ScheduledExecutorService timer,
            InstantSource clock) {}

    /** Starts listening. */
    static DataPlane start(SidecarSettings settings, SidecarConfiguration own, Foundations on) {
        Staleness staleness = new Staleness(settings.stalenessBound(), Staleness.clockSkew(settings.stalenessBound()));
        LocalCache local = new LocalCache(
                settings.localCacheBytes(),
                new Floors(FLOORS, staleness.clockSkew().toMillis()),
                on.cacheable());
        Homes homes =
                new Homes(on.stores(), on.map(), homeSettings(settings, on), on.watermarks(), on.timer(), on.clock());
        ReadPath.Caches caches = new ReadPath.Caches(local, on.regional());
        ReadPath reads = new ReadPath(staleness, settings.cacheTimeToLive(), caches, on.shadows(), homes, on.clock());
        WritePath writes = new WritePath(local, on.regional(), on.shadows(), homes, on.clock());
        Updates updates = new Updates(reads, writes, settings.requestTimeout());
        CommandRunner runner = new CommandRunner(
                reads, writes, updates, on.log(), settings.limits().outputBufferBytes());
        Listings listings = new Listings(on.stores(), homes, on.tableGroups());
        KeySpace keys = new KeySpace(new KeyRules(settings.keyRules()), on.tableGroups(), on.keyRulesAgreed());
        SlowLog slowLog = new SlowLog(settings.slowLog(), on.clock());
        HomeCommands directory = new HomeCommands(
                keys,
                on.map(),
                on.addresses(),
                on.spelling(),
                on.tableHomes(),
                (key, write, home, micros) -> on.log().reported(key, write, homes.tierOf(home.partition()), micros));
        Commands commands = new Commands(new Commands.Services(
                on.info(), keys, listings, directory, slowLog, on.clock(), settings.multiAsBatch()));
        Users users = Users.of(settings);
        RespServer server = new RespServer(
                own,
                settings.limits(),
                on.loops(),
                new RespServer.Services(commands, runner, reads, on.log(), slowLog, users, on.clock()));
        Routes routes = new Routes(directory, users, on.tableGroups());
        Optional<RouteServer> routeServer = own.forwardingPort() == 0
                ? Optional.empty()
                : Optional.of(new RouteServer(own, settings.limits(), on.loops(), routes, on.log()));
        return new DataPlane(on, local, homes, reads, listings, updates, directory, server, routeServer);
    }

    /** Reads passwords and certificates from their files again. */
    void refreshSecrets() {
        server.refreshSecrets();
        routeServer.ifPresent(RouteServer::refreshSecrets);
    }

    /** Accepts no more connections. Each connection ends when everything that has arrived is answered. */
    void finish() {
        server.finish();
        routeServer.ifPresent(RouteServer::finish);
    }

    /** The open connections of Redis clients and of proxies. */
    int connections() {
        return server.connections() + routeServer.map(RouteServer::connections).orElse(0);
    }

    private static Homes.Settings homeSettings(SidecarSettings settings, Foundations on) {
        Routing routing =
                new Routing(settings.freezeWaitBound(), settings.requestTimeout(), FIRST_RETRY, MAX_RETRY_PAUSE);
        int half = Math.max(1, on.connectionsPerHome() / 2);
        return new Homes.Settings(on.nearby(), routing, half, half, MAX_QUEUED, on.writes(), on.newCustomers());
    }

    /**
     * Removes from both caches what policies no longer allow here.
     *
     * @param globs over keys that cover all of it
     */
    void purge(List<String> globs) {
        if (!globs.isEmpty()) {
            purgeOnce(globs);
            var unused = on.timer().schedule(() -> purgeOnce(globs), PURGE_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void purgeOnce(List<String> globs) {
        Predicate<Key> forbidden = on.cacheable().negate();
        local.purge(forbidden);
        on.regional().purge(globs, forbidden);
    }

    @Override
    public void close() {
        routeServer.ifPresent(RouteServer::close);
        server.close();
        listings.close();
        updates.close();
        homes.close();
    }
}
