package io.foreshard.benchmarks.sidecar;

import io.foreshard.stack.soak.Keys;
import redis.clients.jedis.Jedis;

/** The reads that a sidecar has served so far, by its own count: from the tier of one group, and from all. */
public record Served(long ofTier, long total) {

    public static Served ofHome(int port) {
        return of(port, Group.HOME);
    }

    static Served of(int port, Group group) {
        try (Jedis jedis = Keys.connect(port)) {
            String info = jedis.info("stats");
            return new Served(sum(info, group.counter() + ":"), sum(info, "reads_"));
        }
    }

    private static long sum(String info, String prefix) {
        return info.lines()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1)))
                .sum();
    }

    /** Of what was served since then, by the tier of the group. */
    public double shareSince(Served before) {
        return total == before.total ? 0 : (double) (ofTier - before.ofTier) / (total - before.total);
    }
}
