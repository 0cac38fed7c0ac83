package io.foreshard.flink;

import io.foreshard.servers.Await;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** Waits for what must come true, a bounded time. */
public final class Eventually {

    private Eventually() {}

    public static void holds(Duration within, Callable<Boolean> condition, Supplier<String> what) throws Exception {
        Await.atMost(within).everyMillis(20).until(what, condition);
    }
}
