package io.foreshard.stack.soak;

import java.util.ArrayList;
import java.util.List;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.params.SetParams;

/**
 * Uses keys as web frameworks do, a quarter each as a lock, a token that is consumed, a rate window and a miss. Each key is a customer of its own, so it
 * starts at its hash. For one thread.
 */
public final class ShortLivedKeys {

    /** All names begin with this. */
    public static final String PREFIX = "brief-";

    private static final int KINDS = 4;

    private final Jedis sidecar;
    private final List<String> tokens = new ArrayList<>();
    private long count;

    public ShortLivedKeys(Jedis sidecar) {
        this.sidecar = sidecar;
    }

    /** Returns how many keys have been used. */
    public long count() {
        return count;
    }

    /** Uses so many new keys, and consumes the tokens of the previous call. Each step waits for the answers to the one before, as an application does. */
    public void use(int keys) {
        List<String> issued = List.copyOf(tokens);
        tokens.clear();
        try (Pipeline pipeline = sidecar.pipelined()) {
            issued.forEach(pipeline::get);
            for (long key = count; key < count + keys; key++) {
                begin(key, pipeline);
            }
            pipeline.sync();
            issued.forEach(pipeline::del);
            for (long key = count; key < count + keys; key++) {
                end(key, pipeline);
            }
        }
        count += keys;
    }

    private void begin(long key, Pipeline pipeline) {
        String name = PREFIX + key;
        switch ((int) (key % KINDS)) {
            case 0 -> pipeline.set(name, "holder", SetParams.setParams().nx().px(30_000));
            case 1 -> {
                pipeline.set(name, "token", SetParams.setParams().ex(3600));
                tokens.add(name);
            }
            case 2 -> pipeline.incr(name);
            default -> pipeline.get(name);
        }
    }

    private static void end(long key, Pipeline pipeline) {
        if (key % KINDS == 0) {
            pipeline.del(PREFIX + key);
        } else if (key % KINDS == 2) {
            pipeline.expire(PREFIX + key, 10);
        }
    }
}
