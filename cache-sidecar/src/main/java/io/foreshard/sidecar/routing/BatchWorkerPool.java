package io.foreshard.sidecar.routing;

import io.foreshard.partitions.calls.GroupCommit;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.UncaughtErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bounded queue, and a few threads that take everything from it in batches: for blocking work that event loops must not do. Thread-safe.
 *
 * @param <T> a task, which reports its own end
 */
public final class BatchWorkerPool<T> implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BatchWorkerPool.class);

    /** A pool that has ended no batch for this long is not busy. */
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final Deque<T> queue = new ArrayDeque<>();
    private final int capacity;
    private final long maxBatch;
    private final ToLongFunction<T> size;
    private final Consumer<List<T>> work;
    private final List<Thread> workers = new ArrayList<>();
    private volatile boolean closed;

    private boolean commitsInGroups;
    private long queuedSize;
    private int underWay;
    private long takenAtNanos = System.nanoTime();
    private long endedAtNanos = takenAtNanos;

    /** @param work is called by several threads; must end every task it gets, also if it fails */
    public BatchWorkerPool(String name, int workers, int capacity, int maxBatch, Consumer<List<T>> work) {
        this(name, workers, capacity, maxBatch, task -> 1, work);
    }

    /**
     * @param maxBatch size of a batch; a larger task is one alone
     * @param work is called by several threads; must end every task it gets, also if it fails
     */
    public BatchWorkerPool(
            String name, int workers, int capacity, long maxBatch, ToLongFunction<T> size, Consumer<List<T>> work) {
        this.capacity = capacity;
        this.size = size;
        this.maxBatch = maxBatch;
        this.work = work;
        for (int i = 1; i <= workers; i++) {
            this.workers.add(DaemonThreads.start(name + "-" + i, this::run));
        }
    }

    /** Lets tasks wait for each other by the rule of {@link GroupCommit}, although a thread is free. */
    synchronized BatchWorkerPool<T> committingInGroups() {
        commitsInGroups = true;
        return this;
    }

    /** @return false if the queue is full */
    public synchronized boolean offer(T piece) {
        if (closed || queue.size() >= capacity) {
            return false;
        }
        boolean hadRoom = queuedSize < maxBatch;
        queue.add(piece);
        queuedSize += size.applyAsLong(piece);
        if (queue.size() == 1 || (commitsInGroups && hadRoom && queuedSize >= maxBatch)) {
            notify(); // one worker takes what gathers meanwhile, and wakes another for what it leaves
        }
        return true;
    }

    /** Removes and returns the tasks that no thread has taken yet. */
    synchronized List<T> drain() {
        List<T> waiting = List.copyOf(queue);
        queue.clear();
        queuedSize = 0;
        return waiting;
    }

    public synchronized int depth() {
        return queue.size();
    }

    @SuppressWarnings("ThreadPriorityCheck") // an optimization: larger batches on few cores
    private void run() {
        List<T> batch = new ArrayList<>();
        while (!closed) {
            try {
                if (awaitTask() && maxBatch > 1) {
                    Thread.yield(); // the thread that woke this one often adds more, and may wait for this core
                }
                take(batch);
                if (!batch.isEmpty()) {
                    work.accept(batch);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } catch (RuntimeException e) {
                LOG.error("a task of {} failed", Thread.currentThread().getName(), e);
            } catch (Error e) {
                UncaughtErrors.report(e); // in a JVM that continues, nothing would replace this thread
            }
            end(batch);
        }
    }

    /** Waits until a batch may be taken, and returns whether the pool is busy. */
    private synchronized boolean awaitTask() throws InterruptedException {
        for (long linger = lingerNanos(); queue.isEmpty() || linger > 0; linger = lingerNanos()) {
            if (linger > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, linger);
            } else {
                wait();
            }
        }
        return underWay > 0 || System.nanoTime() - endedAtNanos < BUSY_NANOS;
    }

    private long lingerNanos() {
        return commitsInGroups && queuedSize < maxBatch
                ? GroupCommit.lingerNanos(underWay, queue.size(), System.nanoTime() - takenAtNanos)
                : 0;
    }

    private synchronized void end(List<T> batch) {
        underWay -= batch.size();
        endedAtNanos = System.nanoTime();
        batch.clear();
    }

    /** Takes nothing if another worker was faster. */
    private synchronized void take(List<T> batch) {
        long taken = 0;
        while (!queue.isEmpty()) {
            long next = size.applyAsLong(queue.element());
            taken += next;
            if (taken > maxBatch && !batch.isEmpty()) {
                notify();
                return;
            }
            batch.add(queue.remove());
            queuedSize = queue.isEmpty() ? 0 : queuedSize - next;
            underWay++;
            takenAtNanos = System.nanoTime();
        }
    }

    /** Stops after the batches in work; what is queued is not done. */
    @Override
    public void close() {
        closed = true;
        workers.forEach(Thread::interrupt);
    }
}
