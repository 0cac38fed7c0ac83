package io.foreshard.stack;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Watches the components of a stack. One that ends is reported, and the others continue without it: that is what a test that kills one
 * wants to see. Only components that ask for it are restarted. Thread-safe; one restart of a component at a time.
 */
final class Supervision implements AutoCloseable {

    /** More than these within the period, and a component stays dead. */
    private static final int MAX_RESTARTS = 10;

    private static final Duration PERIOD = Duration.ofMinutes(5);

    /** A restart may wait for another component that is down, so it must not hold up the restart of that one. */
    private static final int RESTARTS_AT_ONCE = 16;

    private final Progress progress;
    private final Consumer<Component> onRestarted;
    private final Map<Component, CompletableFuture<Void>> lives = new HashMap<>();
    private final Map<Component, Deque<Long>> restarts = new HashMap<>();
    private final Tasks restarter = new Tasks("stack-restarter", RESTARTS_AT_ONCE);

    Supervision(Progress progress, Consumer<Component> onRestarted) {
        this.progress = progress;
        this.onRestarted = onRestarted;
    }

    /** From now on, until it ends or is restarted. */
    void watch(Component component) {
        CompletableFuture<Void> life = component.onExit();
        synchronized (this) {
            lives.put(component, life);
        }
        var _ = life.thenRun(() -> onEnd(component, life));
    }

    /** Restarts a component on request, whether it lives or not. */
    void restart(Component component) throws InterruptedException {
        replace(component, component::restart);
    }

    /** Performs a change after which the component has another process. */
    void replace(Component component, Runnable change) throws InterruptedException {
        forget(component);
        restarter.run(() -> replaceNow(component, change));
    }

    /** No restart is under way when it returns, and none follows. */
    @Override
    public void close() {
        synchronized (this) {
            lives.clear();
        }
        restarter.closeAndWait(() -> progress.note("a component that was restarting does not end"));
    }

    private synchronized void forget(Component component) {
        lives.remove(component);
    }

    private void onEnd(Component component, CompletableFuture<Void> life) {
        synchronized (this) {
            if (!lives.remove(component, life)) {
                return;
            }
            if (!component.restartsOnExit()) {
                progress.note(component.name() + " has ended; the stack continues without it");
                return;
            }
            if (!mayRestart(component)) {
                progress.note(component.name() + " has ended " + MAX_RESTARTS + " times within " + PERIOD.toMinutes()
                        + " minutes and is not restarted");
                return;
            }
        }
        progress.note(component.name() + " has ended and is being restarted");
        restarter.execute(() -> restartAndReport(component));
    }

    private boolean mayRestart(Component component) {
        Deque<Long> earlier = restarts.computeIfAbsent(component, any -> new ArrayDeque<>());
        long now = System.nanoTime();
        earlier.removeIf(then -> now - then > PERIOD.toNanos());
        if (earlier.size() >= MAX_RESTARTS) {
            return false;
        }
        earlier.add(now);
        return true;
    }

    private void restartAndReport(Component component) {
        long start = System.nanoTime();
        try {
            replaceNow(component, component::restart);
            long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
            progress.note(component.name() + " is back after " + millis / 1000.0 + " s");
        } catch (RuntimeException e) {
            progress.note(component.name() + " could not be restarted: " + e.getMessage());
        }
    }

    private void replaceNow(Component component, Runnable change) {
        synchronized (component) {
            change.run();
            onRestarted.accept(component);
        }
    }
}
