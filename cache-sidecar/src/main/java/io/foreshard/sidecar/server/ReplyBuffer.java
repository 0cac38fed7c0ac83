package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.ClientSession;
import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.command.SlowLog;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.ReplySize;
import io.foreshard.sidecar.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The replies to one client: collected, logged, and written together. A reply that is larger than the connection's buffer counts in a budget of all
 * connections until the client has taken it. Belongs to the connection's event loop.
 */
final class ReplyBuffer {

    private static final int FIRST_CAPACITY = 16 << 10;

    /** A reply of this size takes no more than its refusal would. */
    private static final int TINY_BYTES = 128;

    private static final long LINGER_MILLIS = 200;
    private static final Reply TOO_LARGE =
            new Reply.Failure("ERR the reply is larger than sidecar.limits.outputBuffer");

    private final Channel channel;
    private final ClientSession session;
    private final RequestLog log;
    private final SlowLog slowLog;
    private final InstantSource clock;
    private final ServerMemory memory;
    private int bufferBytes = ServerMemory.MAX_BUFFER_BYTES;
    private @Nullable ByteBuf collected;
    private boolean unflushed;
    private boolean ended;
    private boolean lingering;
    private boolean inputClosed;

    ReplyBuffer(Channel channel, ClientSession session, RespServer.Services services, ServerMemory memory) {
        this.channel = channel;
        this.session = session;
        this.log = services.log();
        this.slowLog = services.slowLog();
        this.clock = services.clock();
        this.memory = memory;
    }

    /** Sets how much is collected before it is written, and with that how much the client may leave unread. */
    void limit(int bytes) {
        bufferBytes = bytes;
        ChannelBuffers.limitUnsent(channel.config(), bytes);
    }

    int bufferBytes() {
        return bufferBytes;
    }

    /** Writes a reply that has no pending command, and returns true if there is room for it. */
    boolean tryWrite(Reply reply) {
        return tryWrite(reply, session.protocol(), ReplySize.onWire(reply));
    }

    private boolean tryWrite(Reply reply, int protocol, long bytes) {
        if (bytes <= (channel.isWritable() ? bufferBytes : TINY_BYTES)) {
            collect(reply, protocol, bytes);
            return true;
        }
        if (bytes > memory.maxReplyBytes() || !memory.sending().take(bytes)) {
            return false;
        }
        ChannelPromise sent = channel.newPromise();
        sent.addListener(ended -> memory.sending().giveBack(bytes));
        try {
            ByteBuf own = channel.alloc().ioBuffer(Math.toIntExact(bytes + 2 * Reply.BULK_FRAME));
            reply.write(own, protocol);
            writeCollected();
            unflushed = true;
            channel.write(own, sent).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        } catch (RuntimeException | Error e) {
            sent.tryFailure(e);
            throw e;
        }
        return true;
    }

    private void collect(Reply reply, int protocol, long bytes) {
        if (collected != null && collected.readableBytes() + bytes > bufferBytes) {
            writeCollected();
        }
        if (collected == null) {
            collected = channel.alloc().ioBuffer(Math.min(FIRST_CAPACITY, bufferBytes / 2));
            unflushed = true;
        }
        reply.write(collected, protocol);
    }

    /** Returns whether all replies so far have been sent. */
    boolean isFlushed() {
        return !unflushed;
    }

    /**
     * Writes the replies that are due, as long as the client takes them or they cannot wait.
     *
     * @param hasUnadded whether the client has sent more than the pipeline holds
     */
    void writeDue(Pipeline pipeline, PipelineMemory held, boolean hasUnadded) {
        CacheHits hits = CacheHits.begin(log, clock.millis());
        long nowNanos = System.nanoTime();
        while (channel.isWritable() || held.holdsOthersUp()) {
            PendingCommand due = pipeline.pollDone(hasUnadded);
            if (due == null) {
                break;
            }
            put(due, nowNanos);
            ReadResult hit = due.hit;
            if (hit != null && hit.isPlain() && !(due.reply instanceof Reply.Failure)) {
                hits.add(due.command, hit.copy(), hit.tier(), due.startedNanos);
            } else {
                log(due, nowNanos);
            }
            endIfLast(due);
        }
        hits.log();
    }

    /** Writes and logs a command that has its reply. */
    void write(PendingCommand pending, long nowNanos) {
        put(pending, nowNanos);
        log(pending, nowNanos);
        endIfLast(pending);
    }

    private void log(PendingCommand pending, long nowNanos) {
        long nanos = nowNanos - pending.startedNanos;
        ReadResult hit = pending.hit;
        if (hit != null) {
            log.read(hit, nanos);
        }
        log.command(pending.command, nanos, pending.reply instanceof Reply.Failure);
        if (pending.reply instanceof Reply.Failure failure) {
            failure.refusal().ifPresent(refusal -> log.refused(pending.command, refusal));
        }
    }

    private void put(PendingCommand pending, long nowNanos) {
        Reply reply = Objects.requireNonNull(pending.reply);
        long bytes = ReplySize.onWire(reply);
        if (PipelineMemory.isCertain(pending, bytes)) {
            collect(reply, pending.protocol, bytes);
        } else if (!tryWrite(reply, pending.protocol, bytes)) {
            pending.reply = bytes > memory.maxReplyBytes() && !pending.isWrite()
                    ? TOO_LARGE
                    : PipelineMemory.substituteFor(pending);
            collect(pending.reply, pending.protocol, 0);
        }
        if (pending.refusal != null) {
            pending.refusal.answered(nowNanos);
        }
        long nanos = nowNanos - pending.startedNanos;
        if (slowLog.isSlow(nanos)) {
            slowLog.note(pending.command, pending.request, nanos, session);
        }
    }

    private void endIfLast(PendingCommand pending) {
        if (pending.plan instanceof Plan.Answer answer && answer.last()) {
            end();
        }
    }

    private void writeCollected() {
        ByteBuf buffer = collected;
        if (buffer != null) {
            collected = null;
            var _ = channel.write(buffer, channel.voidPromise());
        }
    }

    void flush() {
        writeCollected();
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
        var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> leave());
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
        var _ = tls == null ? duplex.shutdownOutput() : tls.closeOutbound();
        EventLoops.schedule(channel.eventLoop(), this::close, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void close() {
        var _ = channel.close();
    }

    void release() {
        if (collected != null) {
            collected.release();
            collected = null;
        }
    }
}
