package io.foreshard.sidecar.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.LongSupplier;

/**
 * Charges the largest request that a proxy has begun on its connection, since the decoder never shrinks, and refuses the connection if that does not fit. It
 * stands before the decoder, and belongs to the connection's event loop.
 */
final class RouteMemory extends ChannelInboundHandlerAdapter {

    /** A byte can be in the input, in the decoder's line and in a string. */
    private static final int BYTES_PER_BYTE = 3;

    /** A header is an entry with two strings. */
    private static final int BYTES_PER_LINE = 128;

    private final ConnectionCharge charge;
    private final LongSupplier completeRequests;
    private final Rejections rejections;
    private long requestBytes;
    private long largestBytes;

    RouteMemory(ConnectionCharge charge, LongSupplier completeRequests, Rejections rejections) {
        this.charge = charge;
        this.completeRequests = completeRequests;
        this.rejections = rejections;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        long bytes = weight((ByteBuf) message);
        long before = completeRequests.getAsLong();
        context.fireChannelRead(message);
        // A read that ends one request may begin the next.
        requestBytes = completeRequests.getAsLong() == before ? requestBytes + bytes : bytes;
        largestBytes = Math.max(largestBytes, requestBytes);
        if (!charge.resize(largestBytes)) {
            rejections.reject(context.channel(), Rejections.NO_ROOM);
        }
    }

    private static long weight(ByteBuf arrived) {
        long bytes = 0;
        for (int at = arrived.readerIndex(); at < arrived.writerIndex(); at++) {
            bytes += arrived.getByte(at) == '\n' ? BYTES_PER_LINE : BYTES_PER_BYTE;
        }
        return bytes;
    }
}
