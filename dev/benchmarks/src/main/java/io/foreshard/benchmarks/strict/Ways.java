package io.foreshard.benchmarks.strict;

import io.foreshard.benchmarks.measure.Program;
import io.foreshard.benchmarks.measure.Servers;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.servers.Disk;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.Programs;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.Server;
import io.foreshard.sidecar.CacheSidecar;
import io.foreshard.stack.Release;
import io.foreshard.stack.soak.Cores;
import io.foreshard.stack.soak.Keys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts the ways to the data on the core of the servers, and fills them. Every store syncs each write to disk. All ends with the servers. For one thread. */
record Ways(Servers servers, Path folder, int keys) {
    private static final String REGION = "eu-west";
    private static final long CACHE_BYTES = 512L << 20;

    Way redis(String name) throws InterruptedException {
        RedisServer store = redisStore(name);
        return new Way(name, filled(store.port()), List.of(), List.of(store.processId()), List.of());
    }

    Way postgres(String name) throws SQLException {
        PostgresServer store = postgresStore(name);
        SqlClients clients = servers.opened(new SqlClients(store, keys));
        return new Way(name, clients, List.of(), List.of(), List.of(store.processId()));
    }

    Way nutcracker(String name) throws InterruptedException {
        RedisServer store = redisStore(name);
        PortLease port = PortLease.take();
        Path file = Disk.write(
                folder.resolve("nutcracker.yml"),
                List.of(
                        "direct:",
                        "  listen: 127.0.0.1:" + port.port(),
                        "  redis: true",
                        "  servers:",
                        "   - 127.0.0.1:" + store.port() + ":1"));
        List<String> command = List.of(
                Programs.require("nutcracker", "nutcracker").toString(),
                "--conf-file=" + file,
                "--stats-addr=127.0.0.1",
                "--stats-port=" + servers.opened(PortLease.take()).port());
        Program proxy = servers.opened(new Program(name, Cores.on(Cores.SERVER, command), Map.of(), port, folder));
        proxy.await(() -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
                return socket.isConnected();
            }
        });
        return new Way(name, filled(proxy.port()), List.of(proxy.processId()), List.of(store.processId()), List.of());
    }

    Way sidecarWithRedis(String name, Release release) throws IOException, InterruptedException {
        RedisServer home = redisStore(name);
        RedisServer cache = cache(name);
        Program sidecar = sidecar(name, release, document(name, home, cache).set("partitions.eu-1.kind", "redis"));
        List<Long> both = List.of(home.processId(), cache.processId());
        return new Way(name, filled(sidecar), List.of(sidecar.processId()), both, List.of());
    }

    Way sidecarWithPostgres(String name, Release release) throws IOException, InterruptedException {
        PostgresServer home = postgresStore(name);
        RedisServer cache = cache(name);
        ConfigurationDocument document = document(name, home, cache)
                .set("partitions.eu-1.kind", "postgres")
                .set("partitions.eu-1.user", home.user());
        Program sidecar = sidecar(name, release, document);
        return new Way(
                name,
                filled(sidecar),
                List.of(sidecar.processId()),
                List.of(cache.processId()),
                List.of(home.processId()));
    }

    /** The sidecar's reads are strict. It has both caches, which its writes have to invalidate. */
    private ConfigurationDocument document(String name, Server home, RedisServer cache) {
        return servers.document()
                .set("kafka.topicPrefix", name.replace('_', '-') + "-")
                .set("etcd.prefix", "/" + name)
                .set("regions", List.of(REGION))
                .set("partitions.eu-1.region", REGION)
                .set("partitions.eu-1.host", "127.0.0.1")
                .set("partitions.eu-1.port", home.port())
                .set("caches.eu-west.host", "127.0.0.1")
                .set("caches.eu-west.port", cache.port())
                .set("sidecars.eu-west.bindAddress", "127.0.0.1")
                .set("sidecar.cacheTimeToLive", Duration.ofDays(1))
                .set("sidecar.localCache", "256MiB");
    }

    private Program sidecar(String name, Release release, ConfigurationDocument document)
            throws IOException, InterruptedException {
        Path file = folder.resolve(name + ".yaml");
        document.set("sidecar.defaultMode", "strict"); // an earlier release has another default
        document.write(file);
        release.initialize(file);
        List<String> options = new ArrayList<>(Release.sidecarSpeedOptions());
        options.add("-XX:-UseDynamicNumberOfCompilerThreads"); // the compiler's time is read from its threads
        List<String> command = JavaProgram.command(
                options,
                release.classPath(),
                CacheSidecar.class.getName(),
                List.of("--config", file, "--region", REGION));
        PortLease port = PortLease.take();
        Map<String, String> environment = Map.of("FORESHARD_SIDECARS_EU_WEST_PORT", Integer.toString(port.port()));
        Program sidecar = servers.opened(new Program(name, Cores.on(Cores.SERVER, command), environment, port, folder));
        sidecar.await(HealthChecks.redis(port.port(), ""));
        return sidecar;
    }

    /** A rewrite of the append-only file would fall into some rounds and not into others. */
    private RedisServer redisStore(String name) {
        RedisOptions options = RedisOptions.store().with("auto-aof-rewrite-percentage", "0");
        return pinned(RedisServer.start(folder.resolve(name), options));
    }

    private RedisServer cache(String name) {
        return pinned(RedisServer.start(folder.resolve(name + "-cache"), RedisOptions.cache(CACHE_BYTES)));
    }

    private PostgresServer postgresStore(String name) {
        return pinned(PostgresServer.start(folder.resolve(name), PostgresOptions.durable()));
    }

    private <T extends Server> T pinned(T server) {
        Cores.pinWithChildren(servers.opened(server).processId(), Cores.SERVER);
        return server;
    }

    private Clients filled(Program sidecar) throws InterruptedException {
        Cores.release(sidecar.processId());
        return new RedisClients(written(sidecar.port()), /* isSidecar= */ true);
    }

    private Clients filled(int port) throws InterruptedException {
        return new RedisClients(written(port), /* isSidecar= */ false);
    }

    private Keys written(int port) throws InterruptedException {
        Keys all = new Keys(port, keys);
        all.write();
        return all;
    }
}
