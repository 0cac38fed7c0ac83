package io.foreshard.stack.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Chooses among the links of one port by the headers of a connection's first HTTP request. All members of etcd must know a peer by the same address, so
 * the port cannot show from which region they connect. Confined to one event loop.
 */
// A close that fails leaves nothing to do.
@SuppressWarnings("FutureReturnValueIgnored")
final class LinkChooser extends ChannelInboundHandlerAdapter {

    private static final int MAX_HEADER_BYTES = 16 * 1024;
    private static final String LINE_END = "\r\n";

    private final List<Link> links;
    private final BiConsumer<Link, byte[]> onChosen;
    private final StringBuilder received = new StringBuilder();

    /** @param onChosen also gets the bytes that the server must receive first */
    LinkChooser(List<Link> links, BiConsumer<Link, byte[]> onChosen) {
        this.links = links;
        this.onChosen = onChosen;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.read();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        received.append(bytes.toString(ISO_8859_1));
        bytes.release();
        int end = received.indexOf(LINE_END + LINE_END);
        if (end >= 0) {
            choose(received.substring(0, end)).ifPresentOrElse(link -> handOver(context, link, end), context::close);
        } else if (received.length() > MAX_HEADER_BYTES) {
            context.close();
        } else {
            context.read();
        }
    }

    private Optional<Link> choose(String headers) {
        return links.stream()
                .filter(link -> headers.lines().anyMatch(link.spec().senderHeader()::equalsIgnoreCase))
                .findFirst()
                .or(() -> links.stream()
                        .filter(link -> link.spec().senderHeader().isEmpty())
                        .findFirst());
    }

    private void handOver(ChannelHandlerContext context, Link link, int endOfHeaders) {
        if (link.spec().senderHeader().isEmpty()) {
            // Otherwise etcd reuses the connection of a probe for Raft's messages, which would then pass a cut.
            received.insert(endOfHeaders, LINE_END + "Connection: close");
        }
        context.pipeline().remove(this);
        onChosen.accept(link, received.toString().getBytes(ISO_8859_1));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
