package io.foreshard.controlplane.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcd.jetcd.options.GetOption;
import io.foreshard.configuration.TlsConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EtcdClientTest {

    /** Against a server of its own that takes connections and never answers. */
    @Test
    void aLeaseIsKeptAliveHoweverManyCallsAreUnderWay() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                EtcdClient client = withoutTimeouts(silent)) {
            for (int i = 0; i < EtcdClient.MAX_IN_FLIGHT; i++) {
                var _ = client.get("/key", GetOption.DEFAULT);
            }
            assertEquals(Code.OVERLOADED, failure(client.get("/key", GetOption.DEFAULT)));
            assertFalse(client.keepAlive(1).isDone(), "it is sent, and waits for its answer");
        }
    }

    /** Against two servers of its own that never answer, as when all members are slow. */
    @Test
    void readsThatWaitLongTakeNoPlacesFromNewOnesWhileThereAreMany() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ServerSocket other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                EtcdClient client = withoutTimeouts(silent, other)) {
            // If this loop is slow, its first reads are rightly repeated, which takes up to a third of the places.
            for (int i = 0; i < EtcdClient.MAX_IN_FLIGHT * 5 / 8; i++) {
                var _ = client.get("/key", GetOption.DEFAULT);
            }
            TimeUnit.SECONDS.sleep(2); // others are asked after 0.5 and 1.5 s
            assertFalse(client.get("/key", GetOption.DEFAULT).isDone());
        }
    }

    private static EtcdClient withoutTimeouts(ServerSocket... servers) {
        List<URI> endpoints = Stream.of(servers)
                .map(server -> URI.create("http://127.0.0.1:" + server.getLocalPort()))
                .toList();
        Duration never = Duration.ofHours(1);
        return EtcdClient.open(new EtcdOptions(
                endpoints, Optional.empty(), TlsConfiguration.NONE, EtcdOptions.DEFAULT_PREFIX, never, never));
    }

    private static Code failure(CompletableFuture<?> call) {
        return EtcdFailures.known(assertThrows(CompletionException.class, call::join))
                .code();
    }
}
