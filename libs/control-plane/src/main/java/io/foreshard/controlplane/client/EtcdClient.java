package io.foreshard.controlplane.client;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.CompactResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lease.LeaseRevokeResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One process's connection to etcd, shared by everything in this package. Every call has a timeout and every failure is a
 * {@link ControlPlaneException}; at most {@value #MAX_IN_FLIGHT} calls are under way, more are refused, but never
 * those of a lease. Thread-safe.
 *
 * <p>Blocking calls must not be made from this client's own threads (where futures complete and listeners run); doing so
 * fails immediately.
 */
public final class EtcdClient implements AutoCloseable {

    /** Calls under way at one time. */
    public static final int MAX_IN_FLIGHT = 2_000;

    private static final int THREADS = 2;
    private static final List<Duration> FURTHER_READS = List.of(Duration.ofMillis(500), Duration.ofMillis(1500));

    /** A change is given up after so long if others that were sent this much later have been answered: then its member hangs. */
    private static final Duration HANGS_AFTER = Duration.ofSeconds(2);

    private static final Duration OVERTAKEN = Duration.ofMillis(300);
    private static final String THREAD_NAME = "foreshard-etcd-";

    private final EtcdOptions options;
    private final EtcdKeys keys;
    private final EtcdFailures failures;
    private final EtcdChannel channel;
    private final ScheduledExecutorService executor;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);

    private EtcdClient(EtcdOptions options) {
        this.options = options;
        this.keys = new EtcdKeys(options.prefix());
        this.failures = new EtcdFailures(
                options.endpoints().stream().map(Object::toString).collect(Collectors.joining(",")));
        AtomicInteger threads = new AtomicInteger();
        this.executor =
                DaemonThreads.timer(THREADS, task -> DaemonThreads.of(THREAD_NAME + threads.incrementAndGet(), task));
        this.channel = new EtcdChannel(options);
    }

    /**
     * Connects and makes a first call, which pays for what is loaded and negotiated once.
     *
     * @throws ControlPlaneException if etcd does not answer or refuses
     */
    public static EtcdClient connect(EtcdOptions options) {
        EtcdClient client = open(options);
        try {
            client.revision();
            return client;
        } catch (ControlPlaneException e) {
            client.close();
            throw e;
        }
    }

    /** Makes no call yet: for a process that shall start while etcd is down. */
    public static EtcdClient open(EtcdOptions options) {
        return new EtcdClient(options);
    }

    /** etcd's present revision, by a linearizable read. */
    public long revision() {
        return await(get(keys.rule(), GetOption.builder().withCountOnly(true).build()))
                .getHeader()
                .getRevision();
    }

    public EtcdOptions options() {
        return options;
    }

    public EtcdKeys keys() {
        return keys;
    }

    public CompletableFuture<GetResponse> get(String key, GetOption option) {
        return get(EtcdKeys.bytes(key), option);
    }

    public CompletableFuture<GetResponse> get(ByteSequence key, GetOption option) {
        return read("read " + EtcdKeys.text(key), client -> client.getKVClient().get(key, option));
    }

    /** Reads one key, and waits for the answer. */
    public Optional<KeyValue> find(String key) {
        return Ops.first(await(get(key, GetOption.DEFAULT)));
    }

    /** Reads all keys under a prefix at one revision, and waits for the answer. */
    public List<KeyValue> list(String prefix) {
        return await(PagedRange.read(this, prefix)).entries();
    }

    /** Several reads at one revision. */
    public CompletableFuture<TxnResponse> readAll(String what, List<Op> reads) {
        return read("read " + what, transaction(List.of(), reads, List.of()));
    }

    /**
     * One transaction. It is sent again only if etcd has refused the login, so a failed comparison never stems from its own first attempt. After an unknown
     * outcome it may still take effect later, so a caller that repeats it needs a comparison.
     */
    public CompletableFuture<TxnResponse> transact(
            String what, List<Cmp> compares, List<Op> changes, List<Op> otherwise) {
        return call(what, true, transaction(compares, changes, otherwise));
    }

    /** As {@link #transact}, and waits for the answer. */
    public TxnResponse change(String what, List<Cmp> compares, Op... changes) {
        return await(transact(what, compares, List.of(changes), List.of()));
    }

    private static Function<Client, CompletableFuture<TxnResponse>> transaction(
            List<Cmp> compares, List<Op> changes, List<Op> otherwise) {
        // With the option autoRetry, jetcd would repeat a transaction whose answer was lost.
        return client -> client.getKVClient()
                .txn()
                .If(compares.toArray(Cmp[]::new))
                .Then(changes.toArray(Op[]::new))
                .Else(otherwise.toArray(Op[]::new))
                .commit();
    }

    /** jetcd repeats a grant whose answer was lost. The surplus lease has no keys, and expires. */
    CompletableFuture<LeaseGrantResponse> grantLease(long seconds) {
        return callAlways(
                "grant a lease", true, client -> client.getLeaseClient().grant(seconds));
    }

    CompletableFuture<LeaseKeepAliveResponse> keepAlive(long lease) {
        return callAlways(
                "keep a lease alive", true, client -> client.getLeaseClient().keepAliveOnce(lease));
    }

    CompletableFuture<LeaseRevokeResponse> revokeLease(long lease) {
        return callAlways(
                "revoke a lease", true, client -> client.getLeaseClient().revoke(lease));
    }

    /** Forgets all history before this revision: for tests and operators' tools. */
    public CompletableFuture<CompactResponse> compact(long revision, CompactOption option) {
        return call("compact", true, client -> client.getKVClient().compact(revision, option));
    }

    /** Ends every call and watch under way and connects anew. */
    public void dropConnection() {
        channel.replace();
    }

    /** Starts a watch; the listener gets whatever ends it, on a thread that must not block. */
    Watch.Watcher watch(String key, WatchOption option, Watch.Listener listener) {
        return channel.client().getWatchClient().watch(EtcdKeys.bytes(key), option, listener);
    }

    public ControlPlaneException failure(Throwable cause, String operation) {
        return failures.map(cause, operation, false);
    }

    /** Where each of the two ends of a call goes; what throws here is a defect and is reported as uncaught. */
    public static <T> void whenDone(
            CompletableFuture<T> call, Consumer<? super T> onAnswer, Consumer<ControlPlaneException> onFailure) {
        Callbacks.whenDone(call, (answer, failure) -> {
            if (failure == null) {
                onAnswer.accept(answer);
            } else {
                onFailure.accept(EtcdFailures.known(failure));
            }
        });
    }

    /** Waits for an answer that is bounded by the call timeout already. */
    public <T> T await(CompletableFuture<T> future) {
        if (Thread.currentThread().getName().startsWith(THREAD_NAME)) {
            throw new IllegalStateException("a blocking call on a thread of the etcd client");
        }
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ControlPlaneException(Code.OUTCOME_UNKNOWN, "interrupted while waiting for etcd", e);
        } catch (ExecutionException e) {
            throw failures.map(e, "call", true);
        }
    }

    /**
     * A member that hangs does not hold up a read for long: others are asked as well, and the first answer counts. Not while many calls are under
     * way, since then all members are slow, and more reads would make them slower.
     */
    <T> CompletableFuture<T> read(String operation, Function<Client, CompletableFuture<T>> request) {
        CompletableFuture<T> first = call(operation, false, request);
        if (options.endpoints().size() == 1 || first.isDone()) {
            return first;
        }
        CompletableFuture<T> answer = first.copy();
        FURTHER_READS.forEach(delay -> later(delay, () -> readAgain(operation, request, answer)));
        return answer;
    }

    /** Runs a task on a thread of this client; false if the client is closed. */
    public boolean later(Duration delay, Runnable task) {
        try {
            var _ = executor.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    private <T> void readAgain(
            String operation, Function<Client, CompletableFuture<T>> request, CompletableFuture<T> answer) {
        if (!answer.isDone() && inFlight.availablePermits() > MAX_IN_FLIGHT / 2) {
            Callbacks.onSuccess(call(operation, false, request), answer::complete);
        }
    }

    /** @param change whether it changes something, so that no answer means an unknown outcome */
    <T> CompletableFuture<T> call(String operation, boolean change, Function<Client, CompletableFuture<T>> request) {
        if (!inFlight.tryAcquire()) {
            return CompletableFuture.failedFuture(new ControlPlaneException(
                    Code.OVERLOADED, operation + ": " + MAX_IN_FLIGHT + " etcd calls are under way already"));
        }
        return callAlways(operation, change, request).whenComplete((value, failure) -> inFlight.release());
    }

    /** For the few calls of a lease: were they refused because of migrations, all of these would stop. */
    private <T> CompletableFuture<T> callAlways(
            String operation, boolean change, Function<Client, CompletableFuture<T>> request) {
        Client client = channel.client();
        long sentNanos = System.nanoTime();
        CompletableFuture<T> answer =
                start(client, request).orTimeout(options.callTimeout().toMillis(), TimeUnit.MILLISECONDS);
        if (change && options.endpoints().size() > 1) {
            later(HANGS_AFTER, () -> {
                if (channel.hasAnsweredAfter(sentNanos + OVERTAKEN.toNanos())) {
                    answer.completeExceptionally(new TimeoutException("the member that it went to hangs"));
                }
            });
        }
        return answer.thenApplyAsync(
                        value -> {
                            channel.answered(sentNanos);
                            return value;
                        },
                        executor)
                .exceptionallyComposeAsync(
                        failure -> {
                            ControlPlaneException mapped = failures.map(failure, operation, change);
                            return channel.failed(client, mapped)
                                    ? callAlways(operation, change, request)
                                    : CompletableFuture.failedFuture(mapped);
                        },
                        executor);
    }

    private static <T> CompletableFuture<T> start(Client client, Function<Client, CompletableFuture<T>> request) {
        try {
            // A copy: the timeout must not complete a future that jetcd holds.
            return request.apply(client).copy();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void close() {
        channel.close();
        executor.shutdownNow();
    }
}
