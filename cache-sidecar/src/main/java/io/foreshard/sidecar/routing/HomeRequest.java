package io.foreshard.sidecar.routing;

import io.foreshard.core.Home;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.RememberedReplies;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.StoreGate;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.redis.RedisFailures;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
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

        /** Ends with the last of the reads that were asked for together, whose values stay in memory until then. It is null for a single read. */
        @Nullable
        CompletableFuture<Void> othersEnded;

        final HomeRouter.Question question;

        Read(HomeRouter.Question question) {
            super(question.key());
            this.question = question;
        }

        @Override
        Routing.Reason reported(Routing.Reason reason) {
            return reason == Routing.Reason.UNKNOWN ? Routing.Reason.UNREACHABLE : reason;
        }

        @Override
        Optional<HomeRequest<ItemCopy>> repetition() {
            return Optional.of(new Read(question));
        }
    }

    /**
     * Writes of one customer that travel together, in their order. It follows only the key of its first write to
     * other homes, and succeeds as soon as it has done what it can. The caller sends those again that have no result by then.
     */
    static final class Write extends HomeRequest<List<WriteStep>> {

        private final List<WriteStep> steps;
        private final boolean interactive;
        private final boolean hasSeveralKeys;
        private volatile Map<Key, Home> located;
        private volatile int done;

        /** Its customer was given a home, or could not be given one: the store is no longer asked whether it knows the customer. */
        boolean customerIsPlaced;

        /** Calls that failed with it among their writes. */
        int failedCalls;

        /**
         * @param located the homes of its keys; needed only if it has several
         * @param interactive whether its client waits for nothing else: it is not held up by pipelines of others
         */
        Write(List<WriteStep> steps, Map<Key, Home> located, boolean interactive) {
            super(steps.get(0).key());
            this.steps = List.copyOf(steps);
            this.located = located;
            this.hasSeveralKeys = steps.size() > 1
                    && steps.stream().anyMatch(step -> !step.key().equals(key()));
            this.interactive = interactive;
            Callbacks.whenDone(result(), (all, failure) -> {
                if (failure instanceof HomeException cause) {
                    failRemaining(cause);
                }
            });
        }

        private void failRemaining(HomeException failure) {
            boolean isFirst = true;
            for (WriteStep step : remaining()) {
                if (isFirst && step.key().equals(key())) {
                    step.delivery().withdraw();
                    isFirst = !step.written().completeExceptionally(failure);
                } else {
                    step.failBehind(key(), failure);
                }
            }
        }

        /** Only the store that has got a write knows whether it has done it, so such a write goes nowhere else. */
        @Override
        Optional<HomeRequest<List<WriteStep>>> repetition() {
            List<WriteStep> own = WriteStep.withoutPartOfJoint(remaining().stream()
                    .takeWhile(step -> step.key().equals(key()))
                    .toList());
            return own.isEmpty() || isInDoubt() || next().delivery().isJudged()
                    ? Optional.empty()
                    : Optional.of(new Write(own, Map.of(), interactive));
        }

        @Override
        Routing.Reason reported(Routing.Reason reason) {
            return next().delivery().reported(reason);
        }

        @Override
        boolean isInDoubt() {
            return next().delivery().isInDoubt();
        }

        @Override
        boolean isLate() {
            return next().delivery().isLate();
        }

        @Override
        boolean allKeysMatch(Predicate<Key> test) {
            return !hasSeveralKeys ? test.test(key()) : steps.stream().allMatch(step -> test.test(step.key()));
        }

        private WriteStep next() {
            return steps.get(Math.min(done, steps.size() - 1));
        }

        boolean hasSeveralKeys() {
            return hasSeveralKeys;
        }

        boolean isInteractive() {
            return interactive;
        }

        /** Whether it is repeated alone: perhaps the others failed because of it, and once may be chance. */
        boolean goesAlone() {
            return failedCalls > 1;
        }

        /** Those without an answer yet. */
        List<WriteStep> remaining() {
            return steps.subList(done, steps.size());
        }

        /** Returns the home that its caller has found for its first key, if it has looked. */
        Optional<Home> firstHome() {
            return Optional.ofNullable(located.get(key()));
        }

        /** A new customer has no items, so all of its keys share the home that it was given. */
        void placeAt(Home placed) {
            Map<Key, Home> all = new HashMap<>(located);
            all.replaceAll((other, found) -> found.equals(home()) ? placed : found);
            located = all;
            customerIsPlaced = true;
        }

        /** Returns those of the remaining writes that can go to the present home's partition. */
        List<WriteStep> sendable() {
            return !hasSeveralKeys
                    ? remaining()
                    : WriteStep.withoutPartOfJoint(remaining().stream()
                            .takeWhile(step -> step.key().equals(key())
                                    || (located.containsKey(step.key())
                                            && homeOf(step).partition().equals(home().partition())))
                            .toList());
        }

        /** Returns the keys of the joint writes that come next, or none unless those have several. */
        List<Key> jointKeys() {
            List<WriteStep> left = remaining();
            if (!hasSeveralKeys || left.isEmpty() || left.getFirst().joins() == 0) {
                return List.of();
            }
            List<Key> keys = left.subList(0, 1 + left.getFirst().joins()).stream()
                    .map(WriteStep::key)
                    .distinct()
                    .toList();
            return keys.size() > 1 ? keys : List.of();
        }

        /** Takes the homes at which these keys were just read. */
        void relocate(List<ItemCopy> found) {
            Map<Key, Home> all = new HashMap<>(located);
            found.forEach(copy -> all.put(copy.key(), copy.home()));
            located = all;
        }

        Home homeOf(WriteStep step) {
            return step.key().equals(key()) ? home() : Objects.requireNonNull(located.get(step.key()));
        }

        /** Begins an attempt of the first {@link #sendable} writes, and returns those that may still be sent. */
        synchronized List<WriteStep> begin(List<WriteStep> sendable, BatchId batch) {
            int begun = 0;
            while (begun < sendable.size()
                    && !isHandedOver()
                    && sendable.get(begun).delivery().begin(homeOf(sendable.get(begun)), batch)) {
                begun++;
            }
            List<WriteStep> whole = WriteStep.withoutPartOfJoint(sendable.subList(0, begun));
            sendable.subList(whole.size(), begun)
                    .forEach(step -> step.delivery().end(step.mutation(), WriteOutcome.notTried()));
            return whole;
        }

        /** Ends the attempts that {@link #begin} has begun. */
        void end(List<WriteStep> begun, List<WriteOutcome> outcomes) {
            for (int i = 0; i < begun.size(); i++) {
                begun.get(i).delivery().end(begun.get(i).mutation(), outcomes.get(i));
            }
        }

        /** The first of those that remain was accepted. */
        void accepted(WriteOutcome.Accepted accepted) {
            int index = done;
            WriteStep step = steps.get(index);
            WriteResult written = WriteResult.of(step.key(), step.mutation(), homeOf(step), accepted);
            done = index + 1;
            if (RememberedReplies.isLost(step.mutation(), accepted.reply())) {
                String why = "its reply was lost, and was too long to be remembered";
                step.written().completeExceptionally(HomeException.of(step.key(), Routing.Reason.UNKNOWN, why));
            } else {
                step.written().complete(written);
            }
        }

        /** Leaves the remaining writes to the caller. */
        void finish() {
            if (!isHandedOver()) {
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

    private HomeRequest(Key key) {
        this.key = key;
    }

    Key key() {
        return key;
    }

    boolean allKeysMatch(Predicate<Key> test) {
        return test.test(key);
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

    /** Returns whether the deadline of its command has passed. */
    boolean isLate() {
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
