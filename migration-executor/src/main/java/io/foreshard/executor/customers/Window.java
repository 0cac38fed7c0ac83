package io.foreshard.executor.customers;

import io.foreshard.runtime.Callbacks;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Limits how much work is under way at a time. Thread-safe. */
final class Window {

    /** Nothing announces that the owner has stopped, or that the limit has changed. */
    private static final long LOOK_EVERY_MILLIS = 100;

    private final IntSupplier limit;
    private final BooleanSupplier continues;
    private int underWay;

    /** @param continues every wait ends once this is false */
    Window(IntSupplier limit, BooleanSupplier continues) {
        this.limit = limit;
        this.continues = continues;
    }

    /** Waits for a place, and starts the work, which keeps the place until it completes. The result is empty if the owner has stopped. */
    Optional<CompletableFuture<?>> admit(Supplier<CompletableFuture<?>> work) throws InterruptedException {
        synchronized (this) {
            if (!await(() -> underWay < limit.getAsInt())) {
                return Optional.empty();
            }
            underWay++;
        }
        try {
            return Optional.of(work.get().whenComplete((result, failure) -> leave()));
        } catch (RuntimeException e) {
            leave();
            throw e;
        }
    }

    private synchronized void leave() {
        underWay--;
        notifyAll();
    }

    /** Waits for the end of admitted work, and returns false if the owner has stopped. */
    boolean awaitEnd(List<CompletableFuture<?>> admitted) throws InterruptedException {
        CompletableFuture<Void> all = CompletableFuture.allOf(admitted.toArray(CompletableFuture[]::new));
        Callbacks.whenDone(all, (result, failure) -> wake());
        return await(all::isDone);
    }

    private synchronized void wake() {
        notifyAll();
    }

    private synchronized boolean await(BooleanSupplier condition) throws InterruptedException {
        while (continues.getAsBoolean()) {
            if (condition.getAsBoolean()) {
                return true;
            }
            wait(LOOK_EVERY_MILLIS);
        }
        return false;
    }
}
