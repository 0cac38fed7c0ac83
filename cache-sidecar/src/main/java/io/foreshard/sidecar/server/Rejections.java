package io.foreshard.sidecar.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.UnaryOperator;

/**
 * Gives the clients of one port the reason why their connections end. A client of TLS can read that only after a handshake, for which the budget has no room. So these
 * handshakes take turns, and while one has to wait, further clients stay in the port's backlog. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close leaves nothing to do.
final class Rejections {

    static final String TOO_MANY = "ERR max number of clients reached";
    static final String NO_ROOM = "OVERLOADED the open connections have filled their share of the sidecar's memory";

    /** Together they take less than a megabyte, unless the clients have long chains of certificates. */
    static final int HANDSHAKES = 32;

    private final UnaryOperator<String> inProtocol;
    private final Queue<ChannelPromise> waiting = new ArrayDeque<>();
    private int handshakes;

    /** @param inProtocol turns a reason into the port's error reply */
    Rejections(UnaryOperator<String> inProtocol) {
        this.inProtocol = inProtocol;
    }

    /** Ends a connection whose client can read a reply. An encoder of HTTP takes no bytes, so they begin their way behind it. */
    void reject(Channel channel, String reason) {
        ChannelHandlerContext codec = channel.pipeline().context(HttpServerCodec.class);
        ChannelOutboundInvoker start = codec == null ? channel : codec;
        start.writeAndFlush(Unpooled.copiedBuffer(inProtocol.apply(reason), US_ASCII));
        channel.close();
    }

    /** Nothing that the client sends is served from now on. */
    void rejectAfterHandshake(Channel channel, SslHandler tls, String reason) {
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.addAfter(pipeline.context(tls).name(), null, new Discard());
        tls.handshakeFuture().addListener(_ -> reject(channel, reason));
    }

    /** Reads nothing from the connection until it may take memory outside the budget. Its turn lasts until it is closed. */
    synchronized ChannelFuture awaitTurn(Channel channel) {
        channel.config().setAutoRead(false);
        ChannelPromise turn = channel.newPromise();
        turn.addListener(_ -> {
            channel.config().setAutoRead(true);
            channel.closeFuture().addListener(_ -> endTurn());
        });
        if (handshakes < HANDSHAKES) {
            handshakes++;
            turn.setSuccess();
        } else {
            waiting.add(turn);
            channel.parent().config().setAutoRead(false);
        }
        return turn;
    }

    private synchronized void endTurn() {
        ChannelPromise next = waiting.poll();
        if (next == null) {
            handshakes--;
            return;
        }
        if (waiting.isEmpty()) {
            next.channel().parent().config().setAutoRead(true);
        }
        next.setSuccess();
    }

    private static final class Discard extends SimpleChannelInboundHandler<Object> {

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object message) {}

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
