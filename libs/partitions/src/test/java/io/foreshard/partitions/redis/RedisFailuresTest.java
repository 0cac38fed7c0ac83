package io.foreshard.partitions.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

class RedisFailuresTest {

    @Test
    void aRefusedConnectionWasNeverOpen() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int port;
        try (ServerSocket closed = new ServerSocket(0, 1, loopback)) {
            port = closed.getLocalPort();
        }
        try (Connection connection = new Connection(loopback.getHostAddress(), port)) {
            assertFalse(
                    RedisFailures.isDeadConnection(assertThrows(JedisConnectionException.class, connection::connect)));
        }
    }

    @Test
    void onlyTheWholeFirstWordIsTheCodeOfAnAnswer() {
        assertEquals(RedisError.NOPERM, RedisError.of(new JedisDataException("NOPERM this user may not")));
        assertEquals(RedisError.LOADING, RedisError.of(new JedisDataException("LOADING")));
        for (String other : List.of("NOPERMANENT link", "BUSYKEY exists", "ERR a proxy says NOPERM", "")) {
            assertEquals(RedisError.OTHER, RedisError.of(new JedisDataException(other)), other);
        }
    }

    @Test
    void theWordsOfAFailureDoNotProveThatNothingWasSent() {
        assertTrue(RedisFailures.isDeadConnection(new JedisConnectionException("Failed to connect, says a proxy")));
    }
}
