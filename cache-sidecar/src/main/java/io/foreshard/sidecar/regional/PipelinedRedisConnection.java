package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.partitions.redis.CachedCopies;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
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
 * One pipelined connection to the region's Redis. If it breaks, leads to a replica, or nothing arrives within the timeout, every pending command fails and
 * it is closed for good. Connecting may take longer: the commands that wait for it fail after the same timeout, but the attempt continues. Belongs to its
 * event loop.
 */
final class PipelinedRedisConnection extends ChannelInboundHandlerAdapter implements RedisReplies.Receiver {

    private static final int IDLE_PROBE_SECONDS = 4;
    private static final int BUFFER_BYTES = 8 << 10;
    private static final long TIMEOUT_NANOS = RegionalRedis.TIMEOUT.toNanos();

    /** The answer to a script's digest by a Redis that has not run the script since its start. */
    private static final String NO_SCRIPT = "error: NOSCRIPT ";

    private static final List<String> REFUSALS_OF_A_REPLICA = List.of("error: READONLY ", "error: MASTERDOWN ");

    /** A replica answers reads, so only a write shows that the server was demoted. This one changes nothing, and any other refusal of it is harmless. */
    private static final List<byte[]> ROLE_PROBE = words("DEL", CachedCopies.NEVER);

    private final EventLoop loop;
    private final Queue<Command> pending = new ArrayDeque<>();
    private final Queue<Command> awaitingGreeting = new ArrayDeque<>();
    private final RedisReplies replies = new RedisReplies(this);
    private @Nullable Channel channel;
    private @Nullable Future<?> keepAlive; // also asks for the role; firewalls forget idle connections silently
    private int secondsUntilProbe;
    private boolean watched;
    private boolean greeted;
    private boolean closed;
    private boolean reachedReplica;
    private long receivedAtNanos = System.nanoTime();

    /** A command, which gets its own reply; {@code end} is called exactly once. */
    interface Command extends RedisReplies.Receiver {
        void write(ByteBuf out);
    }

    PipelinedRedisConnection(CacheConfiguration cache, EventLoop loop) {
        this.loop = loop;
        cache.password()
                .map(Secret::value)
                .ifPresent(password -> greet(
                        cache.user().map(user -> words("AUTH", user, password)).orElse(words("AUTH", password))));
        if (cache.database() != 0) {
            greet(words("SELECT", Integer.toString(cache.database())));
        }
        greet(words("CLIENT", "SETNAME", "foreshard-sidecar"));
        probeRole();
        Callbacks.whenDone(sendAhead(words("INFO", "cluster")), (info, refused) -> {
            if (refused == null
                    && info.stream().anyMatch(text -> new String(text, UTF_8).contains("cluster_enabled:1"))) {
                close("it runs in cluster mode; expected a single server");
            }
            greeted = true;
            takeAll(awaitingGreeting).forEach(this::send);
            flush();
        });
    }

    static List<byte[]> words(String... words) {
        return Arrays.stream(words).map(word -> word.getBytes(UTF_8)).toList();
    }

    /** A connection that is in use is probed every second. */
    private void probeIfDue() {
        if (--secondsUntilProbe <= 0) {
            probeRole();
        }
    }

    private void probeRole() {
        secondsUntilProbe = IDLE_PROBE_SECONDS;
        var _ = sendAhead(ROLE_PROBE);
    }

    private void greet(List<byte[]> words) {
        var _ = sendAhead(words).exceptionally(failure -> {
            close(String.valueOf(failure.getMessage()));
            return List.of();
        });
    }

    private CompletableFuture<List<byte[]>> sendAhead(List<byte[]> words) {
        CompletableFuture<List<byte[]>> answer = new CompletableFuture<>();
        transmit(new Words(words, answer));
        flush();
        return answer;
    }

    /** Returns whether it was closed because its server is a replica, which has executed none of the writes that failed. */
    boolean hasReachedReplica() {
        return reachedReplica;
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
        secondsUntilProbe = 0;
        if (closed) {
            command.end("connection closed");
        } else if (greeted) {
            transmit(command);
        } else {
            awaitGreeting(command);
        }
    }

    private void awaitGreeting(Command command) {
        if (awaitingGreeting.isEmpty()) {
            EventLoops.schedule(
                    loop,
                    () -> fail(awaitingGreeting, noAnswerWithin(RegionalRedis.TIMEOUT)),
                    TIMEOUT_NANOS,
                    TimeUnit.NANOSECONDS);
        }
        awaitingGreeting.add(command);
    }

    private void transmit(Command command) {
        if (pending.isEmpty()) {
            receivedAtNanos = System.nanoTime();
        }
        pending.add(command);
        write(command);
        if (!watched) {
            watched = true;
            EventLoops.schedule(loop, this::watch, TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    /** The greeting is sent before the channel is there, and written when it becomes active. */
    private void write(Command command) {
        Channel to = channel;
        if (to != null) {
            ByteBuf out = to.alloc().ioBuffer(BUFFER_BYTES);
            command.write(out);
            var _ = to.write(out, to.voidPromise());
        }
    }

    void flush() {
        if (channel != null) {
            channel.flush();
        }
    }

    /** One timer, however many commands there are. */
    private void watch() {
        Duration timeout = greeted ? RegionalRedis.TIMEOUT : RegionalRedis.CONNECT_TIMEOUT;
        long left = receivedAtNanos + timeout.toNanos() - System.nanoTime();
        if (closed || pending.isEmpty()) {
            watched = false;
        } else if (left > 0) {
            EventLoops.schedule(loop, this::watch, Math.min(left, TIMEOUT_NANOS), TimeUnit.NANOSECONDS);
        } else {
            close(noAnswerWithin(timeout));
        }
    }

    private static String noAnswerWithin(Duration timeout) {
        return "no answer within " + timeout.toMillis() + " ms";
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (closed) {
            var _ = context.close();
            return;
        }
        channel = context.channel();
        pending.forEach(this::write);
        flush();
        keepAlive = EventLoops.repeat(loop, this::probeIfDue, 1, TimeUnit.SECONDS);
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
        if (failure != null && REFUSALS_OF_A_REPLICA.stream().anyMatch(failure::startsWith)) {
            reachedReplica = true;
            close("it is a read-only replica; its address has to lead to the primary");
        }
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
            var _ = channel.close();
        }
        fail(awaitingGreeting, reason);
        fail(pending, reason);
    }

    private static void fail(Queue<Command> commands, String reason) {
        takeAll(commands).forEach(command -> command.end(reason));
    }

    /** The end of a command may send another one, so a queue is emptied before its commands are called. */
    private static List<Command> takeAll(Queue<Command> commands) {
        List<Command> all = List.copyOf(commands);
        commands.clear();
        return all;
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
