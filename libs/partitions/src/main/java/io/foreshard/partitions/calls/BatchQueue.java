package io.foreshard.partitions.calls;

import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.Ticker;
import io.foreshard.runtime.UncaughtErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends calls to one server in batches, by the rule of {@link GroupCommit}, over a few connections. Thread-safe.
 *
 * @param <C> a call
 * @param <R> its answer
 */
public final class BatchQueue<C, R> implements AutoCloseable {

    /** Values up to this size may share a batch; a larger one would delay the others. */
    public static final long MAX_SHARED_BYTES = 16 << 10;

    private static final int MAX_WAITING = 10_000;
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long IDLE_SECONDS = 10;

    private final Function<List<C>, List<R>> sender;
    private final int maxBatch;
    private final Supplier<RuntimeException> overloaded;
    private final Ticker ticker;
    private final ThreadPoolExecutor threads;
    private final PriorityBlockingQueue<Waiting<C, R>> waiting = new PriorityBlockingQueue<>();
    private final AtomicLong calls = new AtomicLong();

    /** Batches without an urgent call leave a quarter of the connections free: a frozen item must not wait for the large copies of others. */
    private final int maxPatientBatches;

    private int patientBatches;
    private int callsUnderWay;
    private long sentNanos;

    /** This is true while a thread waits to send the next batch. */
    private volatile boolean lingers;

    private record Batch<C, R>(List<Waiting<C, R>> calls, boolean urgent) {}

    private record Waiting<C, R>(C call, boolean urgent, long number, long sinceNanos, CompletableFuture<R> answer)
            implements Comparable<Waiting<C, R>> {
        @Override
        public int compareTo(Waiting<C, R> other) {
            return urgent == other.urgent ? Long.compare(number, other.number) : urgent ? -1 : 1;
        }
    }

    /**
     * @param server names the threads
     * @param maxBatch the maximum number of calls in a batch
     * @param connections the maximum number of batches under way
     * @param sender sends calls and returns all answers in their order; if it throws, all calls fail with that exception
     * @param overloaded makes the failure of a call that is not sent, because it has waited for 3 s or {@value #MAX_WAITING} others are waiting
     */
    public BatchQueue(
            String server,
            int maxBatch,
            int connections,
            Function<List<C>, List<R>> sender,
            Supplier<RuntimeException> overloaded) {
        this(server, maxBatch, connections, sender, overloaded, Ticker.SYSTEM);
    }

    BatchQueue(
            String server,
            int maxBatch,
            int connections,
            Function<List<C>, List<R>> sender,
            Supplier<RuntimeException> overloaded,
            Ticker ticker) {
        this.ticker = ticker;
        this.sender = sender;
        this.maxBatch = maxBatch;
        this.overloaded = overloaded;
        int size = Math.max(1, connections);
        this.maxPatientBatches = Math.max(1, size * 3 / 4);
        this.threads = new ThreadPoolExecutor(
                size,
                size,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                DaemonThreads.named("calls-" + server));
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * Sends a call with the next batch. What follows the answer runs on a thread that serves others too, so it must not block.
     *
     * @param urgent whether clients may be waiting for it: it leaves before the others
     */
    public CompletableFuture<R> call(C call, boolean urgent) {
        CompletableFuture<R> answer = new CompletableFuture<>();
        if (waiting.size() >= MAX_WAITING) {
            answer.completeExceptionally(overloaded.get());
            return answer;
        }
        waiting.add(new Waiting<>(call, urgent, calls.incrementAndGet(), ticker.nanos(), answer));
        if ((lingers && waiting.size() < maxBatch) || waitingTasks() >= threads.getCorePoolSize()) {
            return answer; // those that are about to look will find it
        }
        try {
            threads.execute(this::sendNext);
        } catch (RejectedExecutionException closed) {
            answer.completeExceptionally(overloaded.get());
        }
        return answer;
    }

    /** Returns how many tasks wait for a thread. They are never more than the threads, however many calls wait. */
    int waitingTasks() {
        return threads.getQueue().size();
    }

    /** Sends batches until none may leave. This also sends the calls that found too many batches under way. */
    private void sendNext() {
        for (Batch<C, R> batch = take(); !batch.calls().isEmpty(); batch = take()) {
            send(new ArrayList<>(batch.calls()));
            end(batch);
        }
    }

    private synchronized void end(Batch<C, R> batch) {
        patientBatches -= batch.urgent() ? 0 : 1;
        callsUnderWay -= batch.calls().size();
        if (waiting.isEmpty()) {
            notifyAll(); // otherwise this thread sends them
        }
    }

    /** Waits until the next batch may leave. Returns false if another thread does. */
    private synchronized boolean awaitTurn() {
        for (long left = lingerNanos(); left > 0; left = lingerNanos()) {
            if (lingers) {
                return false;
            }
            lingers = true;
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            } finally {
                lingers = false;
            }
        }
        return true;
    }

    private long lingerNanos() {
        int calls = waiting.size();
        return calls < maxBatch ? GroupCommit.lingerNanos(callsUnderWay, calls, ticker.nanos() - sentNanos) : 0;
    }

    private synchronized Batch<C, R> take() {
        List<Waiting<C, R>> batch = new ArrayList<>();
        Waiting<C, R> first = awaitTurn() ? waiting.peek() : null;
        boolean urgent = first != null && first.urgent();
        if (first != null && (urgent || patientBatches < maxPatientBatches)) {
            waiting.drainTo(batch, maxBatch);
            patientBatches += urgent ? 0 : 1;
            callsUnderWay += batch.size();
            sentNanos = ticker.nanos();
        }
        return new Batch<>(batch, urgent);
    }

    private void send(List<Waiting<C, R>> batch) {
        long now = ticker.nanos();
        // The caller has given up or asks again: a server that was unavailable gets nothing twice.
        batch.removeIf(call ->
                now - call.sinceNanos() > MAX_WAIT_NANOS && call.answer().completeExceptionally(overloaded.get()));
        if (batch.isEmpty()) {
            return;
        }
        try {
            List<R> answers = sender.apply(batch.stream().map(Waiting::call).toList());
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).answer().complete(answers.get(i));
            }
        } catch (RuntimeException | Error e) {
            batch.forEach(call -> call.answer().completeExceptionally(e));
            if (e instanceof Error error) {
                UncaughtErrors.report(error);
            }
        }
    }

    /** Sends nothing more. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
