package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Home;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.servers.Await;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.SelfSigned;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.regional.RedisRegionalCache;
import io.foreshard.sidecar.transport.EventLoops;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS with certificates that the JDK's own keytool makes. */
class TlsIT {

    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    static Path keys;

    private static SelfSigned first;
    private static SelfSigned second;
    private static SelfSigned client;

    @TempDir
    Path folder;

    @BeforeAll
    static void makeIdentities() throws Exception {
        first = SelfSigned.create(keys, "first", "RSA");
        second = SelfSigned.create(keys, "second", "EC");
        client = SelfSigned.create(keys, "client", "EC");
    }

    private Map<String, Object> files(Optional<SelfSigned> clients, boolean required) throws Exception {
        Map<String, Object> options = new HashMap<>(Map.of(
                "sidecars.eu-west.tls.certificateFile", folder.resolve("server.pem"),
                "sidecars.eu-west.tls.keyFile", folder.resolve("server.key")));
        if (clients.isPresent()) {
            Path authorities = folder.resolve("clients.pem");
            Files.writeString(authorities, clients.get().certificatePem());
            options.put("sidecars.eu-west.tls.clientCaFile", authorities);
            options.put("sidecars.eu-west.tls.clientCertificates", required ? "required" : "optional");
        }
        return options;
    }

    private void install(SelfSigned server) throws Exception {
        server.write(folder.resolve("server.pem"), folder.resolve("server.key"));
    }

    private static ModelSidecar start(Map<String, Object> files) {
        return new ModelSidecar(List.of(ModelSidecar.EU_1), files);
    }

    /** Returns the answer to PING of a server with this identity. A connection that ends without an answer throws, however the server has ended it. */
    private static String ping(ModelSidecar sidecar, SelfSigned server, Optional<SelfSigned> client) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("server", server.certificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(client.map(SelfSigned::store).orElse(null), SelfSigned.PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        try (SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), sidecar.port())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write("PING\r\n".getBytes(US_ASCII));
            byte[] answer = new byte[7];
            new DataInputStream(socket.getInputStream()).readFully(answer);
            return new String(answer, US_ASCII);
        }
    }

    @Test
    void a_missing_file_of_authorities_admits_nobody_and_half_a_renewal_keeps_no_old_one() throws Exception {
        install(first);
        try (ModelSidecar sidecar = start(files(Optional.of(client), true))) {
            assertEquals("+PONG\r\n", ping(sidecar, first, Optional.of(client)));
            Files.delete(folder.resolve("clients.pem"));
            sidecar.listeners.server().refreshSecrets();
            assertThrows(IOException.class, () -> ping(sidecar, first, Optional.of(client)));
            assertThrows(IOException.class, () -> ping(sidecar, first, Optional.empty()));

            Files.writeString(folder.resolve("server.pem"), second.certificatePem());
            Files.writeString(folder.resolve("clients.pem"), second.certificatePem());
            sidecar.listeners.server().refreshSecrets();
            assertEquals("+PONG\r\n", ping(sidecar, first, Optional.of(second)));
            assertThrows(IOException.class, () -> ping(sidecar, first, Optional.of(client)));
        }
    }

    @Test
    void a_replaced_certificate_is_used_at_once_and_half_of_one_not_at_all() throws Exception {
        install(first);
        try (ModelSidecar sidecar = start(files(Optional.empty(), false))) {
            assertEquals("+PONG\r\n", ping(sidecar, first, Optional.empty()));
            Files.writeString(folder.resolve("server.pem"), second.certificatePem());
            sidecar.listeners.server().refreshSecrets();
            assertEquals("+PONG\r\n", ping(sidecar, first, Optional.empty()));
            install(second);
            sidecar.listeners.server().refreshSecrets();
            assertEquals("+PONG\r\n", ping(sidecar, second, Optional.empty()));
            assertThrows(SSLException.class, () -> ping(sidecar, first, Optional.empty()));
        }
    }

    /** Many more clients are refused at once than may shake hands outside the budget. */
    @Test
    void every_client_beyond_the_limit_learns_why_and_a_later_one_is_served() throws Exception {
        install(second);
        Map<String, Object> options = files(Optional.empty(), false);
        options.put("sidecar.limits.connections", 1);
        SocketFactory sockets = second.trustingSockets();
        try (ModelSidecar sidecar = start(options);
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<String> ping = () -> {
                try (RawConnection connection =
                        new RawConnection(sockets.createSocket(InetAddress.getLoopbackAddress(), sidecar.port()))) {
                    return connection.call("PING");
                }
            };
            try (RawConnection only =
                    new RawConnection(sockets.createSocket(InetAddress.getLoopbackAddress(), sidecar.port()))) {
                assertEquals("+PONG\r\n", only.call("PING"));
                for (Future<String> reply : clients.invokeAll(Collections.nCopies(150, ping))) {
                    assertEquals("-ERR max number of clients reached\r\n", reply.get());
                }
                assertEquals("+PONG\r\n", only.call("PING"));
            }
            Await.atMost(SOON).until("a free connection", () -> ping.call().equals("+PONG\r\n"));
        }
    }

    @Test
    void clients_show_a_certificate_where_they_must() throws Exception {
        install(first);
        try (ModelSidecar sidecar = start(files(Optional.of(client), true))) {
            assertEquals("+PONG\r\n", ping(sidecar, first, Optional.of(client)));
            // The refusal, or the end of the connection if the client is still writing when that arrives.
            assertThrows(IOException.class, () -> ping(sidecar, first, Optional.empty()));
            assertThrows(IOException.class, () -> ping(sidecar, first, Optional.of(second)));
        }
        try (ModelSidecar sidecar = start(files(Optional.of(client), false))) {
            assertEquals("+PONG\r\n", ping(sidecar, first, Optional.of(client)));
            assertEquals("+PONG\r\n", ping(sidecar, first, Optional.empty()));
        }
    }

    @Test
    void files_that_cannot_be_used_are_told_at_the_start() throws Exception {
        install(first);
        Files.writeString(folder.resolve("server.pem"), second.certificatePem());
        IllegalStateException wrong =
                assertThrows(IllegalStateException.class, () -> start(files(Optional.empty(), false)));
        assertTrue(String.valueOf(wrong.getMessage()).contains("server.key is not the key of"), wrong.getMessage());
    }

    @Test
    void redis_cli_connects() throws Exception {
        install(second);
        try (ModelSidecar sidecar = start(files(Optional.empty(), false))) {
            Process client = new ProcessBuilder(
                            "timeout",
                            "60",
                            "redis-cli",
                            "--tls",
                            "--cacert",
                            folder.resolve("server.pem").toString(),
                            "-h",
                            "127.0.0.1",
                            "-p",
                            Integer.toString(sidecar.port()),
                            "SET",
                            "c:x",
                            "secured")
                    .redirectErrorStream(true)
                    .start();
            String output = new String(client.getInputStream().readAllBytes(), US_ASCII);
            assertEquals("OK\n", output);
            assertEquals(0, client.waitFor());
        }
    }

    @Test
    void the_regions_redis_is_reached_over_tls_with_certificates_by_the_user_of_the_manual() throws Exception {
        install(first);
        int port = SidecarWorld.freePort();
        RedisOptions secured = RedisOptions.cache(8L << 20)
                .with("tls-port", Integer.toString(port))
                .with("tls-cert-file", folder.resolve("server.pem").toString())
                .with("tls-key-file", folder.resolve("server.key").toString())
                .with("tls-ca-cert-file", folder.resolve("client.pem").toString())
                .with(
                        "user",
                        Files.readAllLines(Path.of("../docs/operations/security.md")).stream()
                                .filter(line -> line.startsWith("ACL SETUSER foreshard-cache "))
                                .findFirst()
                                .orElseThrow()
                                .substring("ACL SETUSER ".length()));
        client.write(folder.resolve("client.pem"), folder.resolve("client.key"));
        Path others = folder.resolve("others.pem");
        Files.writeString(others, second.certificatePem());
        try (RedisServer redis = RedisServer.start(folder.resolve("redis"), secured);
                RegionalOverTls trusting = new RegionalOverTls(port, folder.resolve("server.pem"));
                RegionalOverTls doubting = new RegionalOverTls(port, others)) {
            Key key = new Key("c:x".getBytes(US_ASCII));
            // As in a sidecar, each miss leads to a fill, which is dropped while its connection is not there yet.
            SidecarWorld.await("the copy", SOON, () -> {
                RegionalCache.Found found = trusting.read(key);
                trusting.cache.fill(copy(key), found.token());
                return found.copy() != null;
            });
            assertFalse(doubting.read(key).isKnown());
            try (RawConnection plain = new RawConnection(redis.port())) {
                assertEquals(":1\r\n", plain.call("EXISTS", "fsc:c:x"));
            }
        }
    }

    private static ItemCopy copy(Key key) {
        long now = System.currentTimeMillis();
        ItemValue value = new ItemValue.StringValue(Bytes.utf8("secured"));
        return new ItemCopy(key, value, new Home(SidecarWorld.EU_1, 1), 1, ItemCopy.NEVER, now, Watermark.NONE)
                .keptUntil(now + 60_000);
    }

    /** A cache of the region in a Redis that has a certificate. */
    private static final class RegionalOverTls implements AutoCloseable {

        private final EventLoops loops = new EventLoops(1);
        private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        private final RedisRegionalCache cache;

        RegionalOverTls(int port, Path authorities) {
            ForeshardConfiguration configuration = Configured.with(Map.of(
                    "caches.eu-west.user",
                    "foreshard-cache",
                    "caches.eu-west.password",
                    "secret",
                    "caches.eu-west.tls.certificateFile",
                    authorities.resolveSibling("client.pem"),
                    "caches.eu-west.tls.keyFile",
                    authorities.resolveSibling("client.key"),
                    "caches.eu-west.host",
                    "127.0.0.1",
                    "caches.eu-west.port",
                    port,
                    "caches.eu-west.tls.enabled",
                    true,
                    "caches.eu-west.tls.caFile",
                    authorities));
            cache = new RedisRegionalCache(
                    configuration.cache(SidecarWorld.EU).orElseThrow(),
                    ChangeLogWatermarks.none(),
                    new SimpleMeterRegistry(),
                    loops,
                    timer,
                    InstantSource.system());
        }

        RegionalCache.Found read(Key key) {
            CompletableFuture<RegionalCache.Found> found = new CompletableFuture<>();
            cache.read(key, found::complete);
            return found.join();
        }

        @Override
        public void close() {
            cache.close();
            loops.close();
            timer.shutdownNow();
        }
    }
}
