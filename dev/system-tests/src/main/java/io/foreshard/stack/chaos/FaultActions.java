package io.foreshard.stack.chaos;

import io.foreshard.servers.ServerException;
import io.foreshard.stack.Component;
import io.foreshard.stack.ComponentRecord;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.StackException;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.proxy.LinkSpec;
import io.foreshard.stack.proxy.LinkState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/** What each kind of fault does to a running stack, and how it is undone: all calls return when it is. Thread-safe. */
final class FaultActions {

    /** Another fault may kill Kafka meanwhile, and an executor is not ready until Kafka has started again. */
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);

    private static final int RESTARTS = 3;
    private static final double SLOW_MILLIS = 400;

    private static final String MEMORY_LIMIT = "maxmemory";

    /** Less than an empty Redis takes: a store refuses what needs memory, a cache drops all it has. */
    private static final String FULL_BYTES = "500000";

    private final LocalStack stack;
    private final Consumer<String> log;
    private final EtcdCluster etcd;
    private final List<LinkSpec> regionLinks;
    private final Map<String, ReentrantLock> locks = new ConcurrentHashMap<>();

    /** @param log gets a line for every fault */
    FaultActions(LocalStack stack, Consumer<String> log) {
        this.stack = stack;
        this.log = log;
        this.etcd = new EtcdCluster(stack);
        this.regionLinks =
                stack.state().links().stream().filter(link -> !link.isLocal()).toList();
    }

    /** A component that is down is hit when it is back. */
    void hit(PlannedFault fault) throws InterruptedException {
        FaultKind kind = fault.kind();
        // Which member of etcd it is, is looked up when the fault before has ended.
        hold(kind.target().isEtcd() ? "etcd" : fault.pick(names(kind.target())), () -> {
            String target = fault.pick(names(kind.target()));
            log.accept(kind.label() + " " + target + " for " + fault.duration().toMillis() / 1000.0 + " s");
            perform(kind.action(), target, fault.duration());
        });
    }

    /** Names what faults are working on, and where further ones wait. */
    String underWay() {
        return locks.entrySet().stream()
                .filter(lock -> lock.getValue().isLocked())
                .map(lock ->
                        lock.getKey() + (lock.getValue().hasQueuedThreads() ? " (another fault waits for it)" : ""))
                .sorted()
                .collect(Collectors.joining(", ", "busy with ", ""));
    }

    /** Keeps two faults from hitting the same component or group at the same time. */
    private void hold(String component, Tasks.Task step) throws InterruptedException {
        ReentrantLock lock = locks.computeIfAbsent(component, name -> new ReentrantLock());
        lock.lockInterruptibly();
        try {
            step.run();
        } finally {
            lock.unlock();
        }
    }

    /** Of components, or of links; at least one. */
    private List<String> names(FaultKind.Target target) throws InterruptedException {
        return switch (target) {
            case EXECUTOR -> stack.names("executor");
            case SIDECAR -> stack.names("sidecar");
            case ETCD_LEADER -> List.of(etcd.leader());
            case ETCD_FOLLOWER -> etcd.followers();
            case ETCD -> List.of("all members");
            case STORE -> stack.names("postgres", "redis-store");
            case REDIS_STORE -> stack.names("redis-store");
            case REPLICATED_STORE -> stack.names("postgres");
            case CACHE -> stack.names("redis-cache");
            case KAFKA -> List.of("kafka");
            case LINK -> regionLinks.stream().map(LinkSpec::name).toList();
            case STORE_LINKS -> List.of("all links to stores");
            case REGIONS -> List.of("all links");
            case SERVICES -> List.of("all services");
        };
    }

    private void perform(FaultKind.Action action, String target, Duration duration) throws InterruptedException {
        switch (action) {
            case KILL -> kill(stack.component(target), duration);
            case PAUSE -> pause(stack.component(target), duration);
            case CUT -> disturb(links(target), LinkState.CUT, duration);
            case RESET -> disturb(links(target), LinkState.RESET, duration);
            case DELIVER_LATE -> disturb(linksToStores(), LinkState.LATE, duration);
            case SLOW -> slow(target, duration);
            case FILL_ETCD -> fillEtcd(duration);
            case FILL_REDIS -> fillRedis(stack.component(target).describe(), duration);
            case FAIL_OVER -> stack.failOver(target);
            case REVOKE_LOGIN -> revokeLogin(duration);
            case CHANGE_CLOCK -> changeClock(stack.component(target).describe(), duration);
            case RESTART_ALL -> restartServices();
        }
    }

    private void kill(Component component, Duration duration) throws InterruptedException {
        component.server().kill();
        Thread.sleep(duration.toMillis());
        for (int attempt = 1; ; attempt++) {
            try {
                stack.restart(component.name());
                return;
            } catch (StackException | ServerException e) {
                if (attempt == RESTARTS) {
                    throw e;
                }
                log.accept(component.name() + " did not come back and is restarted: " + e.getMessage());
            }
        }
    }

    /** As {@code docs/operations/upgrade.md} says. */
    private void restartServices() throws InterruptedException {
        for (String service : stack.services()) {
            hold(service, () -> stack.restartUntilReady(service, READY_TIMEOUT));
        }
    }

    private static void pause(Component component, Duration duration) throws InterruptedException {
        component.server().pause();
        undoAfter(duration, () -> component.server().resume());
    }

    private void disturb(List<LinkSpec> links, LinkState state, Duration duration) throws InterruptedException {
        links.forEach(link -> stack.proxy().setState(link.name(), state));
        undoAfter(duration, () -> links.forEach(link -> stack.proxy().setState(link.name(), LinkState.OPEN)));
    }

    private void slow(String target, Duration duration) throws InterruptedException {
        List<LinkSpec> links = links(target);
        links.forEach(link -> stack.proxy().setRoundTripMillis(link.name(), SLOW_MILLIS));
        undoAfter(
                duration,
                () -> links.forEach(link -> stack.proxy().setRoundTripMillis(link.name(), link.roundTripMillis())));
    }

    /** One by its name, or all of them. */
    private List<LinkSpec> links(String target) {
        List<LinkSpec> named =
                regionLinks.stream().filter(link -> link.name().equals(target)).toList();
        return named.isEmpty() ? regionLinks : named;
    }

    private List<LinkSpec> linksToStores() {
        List<LinkSpec> links = regionLinks.stream()
                .filter(link -> stack.configuration().partitions().keySet().stream()
                        .anyMatch(partition -> link.name().endsWith(">" + partition)))
                .toList();
        if (links.isEmpty()) {
            throw new StackException("no link leads to the store of another region: " + regionLinks);
        }
        return links;
    }

    private void fillEtcd(Duration duration) throws InterruptedException {
        try {
            etcd.fill();
            Thread.sleep(duration.toMillis());
        } finally {
            etcd.free();
        }
    }

    private void revokeLogin(Duration duration) throws InterruptedException {
        stack.letServicesLogIn(false);
        undoAfter(duration, () -> stack.letServicesLogIn(true));
    }

    /** Ahead or behind by as long as it lasts: the schedule decides both. */
    private void changeClock(ComponentRecord sidecar, Duration duration) throws InterruptedException {
        Path file = JumpingClock.file(stack.runFolder(), sidecar.region());
        JumpingClock.jump(file, duration.toMillis() % 2 == 0 ? duration : duration.negated());
        undoAfter(duration, () -> JumpingClock.jump(file, Duration.ZERO));
    }

    private static void fillRedis(ComponentRecord redis, Duration duration) throws InterruptedException {
        DefaultJedisClientConfig.Builder login = DefaultJedisClientConfig.builder();
        if (!redis.password().isEmpty()) {
            login.password(redis.password());
        }
        try (Jedis jedis = new Jedis(new HostAndPort("127.0.0.1", redis.port()), login.build())) {
            String before = jedis.configGet(MEMORY_LIMIT).get(MEMORY_LIMIT);
            jedis.configSet(MEMORY_LIMIT, FULL_BYTES);
            undoAfter(duration, () -> jedis.configSet(MEMORY_LIMIT, before));
        }
    }

    private static void undoAfter(Duration duration, Runnable undo) throws InterruptedException {
        try {
            Thread.sleep(duration.toMillis());
        } finally {
            undo.run();
        }
    }
}
