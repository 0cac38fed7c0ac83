package io.foreshard.sidecar.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;

/**
 * Lets a client of TLS 1.2 close its sending side and still get its replies. Java's engine answers that version's closing alert by closing its own side too,
 * so this handler stands before the engine and reports the alert in its place. TLS 1.3 hides its alerts in ordinary records, and needs no help. Belongs to the
 * connection's event loop.
 */
final class TlsHalfClosure extends ChannelInboundHandlerAdapter {

    /** A record begins with its type, two bytes of version, and two bytes of length (RFC 5246, section 6.2.1). */
    private static final int HEADER_BYTES = 5;

    private static final int ALERT = 21;

    private final SslHandler tls;
    private int headerBytesSeen;
    private int length;
    private int bodyBytesLeft;
    private boolean closed;

    TlsHalfClosure(SslHandler tls) {
        this.tls = tls;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf arrived = (ByteBuf) message;
        if (closed) {
            arrived.release();
            return;
        }
        int alert = findAlert(arrived);
        if (alert < 0) {
            context.fireChannelRead(arrived);
            return;
        }
        context.fireChannelRead(arrived.readRetainedSlice(alert - arrived.readerIndex()));
        if (tls.handshakeFuture().isSuccess()) {
            closed = true;
            arrived.release();
            context.fireUserEventTriggered(SslCloseCompletionEvent.SUCCESS);
        } else {
            context.fireChannelRead(arrived); // The alert says why the handshake has failed.
        }
    }

    /** Returns the index at which an alert begins, or -1 as {@link ByteBuf#indexOf} does. */
    private int findAlert(ByteBuf arrived) {
        int at = arrived.readerIndex();
        while (at < arrived.writerIndex()) {
            if (bodyBytesLeft > 0) {
                int skipped = Math.min(bodyBytesLeft, arrived.writerIndex() - at);
                bodyBytesLeft -= skipped;
                at += skipped;
            } else if (headerBytesSeen == 0 && arrived.getByte(at) == ALERT) {
                return at;
            } else {
                readHeader(arrived.getUnsignedByte(at++));
            }
        }
        return -1;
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
