package io.foreshard.stack.chaos;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.Programs;
import io.foreshard.servers.ServerException;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.StackException;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.proxy.LinkState;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.shop.Shop;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;

/**
 * Measures what three regions still serve during long outages. Every wait is limited, so a product that hangs gets a verdict too. Used once, by one thread.
 *
 * <p>Each region has PostgreSQL, a cache, a sidecar and an etcd member. There are three key rules, and a policy keeps half of each region's customers there.
 * In each {@link RegionalOutage}, all regions send requests for 30 s. Then one sidecar is killed and gets 45 s to become ready, and requests follow for
 * another 30 s. A request is sent once and waits for 8 s. A table then shows the percentage served by region, before and after the restart, with a row for
 * each {@link RequestKind}.
 */
final class GameDay {

    /** The second phase begins after this time, even if the restarted sidecar is not ready. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(45);

    /** The limit for each step that runs while all links are open. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration RESTART_PAUSE = Duration.ofSeconds(5);
    private static final int MAX_STARTS = 20;
    private static final int PARALLEL_STEPS = 36;
    private static final int MAX_NAMED_STEPS = 5;
    private static final int PROGRESS_SECONDS = 10;

    private final LocalStack stack;
    private final List<RegionalOutage> outages;
    private final ProgressLog progress;
    private final EtcdCluster etcd;
    private final List<RegionClient> clients = new ArrayList<>();
    private final List<OutageResult> results = new ArrayList<>();

    GameDay(LocalStack stack, List<RegionalOutage> outages, ProgressLog progress) {
        this.stack = stack;
        this.outages = outages;
        this.progress = progress;
        this.etcd = new EtcdCluster(stack);
    }

    /** Timeouts and bounds are the shipped ones. No planner runs, because the promises are for customers who are not being moved. */
    static StackOptions stack(Path runFolder) {
        return StackOptions.defaults(runFolder).with(stack -> {
            stack.regions = RegionalOutage.REGIONS;
            stack.etcdPerRegion = true;
            stack.flink = FlinkMode.NONE;
            stack.executors = 1;
            stack.settings.putAll(Shop.SETTINGS);
            stack.settings.put("sidecar.keyRules", RegionCustomers.KEY_RULES);
        });
    }

    /** @param out gets the table of each outage as soon as that has ended */
    GameDayResult run(Path historyFile, PrintWriter out) throws IOException, InterruptedException {
        Map<String, String> stored = new ConcurrentHashMap<>();
        List<Violation> stuck;
        try (History history = new History(historyFile);
                Tasks restarts = new Tasks("game-day-restart", RegionalOutage.REGIONS.size())) {
            prepare(history, restarts);
            stuck = playAll(restarts, out);
            attempt("reading every key back", ofAllClients(client -> client.readingBack(stored)));
        }
        Duration bound = stack.configuration().sidecar().stalenessBound();
        return GameDayResult.of(results, History.read(historyFile), stored, bound)
                .with(stuck);
    }

    private void prepare(History history, Tasks restarts) throws InterruptedException {
        progress.log("setting up the shop's tables, and a policy for each region");
        etcd.elect(etcdMember(RegionalOutage.US));
        // In the adopted partition's region a guessed table home is right, so no sidecar restarts there.
        Shop shop = Shop.open(stack, new PartitionId(RegionalOutage.US + "-1"));
        try (DirectStores map = DirectStores.open(stack.configuration(), region -> false)) {
            for (Region region : RegionalOutage.REGIONS) {
                RegionCustomers customers = new RegionCustomers(
                        region, map.rule(), stack.configuration().controlGroup());
                clients.add(new RegionClient(stack, customers, history));
            }
        }
        require(
                "setting the policies",
                ofAllClients(client -> Map.of(client.region().name(), () -> setsPolicy(client.customers()))));
        createCustomers(shop);
        progress.log("restarting the sidecars, so that they have seen no customer");
        stack.names("sidecar").forEach(name -> restarts.start(() -> stack.restart(name)));
        restarts.awaitAll(TIMEOUT);
        awaitRecovery();
    }

    private boolean setsPolicy(RegionCustomers customers) {
        String region = customers.region().name();
        return succeeds("policy", "set", region, "--customers", customers.residents(), "--regions", region);
    }

    private void migrate(String customer, Region region) {
        progress.log("moving " + customer + ", which has started at its default partition");
        var _ = succeeds("migrate", customer, "--to", region.name(), "--wait");
    }

    private boolean succeeds(String... command) {
        Programs.Result result = stack.installed().foreshard(stack.configurationFile(), command);
        if (result.exitCode() != 0) {
            progress.log(result.output().strip());
        }
        return result.exitCode() == 0;
    }

    private void createCustomers(Shop shop) throws InterruptedException {
        int unseen = 2 * outages.size() * OutageLoad.UNSEEN_PER_KIND;
        List<ForeshardDataSource> dataSources = new ArrayList<>();
        try {
            require("creating customers", ofAllClients(client -> {
                ForeshardDataSource dataSource = shop.dataSource(client.region());
                dataSources.add(dataSource);
                return client.creation(dataSource, unseen, customer -> migrate(customer, client.region()));
            }));
        } finally {
            dataSources.forEach(ForeshardDataSource::close);
        }
    }

    /** Stops early if the stack does not recover, since the next outage would be blamed for that. */
    private List<Violation> playAll(Tasks restarts, PrintWriter out) throws InterruptedException {
        for (RegionalOutage outage : outages) {
            try {
                etcd.elect(etcdMember(RegionalOutage.US));
                require("warming up", new OutageLoad(clients, outage, System.nanoTime()).warmUp());
                OutageResult result = play(outage, restarts);
                results.add(result);
                result.print(out);
                awaitRecovery();
            } catch (StackException e) {
                return List.of(new Violation(Violation.Kind.STUCK, outage.toString(), String.valueOf(e.getMessage())));
            }
        }
        return List.of();
    }

    private OutageResult play(RegionalOutage outage, Tasks restarts) throws InterruptedException {
        progress.log("outage %d of %d: %s", results.size() + 1, outages.size(), outage.description());
        try {
            stack.state().links().stream()
                    .filter(outage::cuts)
                    .forEach(link -> stack.proxy().setState(link.name(), LinkState.CUT));
            long start = System.nanoTime();
            List<TimedRequest> before = new OutageLoad(clients, outage, start).run();
            boolean ready = restartSidecar(outage.restarted(), restarts);
            List<TimedRequest> after = new OutageLoad(clients, outage, start).run();
            if (etcd.serves(etcdMember(outage.leaderless()))) {
                throw new StackException(
                        "the outage proves nothing, because etcd still answers in " + outage.leaderless());
            }
            return OutageResult.of(outage, before, ready, after);
        } finally {
            stack.proxy().openAll();
        }
    }

    /** Returns whether it became ready in time. Otherwise its start continues in the background. */
    private boolean restartSidecar(Region region, Tasks restarts) throws InterruptedException {
        String name = "sidecar " + region;
        progress.log("killing and starting " + name);
        stack.component(name).server().kill();
        restarts.start(() -> keepStarting(name));
        RegionClient client = clients.get(RegionalOutage.REGIONS.indexOf(region));
        boolean ready = client.readiness().poll(START_TIMEOUT).isEmpty();
        progress.log(name + (ready ? " is ready" : " is not ready") + ", and the outage continues");
        return ready;
    }

    /** Like an orchestrator, it starts a process again that gives up. */
    private void keepStarting(String name) throws InterruptedException {
        for (int start = 0; start < MAX_STARTS; start++) {
            try {
                stack.restart(name);
                return;
            } catch (ServerException e) {
                progress.log(String.valueOf(e.getMessage()));
                Thread.sleep(RESTART_PAUSE.toMillis());
            }
        }
    }

    private void awaitRecovery() throws InterruptedException {
        require(
                "waiting for the sidecars to reach all homes",
                ofAllClients(client -> Map.of(
                        client.region().name(), () -> client.readiness().answers() && client.reachesAllHomes())));
    }

    private Map<String, HealthCheck> ofAllClients(Function<RegionClient, Map<String, HealthCheck>> steps) {
        Map<String, HealthCheck> all = new HashMap<>();
        clients.forEach(client -> all.putAll(steps.apply(client)));
        return all;
    }

    private void require(String activity, Map<String, HealthCheck> steps) throws InterruptedException {
        List<String> failed =
                attempt(activity, steps).stream().limit(MAX_NAMED_STEPS).toList();
        if (!failed.isEmpty()) {
            throw new StackException(
                    activity + " did not succeed within " + TIMEOUT.toSeconds() + " s, for example for " + failed);
        }
    }

    /** Repeats each step until it succeeds, and returns the names of those that have not when the time is up. */
    private Set<String> attempt(String activity, Map<String, HealthCheck> steps) throws InterruptedException {
        progress.log(activity);
        Set<String> pending = new ConcurrentSkipListSet<>(steps.keySet());
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (Tasks tasks = new Tasks("game-day-step", PARALLEL_STEPS)) {
            steps.forEach((name, step) -> tasks.start(() -> {
                Duration left = Duration.ofNanos(deadline - System.nanoTime());
                if (!left.isNegative() && step.poll(left).isEmpty()) {
                    pending.remove(name);
                }
                progress.logEvery(
                        PROGRESS_SECONDS, () -> activity + ": " + pending.size() + " of " + steps.size() + " left");
            }));
            tasks.awaitAll(TIMEOUT.multipliedBy(2));
        }
        return pending;
    }

    private static String etcdMember(Region region) {
        return "etcd-" + region;
    }
}
