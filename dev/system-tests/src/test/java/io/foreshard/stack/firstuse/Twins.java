package io.foreshard.stack.firstuse;

import io.foreshard.core.ControlGroup;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/** Two customers that get the same commands, of which one is in the control group. It measures how much less the other has waited. For one thread. */
final class Twins {

    final String treated;
    private final String control;
    private long savedNanos;
    private final SplittableRandom order = new SplittableRandom(1);

    Twins(String name, ControlGroup group) {
        this.treated = first(name, Predicate.not(group::contains));
        this.control = first(name, group::contains);
    }

    private static String first(String name, Predicate<String> wanted) {
        return Stream.iterate(0, n -> n + 1)
                .map(n -> name + n)
                .filter(wanted)
                .findFirst()
                .orElseThrow();
    }

    /** A customer's first write also assigns its home, so it is not measured. */
    void create(Jedis sidecar) {
        List.of(treated, control).forEach(customer -> sidecar.set(customer + ":cart", "empty"));
    }

    void write(Jedis sidecar) {
        both(key -> sidecar.set(key, "three apples"));
    }

    void read(Jedis sidecar) {
        both(sidecar::get);
    }

    double savedMillis() {
        return savedNanos / 1e6;
    }

    /** Either may go first, since the second finds the servers awake. */
    private void both(Consumer<String> command) {
        for (String customer : order.nextBoolean() ? List.of(treated, control) : List.of(control, treated)) {
            long begin = System.nanoTime();
            command.accept(customer + ":cart");
            savedNanos += (customer.equals(control) ? 1 : -1) * (System.nanoTime() - begin);
        }
    }
}
