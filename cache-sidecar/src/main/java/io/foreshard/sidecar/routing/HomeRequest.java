package io.foreshard.sidecar.routing;

import io.foreshard.core.Home;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.WriteAttempts;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OperationId;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.StoreGate;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.redis.RedisFailures;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One operation on its way to a home: where it goes, and how often and how long it has tried. Belongs to one thread at a time, but any thread may
 * end it or hand it over.
 *
 * @param <R> its result
 */
abstract class HomeRequest<R> {

    private final Key key;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private long startedNanos = System.nanoTime();
    private @Nullable Home home;
    private long askedNanos;
    private long answeredNanos;
    private int attempts;
    private boolean hasLeftRegion;
    private volatile boolean isRemote;
    private boolean isHandedOver;
    private boolean isGivenUp;

    /** Why the latest attempt was not served, if load was not the cause. */
    private @Nullable String obstacle;

    /** A strict read. */
    static final class Read extends HomeRequest<ItemCopy> {
        Read(Key key) {
            super(key);
        }

        @Override
        Routing.Reason reported(Routing.Reason reason) {
            return reason == Routing.Reason.UNKNOWN ? Routing.Reason.UNREACHABLE : reason;
        }

        @Override
        Optional<HomeRequest<ItemCopy>> repetition() {
            return Optional.of(new Read(key()));
        }
    }

    /**
     * Writes of one item that travel together, in their order; every attempt carries the same operation ids. Its result is
     * that all are done.
     */
    static final class Write extends HomeRequest<List<Step>> {

        /** What a write adds to the size of its values: a batch of many small ones takes time too. */
        private static final long STEP_BYTES = 1 << 10;

        private final List<Step> steps;
        private final boolean interactive;
        private volatile int done;

        volatile WriteAttempts earlierAttempts = WriteAttempts.ALL_ANSWERED;

        /** Its customer was given a home, or could not be given one: the store is no longer asked whether it knows the customer. */
        boolean customerIsPlaced;

        /** Calls that failed with it among their writes. */
        int failedCalls;

        /** @param interactive whether its client waits for nothing else: it is not held up by pipelines of others */
        Write(Key key, List<Step> steps, boolean interactive) {
            super(key);
            this.steps = List.copyOf(steps);
            this.interactive = interactive;
            Callbacks.whenDone(result(), (all, failure) -> {
                if (failure != null) {
                    remaining().forEach(step -> step.written().completeExceptionally(failure));
                }
            });
        }

        /** The operation ids move with the item, so a write that the former home has done is not done again. */
        @Override
        Optional<HomeRequest<List<Step>>> repetition() {
            Write again = new Write(key(), remaining(), interactive);
            again.earlierAttempts = WriteAttempts.SOME_UNANSWERED;
            return again.steps.isEmpty() ? Optional.empty() : Optional.of(again);
        }

        @Override
        Routing.Reason reported(Routing.Reason reason) {
            return earlierAttempts.reported(reason);
        }

        @Override
        boolean isInDoubt() {
            return earlierAttempts == WriteAttempts.SOME_UNANSWERED;
        }

        boolean isInteractive() {
            return interactive;
        }

        /** Whether it is repeated alone: perhaps the others failed because of it, and once may be chance. */
        boolean goesAlone() {
            return failedCalls > 1;
        }

        /** Those without an answer yet. */
        List<Step> remaining() {
            return steps.subList(done, steps.size());
        }

        /**
         * The first of those that remain was accepted. After a handover only the successor may answer: a home does not remember a first attempt that had no effect,
         * so the successor could still do it after the client's next write.
         */
        void accepted(WriteOutcome.Accepted accepted) {
            int index = done;
            Step step = steps.get(index);
            WriteResult written = WriteResult.of(key(), step.mutation(), home(), accepted);
            synchronized (this) {
                if (isHandedOver()) {
                    return;
                }
                done = index + 1;
            }
            step.written().complete(written);
            if (done == steps.size()) {
                result().complete(steps);
            }
        }

        long size() {
            long size = 0;
            for (int i = done; i < steps.size(); i++) {
                size += steps.get(i).size();
            }
            return size;
        }
    }

    /**
     * One change of the item, and its result.
     *
     * @param size bytes that it brings along, and something for its work
     * @param createdNanos when its client asked for it
     */
    record Step(
            Mutation mutation,
            OperationId operation,
            long size,
            long createdNanos,
            CompletableFuture<WriteResult> written) {

        static Step of(Mutation mutation) {
            return new Step(
                    mutation,
                    OperationId.of(UUID.randomUUID()),
                    Write.STEP_BYTES + bytesOf(mutation),
                    System.nanoTime(),
                    new CompletableFuture<>());
        }

        private static long bytesOf(Mutation mutation) {
            if (mutation instanceof Mutation.Put put) {
                return put.value().size();
            } else if (mutation instanceof Mutation.Append append) {
                return append.suffix().length();
            } else if (mutation instanceof Mutation.HashPut put) {
                return new ItemValue.HashValue(put.fields()).size();
            } else if (mutation instanceof Mutation.IfVersion conditional) {
                return bytesOf(conditional.change());
            }
            return 0;
        }
    }

    private HomeRequest(Key key) {
        this.key = key;
    }

    Key key() {
        return key;
    }

    CompletableFuture<R> result() {
        return result;
    }

    /** Returns what its client learns if it ends for this reason. A write that may have been done is never reported as failed, and a read never as unknown. */
    abstract Routing.Reason reported(Routing.Reason reason);

    /** Returns whether an attempt of it may have had an effect. */
    boolean isInDoubt() {
        return false;
    }

    /** Returns a new request for what remains of this one. */
    abstract Optional<HomeRequest<R>> repetition();

    /** Returns whether this is the first time. */
    boolean leaveRegion() {
        boolean isFirst = !hasLeftRegion;
        hasLeftRegion = true;
        isRemote = true;
        return isFirst;
    }

    synchronized void enterRegion() {
        isRemote = false;
    }

    boolean isRemote() {
        return isRemote;
    }

    /** Returns a request that takes the place of this one, whose thread may be blocked in a call. It is empty if this one has ended or come back. */
    synchronized Optional<HomeRequest<R>> handOver() {
        Optional<HomeRequest<R>> next = isGivenUp || !isRemote || result.isDone() ? Optional.empty() : repetition();
        next.ifPresent(successor -> {
            isHandedOver = true;
            successor.startedNanos = startedNanos;
            Callbacks.whenDone(successor.result, (value, failure) -> {
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        });
        return next;
    }

    synchronized boolean isHandedOver() {
        return isHandedOver;
    }

    /** After a handover, only the successor knows whether the operation has failed. */
    void fail(HomeException failure) {
        synchronized (this) {
            if (isHandedOver) {
                return;
            }
            isGivenUp = true;
        }
        result.completeExceptionally(failure);
    }

    void goTo(Home next) {
        if (!next.equals(home)) {
            obstacle = null;
        }
        home = next;
        askedNanos = System.nanoTime();
    }

    /** Whether this home, which the map names now, may be asked: one that has just refused is left alone for a while. */
    boolean mayGoTo(Home next, Routing routing) {
        return routing.isWorthAsking(home(), next, answeredNanos - askedNanos, System.nanoTime() - answeredNanos);
    }

    /** Set before the request is handed to a home. */
    Home home() {
        return Objects.requireNonNull(home, "a request to no home");
    }

    int nextAttempt() {
        answeredNanos = System.nanoTime();
        obstacle = null;
        return ++attempts;
    }

    /** Remembers the cause, because the request's time may end while it waits for the next attempt. */
    int nextAttemptAfter(StoreException failure) {
        int attempt = nextAttempt();
        if (failure.getCause() instanceof StoreGate.Closed closed) {
            obstacle = "partition " + home().partition() + " " + closed.getMessage();
        } else if (PostgresFailures.isReadOnly(failure)) {
            obstacle = "partition " + home().partition() + " is read-only";
        } else if (RedisFailures.isReplica(failure)) {
            obstacle = "partition " + home().partition() + " is a read-only replica";
        }
        return attempt;
    }

    /** Returns the answer for the client. A known obstacle explains better than the queue why the time has ended. */
    HomeException failure(Routing.Reason reason, String why) {
        String cause = obstacle;
        if (cause == null) {
            return HomeException.of(key, reason, why);
        }
        return switch (reason) {
            case OVERLOADED -> HomeException.notServing(key, cause);
            case UNKNOWN, UNREACHABLE -> HomeException.of(key, reason, cause);
            case MOVING, BROKEN -> HomeException.of(key, reason, why);
        };
    }

    int attempts() {
        return attempts;
    }

    /** Lets its time count from this moment. */
    void startClockAt(long nanos) {
        startedNanos = nanos;
    }

    long elapsedMillis() {
        return (System.nanoTime() - startedNanos) / 1_000_000;
    }
}
