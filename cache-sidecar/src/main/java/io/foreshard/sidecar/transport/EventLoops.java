package io.foreshard.sidecar.transport;

import io.foreshard.runtime.Callbacks;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The threads that serve the connections of clients, and those to other servers that must answer immediately. They are Netty's, with io_uring or else epoll
 * where the system has them. Thread-safe.
 */
public final class EventLoops implements AutoCloseable {

    /** For comparisons: {@code io_uring}, {@code epoll} or {@code nio}. */
    private static final String TRANSPORT = "foreshard.sidecar.transport";

    private static final long CLOSE_MILLIS = 2000;

    private final Transport transport = transport();
    private final EventLoopGroup acceptor = new MultiThreadIoEventLoopGroup(1, transport.io());
    private final EventLoopGroup workers;

    private record Transport(
            IoHandlerFactory io, Class<? extends ServerChannel> listening, Class<? extends SocketChannel> connecting) {}

    /** @param threads beside the one that accepts */
    public EventLoops(int threads) {
        workers = new MultiThreadIoEventLoopGroup(threads, transport.io());
    }

    /** The one with the fewest system calls that works here: many containers forbid io_uring, and only Linux has epoll. */
    private static Transport transport() {
        String chosen = System.getProperty(TRANSPORT, "io_uring");
        if (chosen.equals("io_uring") && IoUring.isAvailable()) {
            return new Transport(
                    IoUringIoHandler.newFactory(), IoUringServerSocketChannel.class, IoUringSocketChannel.class);
        }
        if (!chosen.equals("nio") && Epoll.isAvailable()) {
            return new Transport(EpollIoHandler.newFactory(), EpollServerSocketChannel.class, EpollSocketChannel.class);
        }
        return new Transport(NioIoHandler.newFactory(), NioServerSocketChannel.class, NioSocketChannel.class);
    }

    /** The same, to listen on these threads. */
    public ServerBootstrap serving(ServerBootstrap server) {
        return server.group(acceptor, workers).channel(transport.listening());
    }

    /** To connect to another server from one of these threads. */
    public Bootstrap connecting(EventLoop loop) {
        return new Bootstrap().group(loop).channel(transport.connecting());
    }

    /** Runs a task after a delay. Netty's own method would hide its failure in a future that nothing reads. */
    public static void schedule(EventExecutor loop, Runnable task, long delay, TimeUnit unit) {
        var _ = timeout(loop, task, delay, unit);
    }

    /** As {@link #schedule}, for a timeout that the caller cancels when it is no longer needed. */
    public static ScheduledFuture<?> timeout(EventExecutor loop, Runnable task, long delay, TimeUnit unit) {
        return loop.schedule(Callbacks.reporting(task), delay, unit);
    }

    /** Runs a task at intervals until it is cancelled, also after it has failed. */
    public static ScheduledFuture<?> repeat(EventExecutor loop, Runnable task, long interval, TimeUnit unit) {
        return loop.scheduleWithFixedDelay(Callbacks.reporting(task), interval, interval, unit);
    }

    /** Each of the threads, always in the same order. */
    public List<EventLoop> all() {
        List<EventLoop> loops = new ArrayList<>();
        workers.forEach(loop -> loops.add((EventLoop) loop));
        return List.copyOf(loops);
    }

    @Override
    public void close() {
        for (EventLoopGroup group : List.of(workers, acceptor)) {
            var stopped = group.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
            stopped.awaitUninterruptibly(CLOSE_MILLIS);
        }
    }
}
