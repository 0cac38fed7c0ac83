package io.foreshard.stack.proxy;

import io.foreshard.sidecar.transport.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Listens on the loopback port of each link and carries every connection to the link's target with its delay.
 * Thread-safe.
 */
// A failed write or close shows as an exception or an end in the pipeline, which is handled there.
@SuppressWarnings("FutureReturnValueIgnored")
public final class LatencyProxy implements AutoCloseable {

    private static final int THREADS = 2;
    private static final String LOOPBACK = "127.0.0.1";
    private static final WriteBufferWaterMark SOCKET_BUFFER = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

    private final EventLoops loops = new EventLoops(THREADS);
    private final List<Link> links = new ArrayList<>();

    /**
     * Starts listening.
     *
     * @throws IllegalStateException if a port is taken
     */
    public LatencyProxy(List<LinkSpec> specs) {
        try {
            specs.forEach(spec -> links.add(new Link(spec)));
            links.stream()
                    .collect(Collectors.groupingBy(link -> link.spec().listenPort()))
                    .values()
                    .forEach(this::listen);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public void close() {
        loops.close();
    }

    List<Link> select(Predicate<LinkSpec> selected) {
        return links.stream().filter(link -> selected.test(link.spec())).toList();
    }

    /** What every link does and has done. */
    List<Link.Report> report() {
        return links.stream().map(Link::report).toList();
    }

    private void listen(List<Link> ofPort) {
        LinkSpec spec = ofPort.get(0).spec();
        ChannelFuture bound = loops.serving(new ServerBootstrap())
                .option(ChannelOption.SO_BACKLOG, 1024)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, SOCKET_BUFFER)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel client) {
                        accept(ofPort, client);
                    }
                })
                .bind(LOOPBACK, spec.listenPort())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IllegalStateException("link " + spec.name() + " cannot listen on port " + spec.listenPort() + ": "
                    + bound.cause().getMessage());
        }
    }

    private void accept(List<Link> ofPort, SocketChannel client) {
        if (ofPort.size() == 1) {
            connect(ofPort.get(0), client, new byte[0]);
        } else {
            client.pipeline().addLast(new LinkChooser(ofPort, (link, received) -> connect(link, client, received)));
        }
    }

    private void connect(Link link, SocketChannel client, byte[] received) {
        long acceptedNanos = System.nanoTime();
        int target = link.targetPort();
        loops.connecting(client.eventLoop())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, SOCKET_BUFFER)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(LOOPBACK, target)
                .addListener((ChannelFuture connected) -> {
                    if (connected.isSuccess() && link.admits(client) && link.targetPort() == target) {
                        new ProxiedConnection(link, client, (SocketChannel) connected.channel(), acceptedNanos)
                                .start(received);
                    } else {
                        refuse(link, client, connected.channel());
                    }
                });
    }

    /** The target refused the connection: the client notices a round trip later. */
    private static void refuse(Link link, SocketChannel client, Channel server) {
        server.close();
        client.eventLoop().schedule(() -> client.close(), 2 * link.oneWayNanos(), TimeUnit.NANOSECONDS);
    }
}
