package io.foreshard.sidecar.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Charges what TLS adds to a connection on the heap, and refuses the connection if that does not fit. The sizes are from a histogram of the heap with a
 * thousand connections. It stands before the engine, and belongs to the connection's event loop.
 */
final class TlsMemory extends ChannelDuplexHandler {

    /** The engine keeps the messages of a handshake until its end, so their bytes are added to this. */
    private static final int HANDSHAKE_BYTES = 9 << 10;

    static final int SESSION_BYTES = 5 << 10;

    /** A parsed certificate takes several times the bytes of its encoding. */
    private static final int CERTIFICATE_FACTOR = 6;

    private final SslHandler tls;
    private final ConnectionCharge charge;
    private final Rejections rejections;
    private long handshakeBytes = HANDSHAKE_BYTES;

    /** It is there once the handshake has found no room. */
    private @Nullable ChannelFuture turnOfRejection;

    TlsMemory(SslHandler tls, ConnectionCharge charge, Rejections rejections) {
        this.tls = tls;
        this.charge = charge;
        this.rejections = rejections;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        tls.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()
                    && turnOfRejection == null
                    && !charge.resize(SESSION_BYTES + CERTIFICATE_FACTOR * certificateBytes())) {
                rejections.rejectAfterHandshake(context.channel(), tls, Rejections.NO_ROOM);
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (turnOfRejection == null && !tls.handshakeFuture().isDone()) {
            handshakeBytes += ((ByteBuf) message).readableBytes();
            if (!charge.resize(handshakeBytes)) {
                rejections.rejectAfterHandshake(context.channel(), tls, Rejections.NO_ROOM);
                turnOfRejection = rejections.awaitTurn(context.channel());
            }
        }
        if (turnOfRejection == null) {
            context.fireChannelRead(message);
        } else {
            turnOfRejection.addListener(_ -> context.fireChannelRead(message).fireChannelReadComplete());
        }
    }

    /** Netty asks for the rest of a record even while reading is paused, which would give a paused connection a second record to hold. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (context.channel().config().isAutoRead()) {
            context.read();
        }
    }

    private long certificateBytes() throws CertificateEncodingException {
        try {
            long bytes = 0;
            for (Certificate certificate : tls.engine().getSession().getPeerCertificates()) {
                bytes += certificate.getEncoded().length;
            }
            return bytes;
        } catch (SSLPeerUnverifiedException _) {
            return 0; // The client has shown none.
        }
    }
}
