package io.foreshard.partitions.tables;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreCommand.DeleteReleased;
import io.foreshard.core.store.StoreCommand.Drop;
import io.foreshard.core.store.StoreCommand.Freeze;
import io.foreshard.core.store.StoreCommand.InstallShadow;
import io.foreshard.core.store.StoreCommand.Prepare;
import io.foreshard.core.store.StoreCommand.Thaw;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** One attempt to move a customer, in the steps of an executor. A step returns why it was refused; a refusal before the commit aborts the attempt. */
final class Move {

    private static final AtomicLong EPOCHS = new AtomicLong(10_000);

    /** A slow machine can run into a timeout, after which an executor repeats the command too. */
    private static final int ATTEMPTS = 4;

    private final PartitionStore source;
    private final PartitionStore target;
    private final ItemId item;
    private final Fence fence = new Fence(EPOCHS.incrementAndGet(), 1);

    private static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused(String why) {
            super(why);
        }
    }

    Move(PartitionStore source, PartitionStore target, ItemId item) {
        this.source = source;
        this.target = target;
        this.item = item;
    }

    Fence fence() {
        return fence;
    }

    Optional<String> copy() {
        return orAbort(() -> {
            ItemSnapshot rows =
                    repeated(() -> source.inspect(item)).snapshot().orElseThrow(() -> new Refused("nothing to move"));
            obey(target, new InstallShadow(fence, rows, 1));
        });
    }

    Optional<String> prepare() {
        return orAbort(() -> {
            CommandOutcome frozen = obey(source, new Freeze(fence));
            obey(target, new Prepare(fence, frozen.finalCopy().orElseThrow()));
        });
    }

    void release() {
        StoreFixture.finishMove(source, target, item, fence);
    }

    /** From the freeze to the cooldown. */
    Optional<String> cutOver() {
        Optional<String> refusal = prepare();
        if (refusal.isEmpty()) {
            release();
        }
        return refusal;
    }

    /** From the copy to the cooldown. */
    Optional<String> commit() {
        return copy().or(this::cutOver);
    }

    Optional<String> cleanUp() {
        return refusal(() -> obey(source, new DeleteReleased(fence)));
    }

    /** Returns why the target keeps its rows. */
    Optional<String> abort() {
        obey(source, new Thaw(fence));
        return refusal(() -> obey(target, new Drop(fence)));
    }

    private Optional<String> orAbort(Runnable step) {
        return refusal(step)
                .map(why -> why
                        + abort().map(kept -> "; the abort is held up: " + kept).orElse(""));
    }

    static Optional<String> refusal(Runnable step) {
        try {
            step.run();
            return Optional.empty();
        } catch (Refused | StoreException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private CommandOutcome obey(PartitionStore store, StoreCommand command) {
        CommandOutcome outcome = repeated(() -> store.execute(item, command));
        if (!outcome.done()) {
            throw new Refused(outcome.why().orElseGet(() -> command + " was refused by " + outcome));
        }
        return outcome;
    }

    private static <T> T repeated(Supplier<T> call) {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.get();
            } catch (StoreException e) {
                if (e.code() == StoreException.Code.BROKEN || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}
