package io.foreshard.sidecar.routing;

import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.WriteAttempts;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Probe;
import io.foreshard.core.store.ReadPurpose;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.StoreClock;
import io.foreshard.partitions.Reachability;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.memory.HeapShare;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All homes: sends an operation to the one that owns its item under the map's epoch, and to the next one if the item has moved, is
 * frozen, or the home does not answer, within {@link Routing}'s bounds. No other layer repeats a write, and
 * {@link WriteAttempts} decides whether this one may. Thread-safe; nothing blocks the caller. Results fail with {@link HomeException}.
 */
public final class HomeRouter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HomeRouter.class);

    private final Map<PartitionId, ? extends PartitionStore> stores;
    private final HomeMap map;
    private final MissedMoves missedMoves;
    private final HomeAnswers answers;
    private final JointHomes jointHomes;
    private volatile BiConsumer<Key, Home> redirects = (key, home) -> {};
    private volatile Predicate<Key> mayUse = key -> true;
    private final ByteBudget loaded = new ByteBudget(HeapShare.LOADED.bytes());
    private final Map<PartitionId, HomeConnection> connections = new HashMap<>();
    private final RouterSettings settings;
    private final Routing routing;
    private final ChangeLogWatermarks watermarks;
    private final ScheduledExecutorService timer;
    private final InstantSource clock;

    /** What a home is asked about a key: see {@link PartitionStore.Located}. */
    public record Question(Key key, ReadPurpose purpose, Optional<List<Probe>> probes) {

        public Question(Key key, ReadPurpose purpose) {
            this(key, purpose, Optional.empty());
        }
    }

    /** @param stores every partition there is; they stay the caller's to close */
    public HomeRouter(
            Map<PartitionId, ? extends PartitionStore> stores,
            HomeMap map,
            RouterSettings settings,
            ChangeLogWatermarks watermarks,
            ScheduledExecutorService timer,
            InstantSource clock) {
        this.stores = stores;
        this.map = map;
        this.missedMoves = new MissedMoves(map, this::dispatch);
        this.answers = new HomeAnswers(this, settings, watermarks, missedMoves);
        this.jointHomes = new JointHomes(this, settings.routing());
        this.settings = settings;
        this.routing = settings.routing();
        this.watermarks = watermarks;
        this.timer = timer;
        this.clock = clock;
        stores.forEach((id, store) -> connections.put(id, new HomeConnection(store, settings, this)));
    }

    public Map<PartitionId, PartitionStore> stores() {
        return Collections.unmodifiableMap(stores);
    }

    /** Returns the home that a request for the item tries first. */
    public CompletableFuture<Home> locate(ItemId item) {
        return map.locate(item);
    }

    /** Reads from the homes in parallel, with one round trip to each. The results are in the order of the keys. */
    public List<CompletableFuture<ItemCopy>> read(List<Key> keys) {
        return read(keys, key -> new Question(key, ReadPurpose.VALUE), key -> locate(key.item()));
    }

    /** Reads a copy that a cache is to keep. */
    public CompletableFuture<ItemCopy> readForCache(Key key) {
        return read(List.of(key), same -> new Question(same, ReadPurpose.CACHE), _ -> locate(key.item()))
                .getFirst();
    }

    /** Reads as {@link #read(List)} does, for a caller that has work to do between finding a home and asking it. */
    public <T> List<CompletableFuture<ItemCopy>> read(
            List<T> wanted, Function<T, Question> questionOf, Function<T, CompletableFuture<Home>> locate) {
        List<CompletableFuture<ItemCopy>> results = new ArrayList<>(wanted.size());
        Map<PartitionId, List<HomeRequest.Read>> groups = new HashMap<>();
        CompletableFuture<Void> allEnded = wanted.size() > 1 ? new CompletableFuture<>() : null;
        for (T one : wanted) {
            HomeRequest.Read read = new HomeRequest.Read(questionOf.apply(one));
            read.othersEnded = allEnded;
            results.add(read.result());
            CompletableFuture<Home> located = locate.apply(one);
            if (located.isDone() && !located.isCompletedExceptionally()) {
                address(read, located.join());
                groups.computeIfAbsent(read.home().partition(), id -> new ArrayList<>())
                        .add(read);
            } else {
                follow(read, located);
            }
        }
        if (allEnded != null) {
            Callbacks.whenDone(
                    CompletableFuture.allOf(results.toArray(new CompletableFuture<?>[0])),
                    (done, failure) -> allEnded.complete(null));
        }
        groups.forEach((id, group) ->
                connection(id).ifPresentOrElse(to -> to.read(group), () -> group.forEach(this::noSuchPartition)));
        return results;
    }

    /** Writes at the home. If the result succeeds, the write was applied exactly once. If the outcome is unknown, the failure says so. */
    public CompletableFuture<WriteResult> write(Key key, Mutation mutation) {
        WriteStep step = WriteStep.of(mutation, Delivery.of(key, List.of()), 0);
        write(new HomeRequest.Write(List.of(step), Map.of(), /* interactive= */ true));
        return step.written();
    }

    /** Sends a batch of writes of one customer, each of which is answered as by {@link #write(Key, Mutation)}. */
    void write(HomeRequest.Write write) {
        write.firstHome()
                .ifPresentOrElse(
                        home -> dispatch(write, home),
                        () -> follow(write, locate(write.key().item())));
    }

    /** Ends the doubt about writes that may still arrive. It succeeds once none of them can take effect any more, whether or not they have. */
    public CompletableFuture<?> cancel(List<Delivery> doubts, Deadline deadline) {
        return CompletableFuture.allOf(
                doubts.stream()
                        .collect(Collectors.groupingBy(doubt -> doubt.latest().batch()))
                        .values()
                        .stream()
                        .map(ofBatch -> CompletableFuture.runAsync(
                                () -> cancelBatch(ofBatch, deadline), Thread::startVirtualThread))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private void cancelBatch(List<Delivery> doubts, Deadline deadline) {
        if (!doubts.stream().allMatch(this::hasLeftItsHome)) {
            Delivery.Attempt sent = doubts.getFirst().latest();
            connection(sent.home().partition()).orElseThrow().writer().cancel(sent.batch(), deadline);
        }
        doubts.forEach(Delivery::markJudged);
    }

    /** A former home refuses a late write, so it need not be asked, and may be cut off. */
    private boolean hasLeftItsHome(Delivery doubt) {
        ItemId item = doubt.key().item();
        Home sent = doubt.latest().home();
        Predicate<Home> isLater = home -> home.epoch() > sent.epoch();
        return map.known(item).filter(isLater).isPresent()
                || (isFar(sent)
                        && map.ownedHere(item, MissedMoves.TIMEOUT)
                                .join()
                                .filter(isLater)
                                .isPresent());
    }

    /** @param listener gets each read that is sent again, with its new home; must not block */
    public void onRedirect(BiConsumer<Key, Home> listener) {
        redirects = listener;
    }

    /** @param mayUse is asked before a request is sent, and again before its answer counts; must not block */
    public void restrictTo(Predicate<Key> mayUse) {
        this.mayUse = mayUse;
    }

    /** Fails the request if one of its keys has another item by now, or may have. */
    boolean isWithdrawn(HomeRequest<?> request, Routing.Reason reason) {
        boolean isWithdrawn = !request.allKeysMatch(mayUse);
        if (isWithdrawn) {
            request.fail(request.failure(request.reported(reason), "foreshard init may be converting it"));
        }
        return isWithdrawn;
    }

    /** Operations that wait for this partition. */
    public int depth(PartitionId partition) {
        return connection(partition).map(HomeConnection::depth).orElse(0);
    }

    /** Returns whether this partition has not answered recently. */
    public boolean isDown(PartitionId partition) {
        return connection(partition).map(to -> to.reachability().isDown()).orElse(false);
    }

    public HomeMap map() {
        return map;
    }

    public Reachability reachability(PartitionId partition) {
        return connection(partition).orElseThrow().reachability();
    }

    /** Returns the tier of an answer from this home, which depends on whether the home is in this region. */
    public Tier tierOf(PartitionId home) {
        return settings.nearby().contains(home) ? Tier.LOCAL_HOME : Tier.REMOTE_HOME;
    }

    public boolean isFar(Home home) {
        return !settings.nearby().contains(home.partition());
    }

    private Optional<HomeConnection> connection(PartitionId id) {
        return Optional.ofNullable(connections.get(id));
    }

    void follow(HomeRequest<?> request, CompletableFuture<Home> located) {
        Callbacks.whenDone(located, (home, failure) -> {
            if (failure == null) {
                dispatch(request, home);
            } else {
                LOG.debug("the shard map cannot be read", failure);
                giveUp(request, Routing.Reason.UNREACHABLE, "the shard map cannot be read");
            }
        });
    }

    private void address(HomeRequest<?> request, Home home) {
        request.goTo(home);
        if (settings.nearby().contains(home.partition())) {
            request.enterRegion();
        } else {
            missedMoves.watch(request);
        }
    }

    void dispatch(HomeRequest<?> request, Home home) {
        address(request, home);
        Optional<HomeConnection> to = connection(home.partition());
        if (to.isEmpty()) {
            noSuchPartition(request);
        } else if (request instanceof HomeRequest.Read read) {
            to.get().read(List.of(read));
            if (read.attempts() > 0) {
                redirects.accept(read.key(), home);
            }
        } else if (request instanceof HomeRequest.Write write) {
            if (!write.jointKeys().isEmpty() && write.sendable().isEmpty()) {
                jointHomes.find(write);
            } else {
                to.get().write(write);
            }
        }
    }

    private void noSuchPartition(HomeRequest<?> request) {
        if (request.home().partition().equals(ErasureRegister.CLOSED)) {
            answers.onRefusal(request, new Refusal.AskMap());
        } else {
            giveUp(request, Routing.Reason.BROKEN, "its partition is not in the sidecar's configuration");
        }
    }

    void take(HomeRequest<?> request, Routing.Step step) {
        if (step instanceof Routing.Step.AskHome next
                && !connections.containsKey(next.home().partition())) {
            // The store names a partition that was removed, or none at all while it leaves the default rule.
            askMap(
                    request,
                    routing.whileMovingMillis(request.elapsedMillis()),
                    request.home().epoch() + 1);
        } else if (step instanceof Routing.Step.AskHome next) {
            map.noteRedirect(request.key().item(), next.home());
            dispatch(request, next.home());
        } else if (step instanceof Routing.Step.AskMap next) {
            long minEpoch = request.home().epoch() + (next.isOutdated() ? 1 : 0);
            askMap(request, next.pauseMillis(), minEpoch);
        } else if (step instanceof Routing.Step.Repeat next) {
            later(request, next.pauseMillis(), () -> dispatch(request, request.home()));
        } else if (step instanceof Routing.Step.GiveUp end) {
            giveUp(request, end.reason(), "");
        }
    }

    /** Continues as soon as another home becomes known, or once the map names one that is worth asking. */
    private void askMap(HomeRequest<?> request, long pauseMillis, long minEpoch) {
        CompletableFuture<Home> next =
                map.awaitHome(request.key().item(), request.home().epoch() + 1);
        follow(request, next);
        refresh(request, pauseMillis, minEpoch, next);
    }

    /** Reads the map after the pause, and again with growing pauses while it names the home that has just refused. */
    private void refresh(HomeRequest<?> request, long pauseMillis, long minEpoch, CompletableFuture<Home> next) {
        later(request, pauseMillis, () -> {
            if (next.isDone()) {
                return;
            }
            Callbacks.whenDone(map.refresh(request.key().item(), minEpoch), (home, failure) -> {
                if (failure != null) {
                    next.completeExceptionally(failure);
                } else if (request.mayGoTo(home, routing)) {
                    next.complete(home);
                } else if (!next.isDone()) {
                    refresh(request, routing.whileMovingMillis(request.elapsedMillis()), minEpoch, next);
                }
            });
        });
    }

    void later(HomeRequest<?> request, long pauseMillis, Runnable next) {
        if (pauseMillis == 0) {
            next.run();
            return;
        }
        try {
            var _ = timer.schedule(next, pauseMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            giveUp(request, Routing.Reason.UNREACHABLE, "this sidecar is shutting down");
        }
    }

    void giveUp(HomeRequest<?> request, Routing.Reason reason, String why) {
        Routing.Reason reported = request.reported(reason);
        Optional<String> obstacle = reported == Routing.Reason.MOVING && request instanceof HomeRequest.Write
                ? settings.writes()
                        .obstacleToCreating(request.key().item(), request.home().partition())
                : Optional.empty();
        request.fail(
                obstacle.isPresent()
                        ? new HomeException(
                                reported,
                                "TRYAGAIN '" + request.key() + "' cannot be written at present: " + obstacle.get())
                        : request.failure(reported, why));
    }

    /** Returns the budget for values that have been read, until their batch ends. */
    public ByteBudget loaded() {
        return loaded;
    }

    public JointHomes jointHomes() {
        return jointHomes;
    }

    HomeAnswers answers() {
        return answers;
    }

    long nowMillis() {
        return clock.millis();
    }

    public boolean clocksAgree(ItemCopy copy) {
        return watermarks.of(copy.home().partition(), copy.key()).clocksAgree();
    }

    public StoreClock clockOf(Home home) {
        PartitionStore store = stores.get(home.partition());
        return store == null ? StoreClock.UNKNOWN : store.clock();
    }

    /** Returns whether the request may still be sent, and fails it if its time is up. One that was given up during its call is never sent again. */
    boolean isInTime(HomeRequest<?> request) {
        if (request.result().isDone() || request.isHandedOver() || isWithdrawn(request, Routing.Reason.MOVING)) {
            return false;
        }
        boolean inTime = request.elapsedMillis() < routing.deadline().toMillis() && !request.isLate();
        if (!inTime) {
            String why = request.isInDoubt()
                    ? "its home has not answered within sidecar.requestTimeout"
                    : "it has waited for all of sidecar.requestTimeout";
            giveUp(request, Routing.Reason.OVERLOADED, why);
        }
        return inTime;
    }

    @Override
    public void close() {
        connections.values().forEach(HomeConnection::close);
    }
}
