package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.sidecar.Configured;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.regional.RedisRegionalCache.Change.Filling;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What goes to Redis and what its replies belong to, without a server. */
class PipelinedRedisConnectionTest {

    private static final List<byte[]> KEYS = List.of("fsc:c:x".getBytes(US_ASCII));

    private final EmbeddedChannel channel = withoutTimeouts();
    private final PipelinedRedisConnection connection = new PipelinedRedisConnection(
            Configured.with(Map.of("caches.eu-west.host", "127.0.0.1", "caches.eu-west.port", 1))
                    .cache(new Region("eu-west"))
                    .orElseThrow(),
            channel.eventLoop());

    private static EmbeddedChannel withoutTimeouts() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        return channel;
    }

    private String sent() {
        StringBuilder all = new StringBuilder();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            all.append(next.toString(US_ASCII));
            next.release();
        }
        return all.toString();
    }

    private void receive(String replies) {
        channel.writeInbound(Unpooled.copiedBuffer(replies, US_ASCII));
    }

    @Test
    void the_text_of_a_script_is_sent_only_if_redis_does_not_have_it() {
        channel.pipeline().addLast(connection);
        channel.pipeline().fireChannelActive();
        receive("+OK\r\n:0\r\n$17\r\ncluster_enabled:0\r\n");
        assertTrue(sent().contains("SETNAME"));
        CompletableFuture<List<byte[]>> first = connection.send(RegionalScript.INVALIDATE.command(KEYS, KEYS));
        CompletableFuture<List<byte[]>> next = connection.send(List.of("PING".getBytes(US_ASCII)));
        String digest = sent();
        assertTrue(digest.contains("EVALSHA") && !digest.contains("redis.call"), digest);
        receive("-NOSCRIPT No matching script. Please use EVAL.\r\n+PONG\r\n");
        assertEquals("PONG", new String(next.join().get(0), US_ASCII));
        assertFalse(first.isDone());
        String text = sent();
        assertTrue(text.startsWith("*5\r\n$4\r\nEVAL\r\n") && text.contains("redis.call('DEL', key)"), text);
        receive(":1\r\n");
        assertEquals("1", new String(first.join().get(0), US_ASCII));
    }

    @Test
    void an_idle_connection_ends_when_its_server_has_become_a_replica_but_not_at_another_refusal() {
        channel.pipeline().addLast(connection);
        channel.pipeline().fireChannelActive();
        receive("+OK\r\n-NOREPLICAS Not enough good replicas to write.\r\n$17\r\ncluster_enabled:0\r\n");
        assertTrue(sent().contains("DEL"));
        assertFalse(connection.isClosed());

        for (int second = 1; second <= 4; second++) {
            assertEquals("", sent());
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
        assertTrue(sent().contains("DEL"));
        receive("-READONLY You can't write against a read only replica.\r\n");
        assertTrue(connection.isClosed() && connection.hasReachedReplica());
    }

    @Test
    void a_cluster_is_not_used() {
        channel.pipeline().addLast(connection);
        channel.pipeline().fireChannelActive();
        CompletableFuture<List<byte[]>> first = connection.send(List.of("PING".getBytes(US_ASCII)));
        receive("+OK\r\n:0\r\n$17\r\ncluster_enabled:1\r\n+PONG\r\n");
        assertTrue(connection.isClosed());
        assertTrue(first.isCompletedExceptionally());
    }

    @Test
    void large_copies_are_written_in_several_commands() {
        List<Filling> all = Stream.of(10, 600_000, 600_000, 8_000_000, 10, 10)
                .map(PipelinedRedisConnectionTest::filling)
                .toList();
        assertEquals(
                List.of(2, 1, 1, 2),
                RedisRegionalCache.inCommands(all).stream().map(List::size).toList());
        assertEquals(List.of(), RedisRegionalCache.inCommands(List.of()));
    }

    private static Filling filling(int bytes) {
        ItemValue value = new ItemValue.StringValue(Bytes.wrap(new byte[bytes]));
        Home home = new Home(new PartitionId("eu-1"), 1);
        Key key = new Key(KEYS.get(0));
        return new Filling(new ItemCopy(key, value, home, 1, ItemCopy.NEVER, 0, Watermark.NONE), Bytes.EMPTY);
    }
}
