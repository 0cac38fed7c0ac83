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
import java.util.List;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** Counters under keys that release 0.6 stores as customers of their own. Every sidecar has to continue them, whatever its release. For one thread. */
final class LongKeys {

    private static final List<String> KEYS = List.of("long:" + "k".repeat(600), "binary:\u00ff\u00fe", "empty:");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final LocalStack stack;
    private final List<Violation> violations = new ArrayList<>();
    private long expected;

    LongKeys(LocalStack stack) {
        this.stack = stack;
    }

    /** Increments each counter at each sidecar. */
    void count() throws InterruptedException {
        for (Region region : stack.configuration().sidecars().keySet()) {
            expected++;
            try (Jedis sidecar = new Jedis("127.0.0.1", stack.sidecarPort(region), (int) TIMEOUT.toMillis())) {
                for (String key : KEYS) {
                    long found = increment(sidecar, key.getBytes(ISO_8859_1));
                    if (found != expected) {
                        violations.add(new Violation(
                                found < expected ? Violation.Kind.LOST : Violation.Kind.DOUBLED,
                                key.substring(0, key.indexOf(':')),
                                "the sidecar of " + region + " has counted " + found + ", not " + expected));
                    }
                }
            }
        }
    }

    /** A refusal has had no effect. */
    private static long increment(Jedis sidecar, byte[] key) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return sidecar.incr(key);
            } catch (JedisDataException e) {
                if (!String.valueOf(e.getMessage()).startsWith("TRYAGAIN") || System.nanoTime() - deadline > 0) {
                    throw e;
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
