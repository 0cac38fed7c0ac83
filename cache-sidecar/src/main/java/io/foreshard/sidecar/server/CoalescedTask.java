package io.foreshard.sidecar.server;

import io.netty.channel.EventLoop;

/** A task that runs once after the present work of an event loop, however often it was requested. Belongs to that loop. */
final class CoalescedTask {

    private final EventLoop loop;
    private final Runnable task;
    private boolean isRequested;

    CoalescedTask(EventLoop loop, Runnable task) {
        this.loop = loop;
        this.task = task;
    }

    void request() {
        if (!isRequested) {
            isRequested = true;
            loop.execute(() -> {
                isRequested = false;
                task.run();
            });
        }
    }
}
