package io.foreshard.sidecar.server;

import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Tier;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.Arrays;

/**
 * Reads that a cache has answered, logged together: one by one, that would cost more than the answers. Each event loop has one, because a hit in the sidecar's
 * memory is answered on the thread that has read the request.
 */
final class CacheHits {

    private static final int MAX = 256;

    private static final FastThreadLocal<CacheHits> OF_THREAD = new FastThreadLocal<>() {
        @Override
        protected CacheHits initialValue() {
            return new CacheHits();
        }
    };

    private final ItemCopy[] copies = new ItemCopy[MAX];
    private int count;
    private RequestLog log = RequestLog.NONE;
    private String command = "";
    private Tier tier = Tier.LOCAL_CACHE;
    private long nowMillis;
    private long startedNanos;

    private CacheHits() {}

    /** Call {@link #log} before this event loop does anything else. */
    static CacheHits begin(RequestLog log, long nowMillis) {
        CacheHits hits = OF_THREAD.get();
        hits.log = log;
        hits.nowMillis = nowMillis;
        return hits;
    }

    /** @param startedAtNanos when the command had arrived; that of the first one counts for all that are logged together */
    void add(String name, ItemCopy copy, Tier from, long startedAtNanos) {
        if (count == MAX || tier != from || !command.equals(name)) {
            log();
        }
        if (count == 0) {
            command = name;
            tier = from;
            startedNanos = startedAtNanos;
        }
        copies[count++] = copy;
    }

    void log() {
        if (count > 0) {
            log.hits(command, copies, count, tier, System.nanoTime() - startedNanos, nowMillis);
            Arrays.fill(copies, 0, count, null);
            count = 0;
        }
    }
}
