package io.foreshard.sidecar;

import io.foreshard.configuration.SidecarConfiguration;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.sidecar.command.CommandPlanner;
import io.foreshard.sidecar.command.ForwardingRoutes;
import io.foreshard.sidecar.command.HomeCommands;
import io.foreshard.sidecar.command.KeySpace;
import io.foreshard.sidecar.command.SlowLog;
import io.foreshard.sidecar.command.Users;
import io.foreshard.sidecar.memory.ConnectionBudget;
import io.foreshard.sidecar.memory.HeapShare;
import io.foreshard.sidecar.routing.Listings;
import io.foreshard.sidecar.server.CommandRunner;
import io.foreshard.sidecar.server.RequestLog;
import io.foreshard.sidecar.server.RespServer;
import io.foreshard.sidecar.server.RouteServer;
import io.foreshard.sidecar.transport.EventLoops;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The ports at which Redis clients and proxies reach a data plane. Thread-safe. */
final class Listeners implements AutoCloseable {

    private final Listings listings;
    private final RespServer server;
    private final Optional<RouteServer> routeServer;

    /**
     * Starts listening. The plane and the loops stay the caller's to close.
     *
     * @param keptAfterEnd how long the stores keep the record of a key that has ended
     * @param info returns the text of INFO
     */
    Listeners(
            SidecarSettings settings,
            Duration keptAfterEnd,
            SidecarConfiguration own,
            DataPlane plane,
            HomeCommands directory,
            Function<List<String>, String> info,
            RequestLog log,
            EventLoops loops,
            InstantSource clock) {
        KeySpace keys = directory.keys();
        SlowLog slowLog = new SlowLog(settings.slowLog(), clock);
        Users users = Users.of(settings);
        this.listings = new Listings(plane.homes().stores(), plane.homes(), keys.tableGroups());
        CommandPlanner commands = new CommandPlanner(new CommandPlanner.Services(
                info, keys, listings, directory, slowLog, clock, settings.multiAsBatch(), keptAfterEnd));
        CommandRunner runner = plane.newRunner(log, settings.limits());
        ConnectionBudget budget = new ConnectionBudget(HeapShare.CONNECTIONS_AND_CACHE.bytes(), plane.local()::limitTo);
        this.server = new RespServer(
                own,
                settings.limits(),
                loops,
                budget,
                new RespServer.Services(
                        commands, runner, plane.reads(), log, slowLog, users, clock, settings.requestTimeout()));
        ForwardingRoutes routes = new ForwardingRoutes(directory, users, keys.tableGroups());
        this.routeServer = own.forwardingPort() == 0
                ? Optional.empty()
                : Optional.of(new RouteServer(own, settings.limits(), loops, budget, routes, log));
    }

    RespServer server() {
        return server;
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

    @Override
    public void close() {
        routeServer.ifPresent(RouteServer::close);
        server.close();
        listings.close();
    }
}
