package io.foreshard.stack.upgrade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.core.Region;
import io.foreshard.core.keys.KeyLayout;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.chaos.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** Counters under keys that release 0.6 stores as customers of their own. Every sidecar has to continue them, whatever its release. For one thread. */
final class LongKeys {

    private static final List<String> KEYS = List.of("long:" + "k".repeat(600), "binary:\u00ff\u00fe", "empty:");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final LocalStack stack;
    private final List<Violation> violations = new ArrayList<>();
    private final Map<String, Long> counts = new HashMap<>();

    LongKeys(LocalStack stack) {
        this.stack = stack;
    }

    /** @param unknown how many increments before this one have ended with {@code UNKNOWN} */
    private record Answer(long count, int unknown) {}

    /** Increments each counter at each sidecar. */
    void count() throws InterruptedException {
        for (Region region : stack.configuration().sidecars().keySet()) {
            try (Jedis sidecar = new Jedis("127.0.0.1", stack.sidecarPort(region), (int) TIMEOUT.toMillis())) {
                for (String key : KEYS) {
                    check(region, key, increment(sidecar, key.getBytes(ISO_8859_1)));
                }
            }
        }
    }

    private void check(Region region, String key, Answer answer) {
        long before = counts.getOrDefault(key, 0L);
        long growth = answer.count() - before;
        if (growth < 1 || growth > 1 + answer.unknown()) {
            violations.add(new Violation(
                    growth < 1 ? Violation.Kind.LOST : Violation.Kind.DOUBLED,
                    key.substring(0, key.indexOf(':')),
                    "the sidecar of " + region + " has continued " + before + " with " + answer));
        }
        counts.put(key, answer.count());
    }

    /**
     * Until the conversion, a sidecar serves these keys only while it holds its lease. If that lapses, it refuses them, which has no effect, and answers
     * {@code UNKNOWN} for a write that is under way. The connection's next write settles whether that one counts.
     */
    private static Answer increment(Jedis sidecar, byte[] key) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        int unknown = 0;
        while (true) {
            try {
                return new Answer(sidecar.incr(key), unknown);
            } catch (JedisDataException e) {
                String error = String.valueOf(e.getMessage());
                if (!error.matches("(TRYAGAIN|UNKNOWN) .*") || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                if (error.startsWith("UNKNOWN")) {
                    unknown++;
                }
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        }
    }

    /** Returns all that went wrong. The last {@code init} must have converted the keys. */
    List<Violation> end() {
        var configuration = stack.configuration();
        try (EtcdClient etcd = EtcdClient.connect(ConfiguredEtcd.options(
                configuration.etcd(), configuration.controlPlaneRegions().get(0)))) {
            if (new KeyRuleRegister(etcd).read().layout() != KeyLayout.CURRENT) {
                violations.add(new Violation(Violation.Kind.STUCK, "keys", "foreshard init has not converted them"));
            }
        }
        return List.copyOf(violations);
    }
}
