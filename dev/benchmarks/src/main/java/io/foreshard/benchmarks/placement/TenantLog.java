package io.foreshard.benchmarks.placement;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Generates the log of one tenant, whose pages write one key each. Times are seconds since a Monday at 0:00 UTC. Not thread-safe. */
final class TenantLog {

    static final Region EU = new Region("eu");
    static final Region AP = new Region("ap");

    private static final long BEGIN_MILLIS = 1_767_571_200_000L;
    private static final List<String> KEYS_OF_USER = List.of("profile", "cart", "inbox");
    private static final int WRITES_PER_KEY_AND_REGION = 10;
    private static final double PAGE_GAP_SECONDS = 0.5;

    private final List<Access> accesses = new ArrayList<>();

    /** Returns a tenant whose users take turns, first in Europe and then as long in Asia. No key is written again before all others were. */
    static AccessLog travelling(int users) {
        int pages = WRITES_PER_KEY_AND_REGION * KEYS_OF_USER.size() * users;
        IntFunction<String> keyOfPage =
                page -> user(page % users) + ":" + KEYS_OF_USER.get(page / users % KEYS_OF_USER.size());
        TenantLog tenant = new TenantLog();
        double departure = tenant.work(EU, 0, PAGE_GAP_SECONDS, pages, keyOfPage);
        tenant.work(AP, departure, PAGE_GAP_SECONDS, pages, keyOfPage);
        return tenant.log();
    }

    static String user(int number) {
        return "user:" + number;
    }

    static long millis(double time) {
        return BEGIN_MILLIS + Math.round(1000 * time);
    }

    /** Adds pages at equal gaps, and returns when they are over. */
    double work(Region region, double from, double gap, int pages, IntFunction<String> keyOfPage) {
        for (int page = 0; page < pages; page++) {
            accesses.add(
                    new Access(millis(from + page * gap), new ItemId("tenant", keyOfPage.apply(page)), region, true));
        }
        return from + pages * gap;
    }

    AccessLog log() {
        return AccessLog.of(accesses);
    }
}
