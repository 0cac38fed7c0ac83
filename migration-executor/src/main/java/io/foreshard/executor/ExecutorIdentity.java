package io.foreshard.executor;

import io.foreshard.core.Region;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Who an executor is. Immutable.
 *
 * @param id unique among the executors
 * @param incarnation what records name as the holder of a claim, which is another one after each start
 */
record ExecutorIdentity(String id, Region region, String incarnation) {

    static ExecutorIdentity ofThisStart(String id, Region region) {
        String suffix = Integer.toHexString(ThreadLocalRandom.current().nextInt(0x100000, 0x1000000));
        return new ExecutorIdentity(id, region, id + "." + suffix);
    }
}
