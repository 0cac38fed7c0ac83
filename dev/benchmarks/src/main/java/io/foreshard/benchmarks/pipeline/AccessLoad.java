package io.foreshard.benchmarks.pipeline;

import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Made up accesses in the order of their times. Each item is at home in one region; in every tenth stretch of six hours it is used
 * from a second one, and now and then a single access comes from the other of the two. The same seed makes the same accesses. Not
 * thread-safe.
 */
final class AccessLoad {

    static final List<String> REGIONS = List.of("eu-west", "us-east", "ap-south");
    static final String ITEM = "profile";
    static final long WINDOW_MILLIS = 3_600_000;

    private static final double AWAY = 0.1;
    private static final double STRAY = 0.01;
    private static final int STAY_WINDOWS = 6;
    private static final double WRITES = 0.1;

    /** The mean time between two accesses of a session. */
    private static final double THINK_MILLIS = 5000;

    private final LoadShape shape;
    private final long beginMillis;
    private final SplittableRandom random;
    private final long seed;
    private long made;

    /** The sessions under way: the item of each, and how many of its accesses are still to come. */
    private final int[] sessionItems;

    private final int[] sessionRests;

    /** @param beginMillis event time of the first access, the beginning of a window */
    AccessLoad(LoadShape shape, long beginMillis, long seed) {
        this.shape = shape;
        this.beginMillis = beginMillis;
        this.random = new SplittableRandom(seed);
        this.seed = seed;
        int sessions = (int) Math.ceil(shape.eventsPerWindow() * THINK_MILLIS / WINDOW_MILLIS);
        this.sessionItems = new int[sessions];
        this.sessionRests = new int[sessions];
    }

    boolean hasNext() {
        return made < shape.events();
    }

    AccessEvent next() {
        double passed = (made + random.nextDouble()) / shape.events();
        made++;
        int item = shape.sessionLength() == 1 ? random.nextInt(shape.keys()) : itemOfSession();
        long window = (long) (passed * shape.windows());
        return access(
                item,
                beginMillis + (long) (passed * shape.windows() * WINDOW_MILLIS),
                regionOf(item, window / STAY_WINDOWS));
    }

    private int itemOfSession() {
        int session = random.nextInt(sessionItems.length);
        if (sessionRests[session] == 0) {
            sessionItems[session] = random.nextInt(shape.keys());
            sessionRests[session] = shape.sessionLength();
        }
        sessionRests[session]--;
        return sessionItems[session];
    }

    /** When all windows have ended, event time. */
    long endMillis() {
        return beginMillis + shape.windows() * WINDOW_MILLIS;
    }

    AccessEvent access(int item, long timestamp, String region) {
        Operation operation = random.nextDouble() < WRITES ? Operation.WRITE : Operation.READ;
        // A builder makes more garbage than the rest of the job.
        return new AccessEvent(customerOf(item), ITEM, timestamp, region, operation, 512L, null, null);
    }

    /** The region from which an item is used only by probes. */
    static String strangeRegionOf(int item) {
        return REGIONS.get((item + 2) % REGIONS.size());
    }

    static String customerOf(int item) {
        return "customer-" + item;
    }

    /** Drawn from what it is of: the same whenever it is asked. */
    private boolean isAway(int item, long stretch) {
        long drawn = seed ^ (item * 0x9E3779B97F4A7C15L + stretch);
        drawn = (drawn ^ (drawn >>> 30)) * 0xBF58476D1CE4E5B9L; // the finalizer of SplitMix64
        drawn = (drawn ^ (drawn >>> 27)) * 0x94D049BB133111EBL;
        return ((drawn ^ (drawn >>> 31)) >>> 11) * 0x1p-53 < AWAY;
    }

    private String regionOf(int item, long stretch) {
        boolean away = isAway(item, stretch);
        boolean stray = random.nextDouble() < STRAY;
        return REGIONS.get((item + (away != stray ? 1 : 0)) % REGIONS.size());
    }
}
