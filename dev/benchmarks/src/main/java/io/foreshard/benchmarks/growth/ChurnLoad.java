package io.foreshard.benchmarks.growth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.foreshard.stack.soak.ShortLivedKeys;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.SetParams;

/** The traffic of a service whose live data stays the same, although its keys are always new. For one thread. */
final class ChurnLoad implements AutoCloseable {
    private static final int STEP_SECONDS = 5;
    private static final int SHORT_LIVED_KEYS_PER_STEP = 100;

    /** So many start at home, and with moves as many again wherever their hash says. */
    private static final int LOGINS_PER_STEP = 10;

    private static final int KEYS_PER_CUSTOMER = 3;
    private static final int CANDIDATES = 32;
    private static final int STEPS_OF_USE = 4;

    /** The planner moves nothing that lives for a minute or less. */
    private static final int SESSION_SECONDS = 90;

    private static final String VALUE = "x".repeat(200);
    private static final int READ_TIMEOUT_MILLIS = 30_000;

    private final Jedis sidecar;
    private final boolean withMoves;
    private final ShortLivedKeys shortLived;

    /** Both have an element for each of the latest steps. */
    private final Deque<List<String>> sessions = new ArrayDeque<>();

    private final Deque<List<String>> customers = new ArrayDeque<>();

    ChurnLoad(int sidecarPort, boolean withMoves) {
        this.sidecar = new Jedis("127.0.0.1", sidecarPort, READ_TIMEOUT_MILLIS);
        this.withMoves = withMoves;
        this.shortLived = new ShortLivedKeys(sidecar);
    }

    /** A session lives from its login until its time to live has passed after its last use. */
    int liveSessions() {
        return loginsPerStep() * (STEPS_OF_USE + SESSION_SECONDS / STEP_SECONDS);
    }

    long keysUsedIn(Duration length) {
        int perStep = SHORT_LIVED_KEYS_PER_STEP + loginsPerStep() + (withMoves ? KEYS_PER_CUSTOMER : 0);
        return length.toSeconds() / STEP_SECONDS * perStep;
    }

    private int loginsPerStep() {
        return withMoves ? 2 * LOGINS_PER_STEP : LOGINS_PER_STEP;
    }

    void run(Duration length) throws InterruptedException {
        long start = System.nanoTime();
        for (int step = 0; step < length.toSeconds() / STEP_SECONDS; step++) {
            TimeUnit.NANOSECONDS.sleep(
                    start + TimeUnit.SECONDS.toNanos((long) step * STEP_SECONDS) - System.nanoTime());
            shortLived.use(SHORT_LIVED_KEYS_PER_STEP);
            useSessions(step);
            if (withMoves) {
                replaceCustomer(step);
            }
        }
    }

    private void useSessions(int step) {
        List<String> logins = new ArrayList<>();
        for (int login = 0; login < LOGINS_PER_STEP; login++) {
            String name = "session-" + step + "-" + login;
            logins.add(nearby(name));
            if (withMoves) {
                logins.add(name);
            }
        }
        List<Response<?>> answers = new ArrayList<>();
        try (Pipeline pipeline = sidecar.pipelined()) {
            logins.forEach(key ->
                    answers.add(pipeline.set(key, VALUE, SetParams.setParams().ex(SESSION_SECONDS))));
            sessions.stream().flatMap(List::stream).forEach(key -> {
                answers.add(pipeline.get(key));
                answers.add(pipeline.expire(key, SESSION_SECONDS));
            });
        }
        answers.forEach(Response::get); // Only this throws if the sidecar has refused a command.
        sessions.addLast(logins);
        if (sessions.size() > STEPS_OF_USE) {
            sessions.removeFirst();
        }
    }

    private String nearby(String name) {
        String[] candidates = IntStream.range(0, CANDIDATES)
                .mapToObj(draw -> name + "-" + draw)
                .toArray(String[]::new);
        Object near = sidecar.sendCommand(() -> "FORESHARD.NEAR".getBytes(US_ASCII), candidates);
        return near instanceof byte[] key ? new String(key, US_ASCII) : candidates[0];
    }

    private void replaceCustomer(int step) {
        List<String> keys = IntStream.range(0, KEYS_PER_CUSTOMER)
                .mapToObj(item -> "customer-" + step + ":" + item)
                .toList();
        keys.forEach(key -> sidecar.set(key, VALUE));
        customers.addLast(keys);
        if (customers.size() > STEPS_OF_USE) {
            customers.removeFirst().forEach(sidecar::del);
        }
    }

    @Override
    public void close() {
        sidecar.close();
    }
}
