package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.ClientSession;
import io.foreshard.sidecar.command.CommandPlanner;
import io.foreshard.sidecar.command.GetAmongWrites;
import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.command.Replies;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.resp.ProtocolException;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.RequestLimits;
import io.foreshard.sidecar.server.PendingCommand.Stage;
import io.foreshard.sidecar.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One connection: parses what has arrived, has it planned by {@link CommandPlanner} and carried out by {@link CommandRunner}, and answers in
 * order. It stops reading from its client while a command must wait, while too many are in work here or in all connections, or while the client does not take its
 * replies. Belongs to its event loop.
 */
final class ConnectionHandler extends ChannelInboundHandlerAdapter {

    /** A buffer of decrypted bytes is never quite full, so its size has to show that more may wait in the socket. */
    private static final int LARGE_READ_BYTES = 8 << 10;

    /** What all connections of a server share. */
    record Shared(RespServer.Services services, ServerMemory memory, RequestLimits limits, int pipelineDepth) {}

    private enum Life {
        OPEN,
        /** It answers what has arrived, and reads no more. */
        FINISHING,
        /** It has its last command, or its client has gone. */
        ENDING
    }

    private final RespServer.Services services;
    private final Shared shared;
    private final Channel channel;
    private final ClientSession session;
    private final RequestBuffer requests;
    private final CommandAdmission admission;
    private final ReplyBuffer replyBuffer;
    private final PipelineMemory pipelineMemory;
    private final Pipeline pipeline;
    private final PipelineClock clock;
    private final DeadlineWatch deadlines;
    private final CommandStarter starter;
    private final CoalescedTask settling;
    private final Refusals refusals;
    private @Nullable PendingCommand waiting; // for its turn; nothing after it is started before
    private Life life = Life.OPEN;
    private long reads;

    ConnectionHandler(Shared shared, Channel channel, ClientSession session) {
        this.services = shared.services();
        this.shared = shared;
        this.channel = channel;
        this.session = session;
        this.requests = new RequestBuffer(channel, shared.memory(), limits());
        this.admission = new CommandAdmission(shared.memory(), channel.eventLoop(), this::proceed);
        this.replyBuffer = new ReplyBuffer(channel, session, services, shared.memory());
        this.pipelineMemory = new PipelineMemory(shared.memory());
        this.pipeline = new Pipeline(shared.pipelineDepth(), pipelineMemory);
        this.clock = new PipelineClock(services.timeout());
        this.deadlines = new DeadlineWatch(
                channel.eventLoop(),
                pipeline,
                services.runner(),
                clock.graceNanos(),
                (pending, reply) -> complete(pending, reply, null));
        this.starter = new CommandStarter(channel, pipeline, services.runner(), deadlines, this::complete);
        // Replies that come in the same turn of the event loop are written together.
        this.settling = new CoalescedTask(channel.eventLoop(), this::proceed);
        this.refusals = new Refusals(channel.eventLoop(), services.timeout(), settling::request);
    }

    private RequestLimits limits() {
        return session.user().isPresent() ? shared.limits() : RequestLimits.UNAUTHENTICATED;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf arrived = (ByteBuf) message;
        if (life == Life.ENDING) {
            arrived.release();
            return;
        }
        reads++;
        int bufferBytes = shared.memory().bufferBytes();
        boolean mayHaveMore = !arrived.isWritable() || arrived.readableBytes() >= LARGE_READ_BYTES;
        requests.add(arrived, bufferBytes);
        replyBuffer.limit(bufferBytes);
        if (mayHaveMore) {
            refusals.noteBacklog();
        }
        work();
        clock.received(mayHaveMore);
        if (!mayHaveMore) {
            refusals.socketEmptied();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        clock.readsEnded();
        replyBuffer.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        clock.writable(channel.isWritable());
        if (channel.isWritable()) {
            drain();
            replyBuffer.flush();
        }
    }

    /** A client that has closed its sending side still gets everything done and answered that it has sent. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            replyBuffer.inputClosed();
            finish();
        } else if (event instanceof SslCloseCompletionEvent closure && closure.isSuccess()) {
            finish();
        }
        context.fireUserEventTriggered(event);
    }

    /** Starts as many commands as possible. The clock is read once for all that have arrived together. */
    private void work() {
        if (requests.unparsedBytes() > 0) {
            long nowMillis = services.clock().millis();
            long nowNanos = System.nanoTime();
            CacheHits hits = CacheHits.begin(services.log(), nowMillis);
            try {
                while (mayContinue() && startNext(hits, nowMillis, nowNanos)) {}
                hits.log();
            } catch (ProtocolException e) {
                hits.log();
                end(new Reply.Failure("ERR " + e.getMessage()));
            }
        }
        requests.trim();
        account();
        starter.startReady(); // only now, so that commands which have arrived together can share round trips
        readOn();
    }

    private boolean startNext(CacheHits hits, long nowMillis, long nowNanos) throws ProtocolException {
        byte[][] request = requests.next();
        if (request == null) {
            return false;
        }
        Plan plan = services.commands().plan(request, session, nowMillis);
        requests.limit(limits());
        String command = services.commands().nameOf(request);
        Duration pause = session.takeLoginPause();
        if (!pause.isZero()) {
            long startNanos = nowNanos + pause.toNanos();
            startAfter(
                    pause, new PendingCommand(command, request, plan, session, startNanos, clock.deadline(nowNanos)));
        } else if (!answerFromCache(command, plan, hits, nowMillis, nowNanos)) {
            Plan fitted = command.equals("get") ? amongWrites(plan) : plan;
            PendingCommand pending =
                    new PendingCommand(command, request, fitted, session, nowNanos, clock.deadline(nowNanos));
            pending.opensPipeline = session.mayRepeatPipelines() && pipeline.isEmpty() && replyBuffer.isFlushed();
            start(pending);
        }
        return true;
    }

    /** A write with an unknown outcome would drop the copy that answers during an outage, and a store refuses writes to a table group. */
    private Plan amongWrites(Plan get) {
        if (!(get instanceof Plan.Read read)) {
            return get;
        }
        Key key = read.keys().get(0);
        boolean joins = pipeline.prefersWrite(key)
                && session.readMode().isStrict(key)
                && !services.reads().hasStaleIfError(key)
                && !services.commands().isTableGroup(key);
        return joins ? GetAmongWrites.plan(key) : get;
    }

    /** Delays a command. The connection is not read meanwhile, so a client cannot guess passwords faster by pipelining them. */
    private void startAfter(Duration pause, PendingCommand pending) {
        waiting = pending;
        pending.stage = Stage.DELAYED;
        EventLoops.schedule(channel.eventLoop(), this::resume, pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void resume() {
        if (waiting != null) {
            waiting.stage = Stage.WAITING;
        }
        clock.restart();
        proceed();
    }

    private void proceed() {
        if (channel.isActive()) {
            drain();
            replyBuffer.flush();
        }
    }

    /** The first step of the read path. Most reads end with it, so they are answered here unless something is ahead of them. */
    private boolean answerFromCache(String command, Plan plan, CacheHits hits, long nowMillis, long nowNanos) {
        if (!(plan instanceof Plan.Read read)
                || read.keys().size() > 1
                || !session.isDemand()
                || session.readMode().isStrict(read.keys().get(0))
                || !pipeline.isEmpty()
                || services.slowLog().isSlow(0)) {
            return false;
        }
        ItemCopy copy = services.reads().cached(read.keys().get(0), nowMillis);
        if (copy == null || copy.isUnread()) {
            return false;
        }
        Reply reply = read.answer().of(List.of(copy), nowMillis);
        if (reply instanceof Reply.Failure || !replyBuffer.tryWrite(reply)) {
            return false;
        }
        hits.add(command, copy, Tier.LOCAL_CACHE, nowNanos);
        return true;
    }

    private void start(PendingCommand pending) {
        Reply refusal = refusals.of(pending);
        if (refusal != null) {
            PendingCommand refused = pending.replacedBy(new Plan.Answer(refusal), session);
            refused.reply = refusal;
            answer(refused, requests.isEmpty()); // Holding the last of several refusals is enough.
        } else if (!pipeline.mayAdd(pending.plan)) {
            waiting = pending;
        } else if (!isAdmitted(pending)) {
            awaitAdmission(pending);
        } else if (pending.plan instanceof Plan.Disconnect) {
            life = Life.ENDING;
            Disconnects.afterHttp(channel);
        } else if (pending.plan instanceof Plan.Answer answer) {
            life = answer.last() ? Life.ENDING : life;
            pending.reply = answer.reply();
            answer(pending, life != Life.ENDING && pending.foundNoRoom() && refusals.addForAll(pending));
        } else {
            pipeline.add(pending);
        }
    }

    private void answer(PendingCommand pending, boolean stopsWrites) {
        holdIfNeeded(pending, stopsWrites);
        if (pipeline.isEmpty() && pending.stage != Stage.HELD) {
            replyBuffer.write(pending, System.nanoTime());
        } else {
            pipeline.add(pending);
        }
    }

    private void awaitAdmission(PendingCommand pending) {
        if (pending.deadline.isOver()) {
            admission.cancel();
            start(PipelineMemory.lightened(pending, session));
        } else {
            waiting = pending;
            deadlines.watchWaiting(pending, this::proceed);
        }
    }

    private boolean isAdmitted(PendingCommand pending) {
        boolean entersNoPipeline =
                pending.plan instanceof Plan.Disconnect || (pending.plan instanceof Plan.Answer && pipeline.isEmpty());
        return entersNoPipeline
                || !PipelineMemory.needsAdmission(pending)
                || admission.admit(pending, requests.unparsedBytes());
    }

    private void complete(PendingCommand pending, Reply reply, @Nullable ReadResult hit) {
        if (pending.reply != null) {
            return; // its time has ended before
        }
        if (!(reply instanceof Reply.Failure failure && (failure.isNotDone() || failure.isInDoubt()))
                && (pipeline.isOldest(pending) || !channel.isWritable())) {
            clock.progressed();
        }
        pending.reply = GetAmongWrites.isOne(pending.plan) ? GetAmongWrites.withoutDoubt(reply) : reply;
        pending.hit = hit;
        pending.lookups = List.of();
        pipeline.completed(pending);
        holdIfNeeded(pending, refusals.add(pending));
        starter.startReady();
        settling.request();
    }

    /** Gives the rest of a pipeline time to arrive, because {@link PipelineRetryRule} has to see it, and {@link Refusals} has to tell it from a repetition. */
    private void holdIfNeeded(PendingCommand pending, boolean stopsWrites) {
        if (PipelineRetryRule.invitesRetry(pending) || (stopsWrites && refusals.mayHaveBacklog())) {
            pending.stage = Stage.HELD;
            Runnable release = () -> {
                pending.stage = Stage.RELEASED;
                settling.request();
            };
            EventLoops.schedule(channel.eventLoop(), release, PipelineRetryRule.GRACE.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** Writes the replies that are due, and starts what waited for them. */
    private void drain() {
        replyBuffer.writeDue(pipeline, pipelineMemory, !requests.isEmpty() || waiting != null);
        starter.startReady();
        PendingCommand next = waiting;
        if (next != null && next.stage != Stage.DELAYED && channel.isWritable()) {
            waiting = null;
            start(next);
        }
        work();
    }

    /** Sends a last reply after those that are still due, and then closes the connection. */
    private void end(Reply reply) {
        waiting = null; // The client takes the reply for that command's, so the command must not run.
        long now = System.nanoTime();
        start(new PendingCommand(
                CommandPlanner.UNKNOWN,
                new byte[0][],
                Plan.Answer.thenClose(reply),
                session,
                now,
                clock.deadline(now)));
    }

    private boolean mayContinue() {
        return life != Life.ENDING && waiting == null && !pipeline.isFull() && channel.isWritable();
    }

    private void readOn() {
        if (replyBuffer.hasEnded()) {
            return;
        }
        ChannelConfig config = channel.config();
        boolean ready = mayContinue();
        if (ready) {
            clock.reading(pipeline.isEmpty());
        } else if (requests.unparsedBytes() > 0 || pipeline.size() > 1) {
            clock.paused(System.nanoTime(), waiting == null);
        }
        refusals.worked(ready && requests.isEmpty());
        boolean readsOn = ready && life == Life.OPEN;
        if (life == Life.FINISHING && ready && pipeline.isEmpty()) {
            life = Life.ENDING;
            replyBuffer.end();
        } else if (config.isAutoRead() != readsOn) {
            config.setAutoRead(readsOn);
        }
    }

    /** Answers what has arrived, accepts no more, and then ends the connection. */
    void finish() {
        if (life == Life.OPEN) {
            life = Life.FINISHING;
            work();
            replyBuffer.flush();
        }
    }

    /** Charges what has arrived and not started. Without room for that, commands are refused, and the connection ends only if nothing else helps. */
    private void account() {
        if (life != Life.ENDING && !hasRoom()) {
            refusals.widen();
            requests.dropLargeRequest();
            session.abortTransaction(Replies.NO_ROOM);
            if (!hasRoom() && waiting != null) {
                waiting = PipelineMemory.lightened(waiting, session);
                settling.request();
            }
            if (!hasRoom()) {
                end(Replies.NO_ROOM);
            }
        }
        if (life == Life.ENDING) {
            requests.release();
            session.abortTransaction(Replies.NO_ROOM);
        } else if (pipeline.isEmpty() && waiting == null && requests.isEmpty()) {
            admission.rest();
            if (pipelineMemory.takeGrowthAbove(replyBuffer.bufferBytes())) {
                pipeline.shrink();
            }
        }
    }

    private boolean hasRoom() {
        long waitingBytes = waiting == null ? 0 : PipelineMemory.weight(waiting);
        return requests.charge(session.queuedBytes() + waitingBytes + refusals.bytes(), !mayContinue());
    }

    /** Returns how often something has arrived. */
    long reads() {
        return reads;
    }

    /** Whether its client waits for a reply. */
    boolean isWorking() {
        return !pipeline.isEmpty() || admission.isQueued();
    }

    /** Whether the rest of a request is missing, or a login. */
    boolean isIncomplete() {
        return !requests.isEmpty() || session.user().isEmpty();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        life = Life.ENDING;
        waiting = null;
        session.abortTransaction(Replies.NO_ROOM);
        requests.release();
        admission.cancel();
        pipeline.close();
        replyBuffer.release();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Disconnects.afterFailure(channel, cause);
    }
}
