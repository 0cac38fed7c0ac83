package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.ClientSession;
import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.command.SlowLog;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The replies to one client: collected, logged, and written together. Belongs to the connection's event loop. */
final class ReplyBuffer {

    private static final int BUFFER_BYTES = 16 << 10;
    private static final int WRITE_BYTES = 64 << 10;
    private static final long LINGER_MILLIS = 200;

    private final Channel channel;
    private final ClientSession session;
    private final RequestLog log;
    private final SlowLog slowLog;
    private final InstantSource clock;
    private @Nullable ByteBuf collected;
    private boolean unflushed;
    private boolean ended;
    private boolean lingering;
    private boolean inputClosed;

    ReplyBuffer(Channel channel, ClientSession session, RequestLog log, SlowLog slowLog, InstantSource clock) {
        this.channel = channel;
        this.session = session;
        this.log = log;
        this.slowLog = slowLog;
        this.clock = clock;
    }

    /** Writes a reply that has no pending command. */
    void write(Reply reply) {
        reply.write(buffer(), session.protocol());
        writeIfAtLeast(WRITE_BYTES);
    }

    private ByteBuf buffer() {
        if (collected == null) {
            collected = channel.alloc().ioBuffer(BUFFER_BYTES);
            unflushed = true;
        }
        return collected;
    }

    /** Returns whether all replies so far have been sent. */
    boolean isFlushed() {
        return !unflushed;
    }

    /**
     * Writes the replies that are due, as long as the client takes them.
     *
     * @param hasUnadded whether the client has sent more than the pipeline holds
     */
    void writeDue(Pipeline pipeline, boolean hasUnadded) {
        CacheHits hits = CacheHits.begin(log, clock.millis());
        long nowNanos = System.nanoTime();
        while (channel.isWritable()) {
            PendingCommand due = pipeline.pollDone(hasUnadded);
            if (due == null) {
                break;
            }
            ReadResult hit = due.hit;
            if (hit != null && hit.isPlain() && !(due.reply instanceof Reply.Failure)) {
                hits.add(due.command, hit.copy(), hit.tier(), due.startedNanos);
                put(due, nowNanos);
            } else {
                write(due, nowNanos);
            }
        }
        hits.log();
    }

    /** Writes and logs a command that has its reply. */
    void write(PendingCommand pending, long nowNanos) {
        long nanos = nowNanos - pending.startedNanos;
        ReadResult hit = pending.hit;
        if (hit != null) {
            log.read(hit, nanos);
        }
        log.command(pending.command, nanos, pending.reply instanceof Reply.Failure);
        if (pending.reply instanceof Reply.Failure failure) {
            failure.refusal().ifPresent(refusal -> log.refused(pending.command, refusal));
        }
        put(pending, nowNanos);
    }

    private void put(PendingCommand pending, long nowNanos) {
        ByteBuf buffer = buffer();
        Objects.requireNonNull(pending.reply).write(buffer, pending.protocol);
        long nanos = nowNanos - pending.startedNanos;
        if (slowLog.isSlow(nanos)) {
            slowLog.note(pending.command, pending.request, nanos, session);
        }
        if (pending.plan instanceof Plan.Answer answer && answer.last()) {
            end();
        } else {
            writeIfAtLeast(WRITE_BYTES);
        }
    }

    private void writeIfAtLeast(int bytes) {
        ByteBuf buffer = collected;
        if (buffer != null && buffer.readableBytes() >= bytes) {
            collected = null;
            var unused = channel.write(buffer, channel.voidPromise());
        }
    }

    void flush() {
        writeIfAtLeast(0);
        if (unflushed) {
            unflushed = false;
            channel.flush();
        }
    }

    /**
     * Nothing comes after this. What the client has sent meanwhile is still read for a moment: closing before would reset the connection
     * and lose replies that are on their way.
     */
    void end() {
        ended = true;
        flush();
        channel.config().setAutoRead(true);
        var unused = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> leave());
    }

    boolean hasEnded() {
        return ended;
    }

    /** Notes that the socket has delivered its last byte, so closing it can no longer reset the connection. */
    void inputClosed() {
        inputClosed = true;
        if (lingering) {
            close();
        }
    }

    private void leave() {
        if (inputClosed || !channel.isActive() || !(channel instanceof DuplexChannel duplex)) {
            close();
            return;
        }
        lingering = true;
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        var unused = tls == null ? duplex.shutdownOutput() : tls.closeOutbound();
        EventLoops.schedule(channel.eventLoop(), this::close, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void close() {
        var unused = channel.close();
    }

    void release() {
        if (collected != null) {
            collected.release();
            collected = null;
        }
    }
}
