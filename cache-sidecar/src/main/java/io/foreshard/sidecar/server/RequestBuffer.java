package io.foreshard.sidecar.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.foreshard.sidecar.resp.ProtocolException;
import io.foreshard.sidecar.resp.RequestLimits;
import io.foreshard.sidecar.resp.RequestParser;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.ByteToMessageDecoder;
import org.jspecify.annotations.Nullable;

/** What has arrived from one client and has not started yet. Beyond two buffers, it counts in a budget of all connections. Belongs to the event loop. */
final class RequestBuffer {

    /**
     * TLS delivers whole records, however little is read at a time. A connection that is read collects one in the engine, and one that is paused holds it here.
     * The budget of connections bounds their number, so that these records take at most half of the direct memory.
     */
    private static final int TLS_RECORD_BYTES = 16 << 10;

    private final Channel channel;
    private final ServerMemory memory;
    private final RequestParser parser;
    private @Nullable ByteBuf in;
    private long chargedBytes;

    /** Covers the latest read, the rest of the one before it, and a small command that waits for its turn. */
    private long uncountedBytes;

    RequestBuffer(Channel channel, ServerMemory memory, RequestLimits limits) {
        this.channel = channel;
        this.memory = memory;
        this.parser = new RequestParser(limits);
    }

    void limit(RequestLimits limits) {
        parser.limit(limits);
    }

    void add(ByteBuf arrived, int bufferBytes) {
        uncountedBytes = 2L * bufferBytes + ServerMemory.MIN_BUFFER_BYTES;
        in = in == null ? arrived : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(channel.alloc(), in, arrived);
    }

    /** Returns the next complete request, or null. */
    byte @Nullable [][] next() throws ProtocolException {
        return in == null ? null : parser.next(in);
    }

    int unparsedBytes() {
        return in == null ? 0 : in.readableBytes();
    }

    /** Returns whether nothing has arrived that {@link #next} has not returned. */
    boolean isEmpty() {
        return unparsedBytes() == 0 && !parser.isWithinRequest();
    }

    /** Frees what has been parsed. The buffer of a client whose reads never end with a request would otherwise grow without end. */
    void trim() {
        if (in != null && !in.isReadable()) {
            in.release();
            in = null;
        } else if (in != null && in.capacity() > maxCapacity(in.readableBytes())) {
            ByteBuf rest = channel.alloc().ioBuffer(in.readableBytes()).writeBytes(in);
            in.release();
            in = rest;
        }
    }

    /** A large request may keep room to grow, so that it is not copied for every read. */
    private long maxCapacity(int bytes) {
        long uncounted = uncounted(/* isPaused= */ bytes > uncountedBytes);
        return bytes <= uncounted ? uncounted : 2L * bytes;
    }

    private long uncounted(boolean isPaused) {
        return uncountedBytes + (isPaused && channel.pipeline().first() instanceof TlsRecords ? TLS_RECORD_BYTES : 0);
    }

    /**
     * Charges what the connection holds now, and returns whether there is room for that.
     *
     * @param parsedBytes of the commands that have been parsed and not started
     */
    boolean charge(long parsedBytes, boolean isPaused) {
        long bytes = parsedBytes + parser.heldBytes() + unparsedBytes();
        if (bytes == 0 && chargedBytes == 0) {
            return true;
        }
        long counted = bytes <= uncounted(isPaused) ? 0 : bytes;
        boolean fits = counted == chargedBytes || memory.arriving().resize(chargedBytes, counted);
        if (fits) {
            chargedBytes = counted;
        }
        return fits;
    }

    /**
     * Drops the request that is arriving if it is large, so that it is refused in its turn. Commands that change the session are small, except for WATCH,
     * without which the transaction behind it must not run.
     */
    void dropLargeRequest() {
        byte[] name = parser.incompleteName();
        if (name == null
                || parser.announcedBytes() < ServerMemory.MIN_BUFFER_BYTES
                || "watch".equalsIgnoreCase(new String(name, US_ASCII))) {
            return;
        }
        parser.drop();
        if (in != null) {
            parser.skipDropped(in);
        }
        trim();
    }

    /** Frees everything, since no further command will start. */
    void release() {
        parser.drop();
        memory.arriving().giveBack(chargedBytes);
        chargedBytes = 0;
        if (in != null) {
            in.release();
            in = null;
        }
    }
}
