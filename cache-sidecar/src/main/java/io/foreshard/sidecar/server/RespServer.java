package io.foreshard.sidecar.server;

import io.foreshard.configuration.SidecarConfiguration;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.sidecar.access.ReadPath;
import io.foreshard.sidecar.command.ClientSession;
import io.foreshard.sidecar.command.CommandPlanner;
import io.foreshard.sidecar.command.SlowLog;
import io.foreshard.sidecar.command.Users;
import io.foreshard.sidecar.memory.ConnectionBudget;
import io.foreshard.sidecar.resp.RequestLimits;
import io.foreshard.sidecar.transport.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The Redis-protocol server. Thread-safe. */
public final class RespServer implements AutoCloseable {

    private static final int LINE_BYTES = 64 << 10;
    private static final int BULKS_PER_REQUEST = 4;

    private final SidecarSettings.RespLimits limits;
    private final ConnectionHandler.Shared shared;
    private final Users users;
    private final ConnectionBudget budget;
    private final Admission admission;
    private final ChannelGroup connections;
    private final AtomicLong accepted = new AtomicLong();
    private final Channel listening;

    /**
     * What a server needs to answer.
     *
     * @param timeout within which it answers each command
     */
    public record Services(
            CommandPlanner commands,
            CommandRunner runner,
            ReadPath reads,
            RequestLog log,
            SlowLog slowLog,
            Users users,
            InstantSource clock,
            Duration timeout) {}

    /**
     * @param loops stay the caller's to close
     * @throws IllegalStateException if it cannot listen there
     */
    public RespServer(
            SidecarConfiguration own,
            SidecarSettings.RespLimits limits,
            EventLoops loops,
            ConnectionBudget budget,
            Services services) {
        this.budget = budget;
        this.limits = limits;
        this.users = services.users();
        this.admission =
                new Admission(own, limits.connections(), budget, new Rejections(reason -> "-" + reason + "\r\n"));
        this.connections = admission.connections();
        this.shared = new ConnectionHandler.Shared(
                services,
                ServerMemory.of(limits, limits.bulkBytes() * BULKS_PER_REQUEST, connections::size),
                new RequestLimits(
                        LINE_BYTES,
                        limits.arrayLength(),
                        Math.toIntExact(limits.bulkBytes()),
                        limits.bulkBytes() * BULKS_PER_REQUEST),
                limits.pipelineDepth());
        this.listening = listen(own, loops);
    }

    /** Until this is called, the port is bound and clients wait in its backlog. */
    public void acceptClients() {
        listening.config().setAutoRead(true);
    }

    private Channel listen(SidecarConfiguration own, EventLoops loops) {
        var bound = loops.serving(new ServerBootstrap())
                .option(ChannelOption.SO_BACKLOG, 1024)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(own.bindAddress(), own.port())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IllegalStateException("cannot listen on " + own.bindAddress() + ":" + own.port() + ": "
                    + bound.cause().getMessage() + "; free the port or change sidecars.*.port");
        }
        return bound.channel();
    }

    private void accept(Channel channel) {
        ChannelBuffers.limit(channel.config(), shared.memory());
        if (admission.admit(channel)) {
            serve(channel);
        }
    }

    /** Answers on this channel. */
    public void serve(Channel channel) {
        String address = String.valueOf(channel.remoteAddress());
        String plain = address.startsWith("/") ? address.substring(1) : address;
        ConnectionHandler connection =
                new ConnectionHandler(shared, channel, new ClientSession(accepted.incrementAndGet(), plain, users));
        channel.pipeline().addLast(connection);
        new IdleTimeout(channel, connection, limits).start();
    }

    /** Uses certificates and passwords that have been replaced. */
    public void refreshSecrets() {
        users.refresh();
        admission.refreshSecrets();
    }

    /** Where it listens, the port that was chosen included. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listening.localAddress();
    }

    /** Open connections. */
    public int connections() {
        return connections.size();
    }

    /** Returns how many connections wait, because all together have too many commands in work. */
    public int waitingConnections() {
        return memory().waiting();
    }

    ServerMemory memory() {
        return shared.memory();
    }

    /** Connections since the start. */
    public long accepted() {
        return accepted.get();
    }

    /** Connections refused, since there were too many for the limit or for the heap. */
    public long rejected() {
        return admission.beyondLimit() + budget.refusals();
    }

    /** Connections at most. */
    public int maximumConnections() {
        return limits.connections();
    }

    /** Accepts no more connections and requests. Each connection ends when everything that has arrived is answered. */
    public void finish() {
        listening.close().awaitUninterruptibly();
        for (Channel channel : connections) {
            ConnectionHandler connection = channel.pipeline().get(ConnectionHandler.class);
            if (connection != null) {
                channel.eventLoop().execute(connection::finish);
            }
        }
    }

    @Override
    public void close() {
        listening.close().awaitUninterruptibly();
        connections.close().awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
