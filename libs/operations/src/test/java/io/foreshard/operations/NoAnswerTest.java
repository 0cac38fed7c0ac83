package io.foreshard.operations;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresPool;
import io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Uses the real driver and pool, with a socket of this test in the place of PostgreSQL. */
class NoAnswerTest {

    @Test
    void aSilentServerGivesNoAnswerToThePoolOrToALogin() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                PostgresPool pool = pool(silent.getLocalPort())) {
            assertTrue(NoAnswer.explains(assertThrows(StoreException.class, pool::reserve)));
            assertTrue(NoAnswer.explains(assertThrows(StoreException.class, pool::bulkConnection)));
        }
    }

    @Test
    void aRefusedConnectionIsAnAnswer() throws IOException {
        int port;
        try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = closed.getLocalPort();
        }
        try (PostgresPool pool = pool(port)) {
            assertFalse(NoAnswer.explains(assertThrows(StoreException.class, pool::bulkConnection)));
        }
    }

    @Test
    void theTypeOfAFailureDecidesAndNotItsWords() {
        assertFalse(NoAnswer.explains(
                new StoreException(StoreException.Code.BROKEN, "a trigger says: the session timed out", null)));
        assertTrue(NoAnswer.explains(new ConnectTimeoutException("in other words")));
    }

    private static PostgresPool pool(int port) {
        Duration patient = Duration.ofMinutes(1);
        return new PostgresPool(PartitionOptions.of(
                        new PartitionId("eu"), PartitionOptions.Kind.POSTGRES, "127.0.0.1", port, "shop")
                .withCredentials(Optional.of("mover"), Optional.empty())
                .withTimeouts(new PartitionOptions.Timeouts(Duration.ofMillis(250), patient, patient.multipliedBy(2))));
    }
}
