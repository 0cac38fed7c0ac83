package io.foreshard.partitions.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PostgresPingTest {

    private static final PartitionOptions.Timeouts TIMEOUTS =
            new PartitionOptions.Timeouts(Duration.ofSeconds(1), Duration.ofMinutes(5), Duration.ofMinutes(10));

    @Test
    void aLoginThatIsAcceptedButNotAnsweredEndsAfterTheTimeoutOfConnecting() throws Exception {
        try (var forPool = silentServer();
                var server = silentServer();
                var pool = new PostgresPool(optionsFor(forPool));
                var ping = new PostgresPing(optionsFor(server), pool)) {
            var failure = CompletableFuture.supplyAsync(
                    () -> assertThrows(StoreException.class, ping::send),
                    Thread.ofPlatform().daemon()::start);

            try (Socket login = server.accept()) {
                login.setSoTimeout(30_000);
                login.getOutputStream().write('N'); // declines TLS, whose answer has a timeout of its own
                assertTrue(login.getInputStream().readAllBytes().length > 0);
            }

            assertEquals(
                    StoreException.Code.UNREACHABLE,
                    failure.get(30, TimeUnit.SECONDS).code());
        }
    }

    private static ServerSocket silentServer() throws IOException {
        var server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        server.setSoTimeout(30_000);
        return server;
    }

    private static PartitionOptions optionsFor(ServerSocket server) {
        return PartitionOptions.of(
                        new PartitionId("eu-1"),
                        PartitionOptions.Kind.POSTGRES,
                        "127.0.0.1",
                        server.getLocalPort(),
                        "shop")
                .withCredentials(Optional.of("shop"), Optional.empty())
                .withTimeouts(TIMEOUTS);
    }
}
