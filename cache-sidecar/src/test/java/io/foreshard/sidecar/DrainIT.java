package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.store.ItemValue;
import io.foreshard.sidecar.items.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What clients see of a sidecar that stops in good order. */
class DrainIT {

    private static final int CLIENTS = 8;

    private final ModelSidecar sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1));
    private final ExecutorService clients = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        clients.shutdownNow();
        sidecar.close();
    }

    /** Each sends without waiting, so that there is always something under way, and something that nobody has read. */
    @Test
    void every_write_that_was_done_is_answered() throws Exception {
        List<Future<String>> lastReplies = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            RawConnection connection = new RawConnection(sidecar.port());
            String key = "c" + i + ":x";
            assertEquals(":1\r\n", connection.call("INCR", key));
            Future<?> _ = clients.submit(() -> {
                sendForEver(connection, key);
                return null;
            });
            lastReplies.add(clients.submit(() -> lastReply(connection)));
        }
        TimeUnit.MILLISECONDS.sleep(300);
        sidecar.listeners.server().finish();
        for (int i = 0; i < CLIENTS; i++) {
            assertEquals(
                    lastReplies.get(i).get(20, TimeUnit.SECONDS), ":" + stored("c" + i + ":x") + "\r\n", "client " + i);
        }
    }

    private static void sendForEver(RawConnection connection, String key) throws IOException {
        byte[] request = RawConnection.encode(List.of("INCR", key));
        while (!Thread.currentThread().isInterrupted()) {
            connection.send(request);
        }
    }

    private static String lastReply(RawConnection connection) {
        String last = "";
        while (true) {
            try {
                last = connection.reply();
            } catch (IOException closed) {
                return last;
            }
        }
    }

    private String stored(String key) {
        ItemValue value = sidecar.plane
                .reads()
                .read(List.of(new Key(key.getBytes(UTF_8))), true)
                .get(0)
                .join()
                .copy()
                .valueAt(0);
        return value instanceof ItemValue.StringValue string
                ? new String(string.bytes().array(), UTF_8)
                : String.valueOf(value);
    }

    @Test
    void an_idle_connection_is_closed_and_no_new_one_is_accepted() throws Exception {
        try (RawConnection idle = new RawConnection(sidecar.port())) {
            assertEquals("+PONG\r\n", idle.call("PING"));
            int port = sidecar.port();
            sidecar.listeners.server().finish();
            assertTrue(idle.isClosedByServer());
            assertThrows(IOException.class, () -> new RawConnection(port).close());
        }
    }
}
