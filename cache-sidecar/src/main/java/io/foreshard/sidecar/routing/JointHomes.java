package io.foreshard.sidecar.routing;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.ReadPurpose;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.items.ItemCopy;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the one partition at which joint writes can take effect. It reads their keys, which follows each of them through its moves. If they live in different
 * partitions, it has them gathered, and waits as for a moving key. Thread-safe; nothing blocks.
 */
public final class JointHomes {

    private static final String BEING_GATHERED = "they are being brought into one partition";

    private final HomeRouter homes;
    private final Routing routing;
    private volatile Gatherer gatherer = (keys, ofCustomer) -> true;

    /** Brings keys of one customer into one partition. */
    @FunctionalInterface
    public interface Gatherer {

        /** Asks for the moves, unless it has just done so, and returns false if policies forbid them. Does not block. */
        boolean gather(List<ItemCopy> keys, Home ofCustomer);
    }

    JointHomes(HomeRouter homes, Routing routing) {
        this.homes = homes;
        this.routing = routing;
    }

    public void gatherBy(Gatherer given) {
        gatherer = given;
    }

    /** Has the keys gathered if they are apart. The result is false if that cannot be done. */
    public CompletableFuture<Boolean> gather(List<ItemCopy> keys) {
        ItemId customer = new ItemId(keys.getFirst().key().item().customerId(), ItemId.WHOLE_CUSTOMER);
        return areTogether(keys)
                ? CompletableFuture.completedFuture(true)
                : homes.locate(customer).handle((home, failure) -> failure != null || gatherer.gather(keys, home));
    }

    private static boolean areTogether(List<ItemCopy> keys) {
        return keys.stream().map(copy -> copy.home().partition()).distinct().count() == 1;
    }

    /** Sends the request again once the keys of its next writes have the same partition, or fails it. */
    void find(HomeRequest.Write write) {
        find(write, /* areApart= */ false);
    }

    private void find(HomeRequest.Write write, boolean areApart) {
        long pauseMillis = write.nextAttempt() == 1 ? 0 : routing.whileMovingMillis(write.elapsedMillis());
        boolean isOver = write.isLate()
                || (write.attempts() > 1
                        && write.elapsedMillis() >= routing.freezeWait().toMillis());
        if (isOver && areApart) {
            fail(write, HomeException.apart(write.key(), BEING_GATHERED));
        } else if (isOver) {
            homes.giveUp(write, Routing.Reason.MOVING, "");
        } else {
            homes.later(write, pauseMillis, () -> read(write));
        }
    }

    private void read(HomeRequest.Write write) {
        List<CompletableFuture<ItemCopy>> reads = homes.read(
                write.jointKeys(),
                key -> new HomeRouter.Question(key, ReadPurpose.OUTLINE),
                key -> homes.locate(key.item()));
        Callbacks.whenDone(CompletableFuture.allOf(reads.toArray(new CompletableFuture<?>[0])), (_, failure) -> {
            if (failure == null) {
                proceed(write, reads.stream().map(CompletableFuture::join).toList());
            } else if (failure.getCause() instanceof HomeException cause) {
                fail(write, cause);
            } else {
                homes.giveUp(write, Routing.Reason.BROKEN, "see the sidecar's log");
            }
        });
    }

    private void proceed(HomeRequest.Write write, List<ItemCopy> found) {
        if (areTogether(found)) {
            write.relocate(found);
            homes.dispatch(write, found.getFirst().home());
            return;
        }
        Callbacks.onSuccess(gather(found), isPossible -> {
            if (isPossible) {
                find(write, /* areApart= */ true);
            } else {
                fail(
                        write,
                        HomeException.refused(
                                "the placement policies allow no partition for all keys of this command"));
            }
        });
    }

    private void fail(HomeRequest.Write write, HomeException failure) {
        if (write.isInDoubt()) {
            homes.giveUp(write, Routing.Reason.UNKNOWN, "");
        } else {
            write.fail(failure);
        }
    }
}
