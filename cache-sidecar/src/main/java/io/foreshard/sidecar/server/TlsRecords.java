package io.foreshard.sidecar.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;

/**
 * Follows the records of TLS before they reach the engine, for two reasons. Netty keeps the buffer in which it has collected a record for as long as any byte
 * is left in it, so the beginning of the next record is passed on separately. And Java's engine answers the closing alert of TLS 1.2 by closing its own side too,
 * so this handler reports the alert in its place, and the client still gets its replies. TLS 1.3 hides its alerts in ordinary records, and needs no help.
 * Belongs to the connection's event loop.
 */
final class TlsRecords extends ChannelInboundHandlerAdapter {

    /** A record begins with its type, two bytes of version, and two bytes of length (RFC 5246, section 6.2.1). */
    private static final int HEADER_BYTES = 5;

    private static final int ALERT = 21;

    private final SslHandler tls;
    private int headerBytesSeen;
    private int length;
    private int bodyBytesLeft;
    private boolean closed;

    TlsRecords(SslHandler tls) {
        this.tls = tls;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf arrived = (ByteBuf) message;
        if (closed) {
            arrived.release();
            return;
        }
        boolean continuesRecord = isWithinRecord();
        int last = skipRecords(arrived);
        boolean isAlert = !isWithinRecord() && last < arrived.writerIndex();
        if (isAlert || (continuesRecord && isWithinRecord() && last > arrived.readerIndex())) {
            context.fireChannelRead(arrived.readRetainedSlice(last - arrived.readerIndex()));
        }
        if (isAlert && tls.handshakeFuture().isSuccess()) {
            closed = true;
            arrived.release();
            context.fireUserEventTriggered(SslCloseCompletionEvent.SUCCESS);
        } else {
            context.fireChannelRead(arrived); // An alert says why the handshake has failed.
        }
    }

    /** Stops at an alert, and returns the index behind the last whole record. That is the first index if no record ends here. */
    private int skipRecords(ByteBuf arrived) {
        int at = arrived.readerIndex();
        int last = at;
        while (at < arrived.writerIndex() && (isWithinRecord() || arrived.getByte(at) != ALERT)) {
            if (bodyBytesLeft > 0) {
                int skipped = Math.min(bodyBytesLeft, arrived.writerIndex() - at);
                bodyBytesLeft -= skipped;
                at += skipped;
            } else {
                readHeader(arrived.getUnsignedByte(at++));
            }
            last = isWithinRecord() ? last : at;
        }
        return last;
    }

    private boolean isWithinRecord() {
        return headerBytesSeen > 0 || bodyBytesLeft > 0;
    }

    private void readHeader(int next) {
        length = (length << 8 | next) & 0xffff;
        if (++headerBytesSeen == HEADER_BYTES) {
            headerBytesSeen = 0;
            bodyBytesLeft = length;
        }
    }

    /** A client that leaves before the handshake, as a probe of the port does, has nothing to be answered. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && !tls.handshakeFuture().isSuccess()) {
            var _ = context.close();
        } else {
            context.fireUserEventTriggered(event);
        }
    }
}
