package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.configuration.Endpoint;
import io.foreshard.core.store.Bytes;
import io.foreshard.partitions.redis.CachedCopies;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.transport.EventLoops;
import io.foreshard.tls.ClientTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Opens connections to the region's Redis, and has one for threads that may wait. Thread-safe. */
final class RegionalRedis implements AutoCloseable {

    /** What stands before the key of an item. */
    static final String PREFIX = CachedCopies.PREFIX;

    /** A command waits this long for a connection, and as long for its reply, because a slower cache is no gain. */
    static final Duration TIMEOUT = Duration.ofMillis(250);

    /** Looking up the address and a TLS handshake can take much longer than a reply, especially in a process that is short of CPU time. */
    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private static final byte[] PREFIX_BYTES = PREFIX.getBytes(US_ASCII);
    private static final int RECEIVE_BYTES = 128 << 10;

    private final CacheConfiguration cache;
    private final Endpoint endpoint;
    private final EventLoops loops;
    private final EventLoop loop;
    private @Nullable PipelinedRedisConnection shared; // belongs to the loop
    private final AtomicLong connectionsOpened = new AtomicLong();

    RegionalRedis(CacheConfiguration cache, EventLoops loops) {
        this.cache = cache;
        this.endpoint = cache.endpointFrom(cache.region());
        this.loops = loops;
        this.loop = loops.all().get(0);
    }

    /** The key of an item as Redis has it. */
    static byte[] name(Key key) {
        return Bytes.wrap(PREFIX_BYTES).concat(Bytes.wrap(key.bytes())).array();
    }

    /** The reverse of {@link #name}. */
    static Key key(byte[] name) {
        return new Key(Arrays.copyOfRange(name, PREFIX_BYTES.length, name.length));
    }

    /** The name as an argument, without an array for it. */
    static void writeKey(ByteBuf out, Key key) {
        Reply.header(out, '$', PREFIX_BYTES.length + key.bytes().length);
        out.writeBytes(PREFIX_BYTES).writeBytes(key.bytes());
        Reply.crlf(out);
    }

    /**
     * The values of the reply. Blocks for twice the timeout at most, and as long again after a switchover; never call it on an event loop.
     *
     * @throws IOException if Redis does not answer, or with an error
     */
    List<byte[]> call(List<byte[]> words) throws IOException {
        try {
            return CompletableFuture.completedFuture(words)
                    .thenComposeAsync(this::sendShared, loop)
                    .get();
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            boolean stopping = cause instanceof RejectedExecutionException;
            throw new IOException(stopping ? "this process is stopping" : cause.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this process is stopping");
        }
    }

    /** A command that meets a demoted server is repeated once, so that a switchover loses no invalidation. */
    private CompletableFuture<List<byte[]>> sendShared(List<byte[]> words) {
        PipelinedRedisConnection first = sharedConnection();
        return first.send(words)
                .exceptionallyCompose(failure -> first.hasReachedReplica()
                        ? sharedConnection().send(words)
                        : CompletableFuture.failedFuture(failure));
    }

    private PipelinedRedisConnection sharedConnection() {
        if (shared == null || shared.isClosed()) {
            connectionsOpened.incrementAndGet();
        }
        shared = usable(shared, loop);
        return shared;
    }

    /** Returns how many connections {@link #call} has used so far. */
    long connectionsOpened() {
        return connectionsOpened.get();
    }

    /** The current connection while it is open; else a new one, which takes commands before it is there. */
    PipelinedRedisConnection usable(@Nullable PipelinedRedisConnection current, EventLoop on) {
        if (current != null && !current.isClosed()) {
            return current;
        }
        PipelinedRedisConnection connection = new PipelinedRedisConnection(cache, on);
        // Looking up an address may block.
        Callbacks.reportFailureOf(
                CompletableFuture.runAsync(() -> connect(on, connection), Thread::startVirtualThread));
        return connection;
    }

    private void connect(EventLoop on, PipelinedRedisConnection connection) {
        SslContext tls;
        try {
            tls = tls();
        } catch (SSLException e) {
            on.execute(() -> connection.close(String.valueOf(e.getMessage())));
            return;
        }
        var _ = loops.connecting(on)
                .disableResolver()
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(RECEIVE_BYTES))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            SslHandler handler = tls.newHandler(channel.alloc(), endpoint.host(), endpoint.port());
                            handler.setHandshakeTimeoutMillis(CONNECT_TIMEOUT.toMillis());
                            channel.pipeline().addLast(handler);
                        }
                        channel.pipeline().addLast(connection);
                    }
                })
                .connect(new InetSocketAddress(endpoint.host(), endpoint.port()))
                .addListener(done -> {
                    Throwable cause = done.cause();
                    if (cause != null) {
                        on.execute(() -> connection.close(String.valueOf(cause.getMessage())));
                    }
                });
    }

    private @Nullable SslContext tls() throws SSLException {
        if (!cache.tls().enabled()) {
            return null;
        }
        SslContextBuilder client = SslContextBuilder.forClient();
        ClientTls.configure(client, cache.tls());
        return client.build();
    }

    String address() {
        return endpoint.host() + ":" + endpoint.port();
    }

    @Override
    public void close() {
        loop.execute(() -> {
            if (shared != null) {
                shared.close("this process is stopping");
            }
        });
    }
}
