package io.foreshard.benchmarks.sidecar;

import io.foreshard.benchmarks.measure.Program;
import io.foreshard.benchmarks.measure.Servers;
import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.sidecar.CacheSidecar;
import io.foreshard.stack.Release;
import io.foreshard.stack.soak.Cores;
import io.foreshard.stack.soak.Keys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import redis.clients.jedis.Jedis;

/**
 * One region: etcd, Kafka, a Redis as home and one as cache on the core of the servers, a Redis to compare with, and a sidecar
 * once it is asked for. For one thread.
 */
final class SidecarDeployment {

    private static final String REGION = "eu-west";

    /** Room for all copies, so that nothing is evicted. */
    private static final long CACHE_BYTES = 512L << 20;

    private static final Pattern REWRITING = Pattern.compile("aof_rewrite_(in_progress|scheduled):1");
    private static final int MAX_REWRITE_SECONDS = 120;

    private final Path folder;
    private final Servers servers;
    private final RedisServer home;
    private final RedisServer cache;
    private final RedisServer direct;

    /** Starts the Redis servers and initializes everything; all of it ends with the servers. */
    SidecarDeployment(Servers servers, Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        this.servers = servers;
        this.home = redis("home", RedisOptions.relaxedStore().with("appendonly", "no"));
        this.cache = redis("cache", RedisOptions.cache(CACHE_BYTES));
        this.direct = redis("direct", RedisOptions.cache(CACHE_BYTES));
        Release.CURRENT.initialize(write(Group.LOCAL, home.port()));
        Cores.putBehind(servers.kafka().processId());
    }

    private RedisServer redis(String name, RedisOptions options) throws IOException, InterruptedException {
        RedisServer server = servers.opened(RedisServer.start(folder.resolve(name), options));
        Cores.pin(server.processId(), Cores.SERVER);
        return server;
    }

    private Path write(Group group, int homePort) throws IOException {
        ConfigurationDocument document = servers.document()
                .set("regions", List.of(REGION))
                .set("partitions.eu-1.region", REGION)
                .set("partitions.eu-1.kind", "redis")
                .set("partitions.eu-1.durable", false)
                .set("partitions.eu-1.host", "127.0.0.1")
                .set("partitions.eu-1.port", homePort)
                .set("sidecars.eu-west.bindAddress", "127.0.0.1")
                .set("sidecar.limits.connections", 11_000)
                .set("sidecar.boundedKeys", List.of("*:*"))
                .set("sidecar.cacheTimeToLive", Duration.ofDays(1))
                .set("sidecar.localCache", group == Group.LOCAL ? "256MiB" : "0B");
        if (group != Group.HOME) {
            document.set("caches.eu-west.host", "127.0.0.1").set("caches.eu-west.port", cache.port());
        }
        Path file = folder.resolve(group.title() + ".yaml");
        document.write(file);
        return file;
    }

    /** A sidecar on the core of the servers, once it answers; the caller closes it before the next one. */
    Program startSidecar(Group group, int homePort, String... jvmOptions) throws IOException, InterruptedException {
        Path file = write(group, homePort);
        List<String> options = new ArrayList<>(Release.sidecarSpeedOptions());
        options.addAll(List.of(jvmOptions));
        List<String> command = JavaProgram.command(options, CacheSidecar.class, "--config", file, "--region", REGION);
        PortLease port = PortLease.take();
        Map<String, String> environment = Map.of("FORESHARD_SIDECARS_EU_WEST_PORT", Integer.toString(port.port()));
        Program sidecar = new Program("sidecar", Cores.on(Cores.SERVER, command), environment, port, folder);
        try {
            sidecar.await(HealthChecks.redis(port.port(), ""));
            return sidecar;
        } catch (RuntimeException | InterruptedException e) {
            sidecar.close();
            throw e;
        }
    }

    /** Makes the home and the Redis to compare with equally durable: both sync every write to disk before they answer, or both keep nothing there. */
    void syncEveryWrite(boolean sync) throws InterruptedException {
        for (RedisServer server : List.of(home, direct)) {
            try (Jedis jedis = Keys.connect(server.port())) {
                jedis.configSet("appendfsync", "always");
                jedis.configSet("auto-aof-rewrite-percentage", "0");
                jedis.configSet("appendonly", sync ? "yes" : "no");
                awaitFirstFile(jedis);
            }
        }
    }

    /** Redis syncs nothing until it has written what it holds to its first append-only file. */
    private static void awaitFirstFile(Jedis jedis) throws InterruptedException {
        Stopwatch since = new Stopwatch();
        while (REWRITING.matcher(jedis.info("persistence")).find()) {
            if (since.seconds() > MAX_REWRITE_SECONDS) {
                throw new IllegalStateException(
                        "Redis has not written its append-only file within " + MAX_REWRITE_SECONDS + " s");
            }
            Thread.sleep(50);
        }
    }

    int homePort() {
        return home.port();
    }

    RedisServer direct() {
        return direct;
    }

    /** The process behind the sidecar, if there is one. */
    long backingProcess(Group group) {
        return group == Group.REDIS ? cache.processId() : home.processId();
    }

    Path folder() {
        return folder;
    }
}
