package io.foreshard.sidecar.policy;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.access.Routing;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.SignUpRefusedException;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.command.HomeCommands;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeMap;
import io.foreshard.workflows.homes.SignUps;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives new customers of table groups their first home: when an application signs them up, and when it looks for one whose policy forbids the home
 * that the shard map names. Thread-safe; nothing blocks.
 */
public final class TableSignUps implements HomeCommands.TableHomes, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TableSignUps.class);
    private static final int THREADS = 8;
    private static final int MAX_QUEUED = 1_000;

    /** Data sources give a sidecar three seconds for an answer. The migration continues after this time, and the next call finds it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Region here;
    private final AllowedHomes allowed;
    private final RegionPolicies policies;
    private final SignUps signUps;
    private final Moves moves;
    private final LimitedLog failures = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);
    private final FirstHomeQueue<ItemId, ItemId> queue;

    /** How a migration is requested, and where its outcome shows. */
    public record Moves(FirstHomes.MigrationRequests requests, HomeMap map) {}

    public TableSignUps(Region here, AllowedHomes allowed, RegionPolicies policies, SignUps signUps, Moves moves) {
        this.here = here;
        this.allowed = allowed;
        this.policies = policies;
        this.signUps = signUps;
        this.moves = moves;
        this.queue = new FirstHomeQueue<>(
                "sign-up",
                new FirstHomeQueue.Limits(THREADS, MAX_QUEUED, 1, TIMEOUT),
                batch -> batch.forEach(search -> begin(search.key(), search.home())));
    }

    /** A customer who exists in this region needs no agreement, so the region's stores are asked while etcd is. */
    @Override
    public CompletableFuture<Home> signUp(ItemId item) {
        CompletableFuture<Optional<Home>> settled =
                moves.map().settledHere(item).thenApply(found -> found.filter(home -> !isForbidden(item, home)));
        CompletableFuture<Home> answer = agreedHome(item)
                .exceptionallyCompose(
                        failure -> settled.thenCompose(found -> found.map(CompletableFuture::completedFuture)
                                .orElseGet(() -> CompletableFuture.failedFuture(failure))));
        Callbacks.onSuccess(settled, found -> found.ifPresent(answer::complete));
        return answer;
    }

    private CompletableFuture<Home> agreedHome(ItemId item) {
        return queue.join(item, item)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(answer(item, failure)));
    }

    /** If the sign-up fails, the forbidden home is the answer. That is safe, since its fence refuses a customer without rows. */
    @Override
    public CompletableFuture<Home> allowedHome(ItemId item, Home named) {
        return isForbidden(item, named)
                ? signUp(item).exceptionally(failure -> named)
                : CompletableFuture.completedFuture(named);
    }

    private boolean isForbidden(ItemId item, Home named) {
        return allowed.topology().isTableGroup(item)
                && policies.of(item)
                        .filter(policy -> !allowed.allows(policy, named.partition()))
                        .isPresent();
    }

    private void begin(ItemId item, CompletableFuture<Home> home) {

        try {
            if (!policies.areKnown() && !policies.isEveryHomeAllowed()) {
                throw new IllegalStateException("the placement policies were not read yet");
            }
            SignUps.Step step = signUps.next(item, policies.of(item), here);
            step.target()
                    .ifPresentOrElse(
                            target -> migrate(item, step.home(), target, home), () -> home.complete(step.home()));
        } catch (RuntimeException e) {
            home.completeExceptionally(e);
        }
    }

    private void migrate(ItemId item, Home from, PartitionId target, CompletableFuture<Home> home) {
        CompletableFuture<Home> moved = moves.map().awaitHome(item, from.epoch() + 1);
        Callbacks.onSuccess(moved, home::complete);
        Callbacks.whenDone(home, (found, failure) -> moved.cancel(false));
        // The sidecar follows only those parts of the map that it was asked for.
        var unusedRead = moves.map().refresh(item, from.epoch());
        moves.requests().send(Trigger.SIGN_UP, item, from, target, "sign-up in " + here, home::completeExceptionally);
    }

    private HomeException answer(ItemId item, Throwable failure) {
        Key key = Key.of(item);
        if (failure instanceof SignUpRefusedException) {
            return HomeException.refused(String.valueOf(failure.getMessage()));
        }
        if (failure instanceof TimeoutException) {
            return HomeException.of(key, Routing.Reason.MOVING, "the sign-up waits for an executor or for etcd");
        }
        failures.warn("a customer could not sign up: {}", failure.getMessage());
        return failure instanceof StoreException e && !e.code().isRetryable()
                ? HomeException.of(key, Routing.Reason.BROKEN, "see the sidecar's log")
                : HomeException.of(key, Routing.Reason.MOVING, "the sidecar's log says what the sign-up waits for");
    }

    @Override
    public void close() {
        queue.close();
    }
}
