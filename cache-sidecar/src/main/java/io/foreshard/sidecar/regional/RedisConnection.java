package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.sidecar.resp.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One pipelined connection to the region's Redis. If it breaks, or nothing arrives within the timeout, every pending command fails and
 * it is closed for good. Belongs to its event loop.
 */
final class RedisConnection extends ChannelInboundHandlerAdapter implements RedisReplies.Receiver {

    private static final int BUFFER_BYTES = 8 << 10;
    private static final long TIMEOUT_NANOS = RegionalRedis.TIMEOUT.toNanos();

    /** The answer to a script's digest by a Redis that has not run the script since its start. */
    private static final String NO_SCRIPT = "error: NOSCRIPT ";

    private final EventLoop loop;
    private final Queue<Command> pending = new ArrayDeque<>();
    private final RedisReplies replies = new RedisReplies(this);
    private @Nullable Channel channel;
    private @Nullable Future<?> keepAlive; // firewalls forget idle connections silently
    private boolean watched;
    private boolean closed;
    private long receivedAtNanos = System.nanoTime();

    /** A command, which gets its own reply; {@code end} is called exactly once. */
    interface Command extends RedisReplies.Receiver {
        void write(ByteBuf out);
    }

    RedisConnection(CacheConfiguration cache, EventLoop loop) {
        this.loop = loop;
        cache.password()
                .map(Secret::value)
                .ifPresent(password -> greet(
                        cache.user().map(user -> words("AUTH", user, password)).orElse(words("AUTH", password))));
        if (cache.database() != 0) {
            greet(words("SELECT", Integer.toString(cache.database())));
        }
        greet(words("CLIENT", "SETNAME", "foreshard-sidecar"));
        var unused = send(words("INFO", "cluster")).thenAccept(info -> {
            if (info.stream().anyMatch(text -> new String(text, UTF_8).contains("cluster_enabled:1"))) {
                close("it runs in cluster mode; expected a single server");
            }
        });
    }

    static List<byte[]> words(String... words) {
        return Arrays.stream(words).map(word -> word.getBytes(UTF_8)).toList();
    }

    private void greet(List<byte[]> words) {
        var unused = send(words).exceptionally(failure -> {
            close(String.valueOf(failure.getMessage()));
            return List.of();
        });
    }

    boolean isClosed() {
        return closed;
    }

    /** The values of the reply, empty ones for "nothing"; fails with an {@link IOException}. */
    CompletableFuture<List<byte[]>> send(List<byte[]> words) {
        CompletableFuture<List<byte[]>> answer = new CompletableFuture<>();
        send(new Words(words, answer));
        flush();
        return answer;
    }

    /** Call {@link #flush} afterwards. */
    void send(Command command) {
        if (closed) {
            command.end("connection closed");
            return;
        }
        if (pending.isEmpty()) {
            receivedAtNanos = System.nanoTime();
        }
        pending.add(command);
        write(command);
        if (!watched) {
            watched = true;
            var unused = loop.schedule(this::watch, TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    /** What is sent before the connection is there follows the greeting. */
    private void write(Command command) {
        Channel to = channel;
        if (to != null) {
            ByteBuf out = to.alloc().ioBuffer(BUFFER_BYTES);
            command.write(out);
            var unused = to.write(out, to.voidPromise());
        }
    }

    void flush() {
        if (channel != null) {
            channel.flush();
        }
    }

    /** One timer, however many commands there are. */
    private void watch() {
        long left = receivedAtNanos + TIMEOUT_NANOS - System.nanoTime();
        if (closed || pending.isEmpty()) {
            watched = false;
        } else if (left > 0) {
            var unused = loop.schedule(this::watch, left, TimeUnit.NANOSECONDS);
        } else {
            close("no answer within " + RegionalRedis.TIMEOUT.toMillis() + " ms");
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (closed) {
            var unused = context.close();
            return;
        }
        channel = context.channel();
        pending.forEach(this::write);
        flush();
        keepAlive = loop.scheduleWithFixedDelay(() -> greet(words("PING")), 1, 1, TimeUnit.MINUTES);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        receivedAtNanos = System.nanoTime();
        try {
            replies.take((ByteBuf) message, context.alloc());
        } catch (IllegalArgumentException e) {
            close(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void value(ByteBuf in, int from, int length) {
        Command command = pending.peek();
        if (command == null) {
            throw new IllegalArgumentException("a reply without a command");
        }
        command.value(in, from, length);
    }

    @Override
    public void end(@Nullable String failure) {
        Command command = pending.poll();
        if (command != null) {
            command.end(failure);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        close("connection closed");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close(String.valueOf(cause.getMessage()));
    }

    void close(String reason) {
        if (closed) {
            return;
        }
        closed = true;
        if (keepAlive != null) {
            keepAlive.cancel(false);
        }
        if (channel != null) {
            var unused = channel.close();
        }
        List<Command> unanswered = new ArrayList<>(pending);
        pending.clear();
        unanswered.forEach(command -> command.end(reason));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        replies.release();
    }

    /** Any command whose reply is short. */
    private final class Words implements Command {

        private final List<byte[]> words;
        private final CompletableFuture<List<byte[]>> answer;
        private final List<byte[]> values = new ArrayList<>();

        Words(List<byte[]> words, CompletableFuture<List<byte[]>> answer) {
            this.words = words;
            this.answer = answer;
        }

        @Override
        public void write(ByteBuf out) {
            Reply.header(out, '*', words.size());
            words.forEach(word -> Reply.bulk(out, word));
        }

        @Override
        public void value(ByteBuf in, int from, int length) {
            values.add(ByteBufUtil.getBytes(in, from, Math.max(0, length)));
        }

        @Override
        public void end(@Nullable String failure) {
            if (failure == null) {
                answer.complete(values);
            } else if (failure.startsWith(NO_SCRIPT)) {
                send(new Words(RegionalScript.withText(words), answer));
                flush();
            } else {
                answer.completeExceptionally(new IOException(failure));
            }
        }
    }
}
