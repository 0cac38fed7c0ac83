package io.foreshard.stack.chaos;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.StackException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** The members of etcd, each called by its HTTP gateway. Thread-safe. */
public final class EtcdCluster {

    /** The key that fills etcd. */
    static final String BALLAST = "chaos/ballast";

    /** Below etcd's limit of 1.5 MiB per request. */
    private static final int VALUE_BYTES = 1_000_000;

    /** This is several times the quota. How long the values take depends on the machine, so their number is limited and not their time. */
    private static final int MAX_PUTS = 200;

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);
    private static final int PAUSE_MILLIS = 200;
    private static final String KEY = encoded(BALLAST.getBytes(US_ASCII));

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(STATUS_TIMEOUT).build();
    private final ObjectMapper json = new ObjectMapper();
    private final List<String> names;
    private final List<Integer> ports;

    public EtcdCluster(LocalStack stack) {
        this(stack.names("etcd"), name -> stack.component(name).server().port());
    }

    EtcdCluster(List<String> names, Function<String, Integer> portOfMember) {
        this.names = names;
        this.ports = names.stream().map(portOfMember).toList();
    }

    /** While there is none, the first member stands for it. */
    String leader() throws InterruptedException {
        for (int i = 0; i < names.size(); i++) {
            if (leads(ports.get(i))) {
                return names.get(i);
            }
        }
        return names.get(0);
    }

    List<String> followers() throws InterruptedException {
        String leader = leader();
        return names.stream().filter(name -> !name.equals(leader)).toList();
    }

    /** One that does not answer does not lead. */
    private boolean leads(int port) throws InterruptedException {
        try {
            JsonNode status = call(port, "maintenance/status", Map.of(), STATUS_TIMEOUT);
            String leader = status.path("leader").asText();
            return !leader.isEmpty()
                    && leader.equals(status.at("/header/member_id").asText());
        } catch (IOException away) {
            return false;
        }
    }

    /** Hands the leadership to this member. */
    public void elect(String name) throws InterruptedException {
        repeat(name + " does not become the leader", () -> {
            JsonNode status = call(portOf(name), "maintenance/status", Map.of());
            String member = status.at("/header/member_id").asText();
            call(portOf(leader()), "maintenance/transfer-leadership", Map.of("targetID", member));
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            return leads(portOf(name));
        });
    }

    /** Whether this member answers a linearizable read, for which it needs a leader with a quorum. */
    boolean serves(String name) throws InterruptedException {
        try {
            return call(portOf(name), "kv/range", Map.of("key", KEY), STATUS_TIMEOUT)
                    .has("header");
        } catch (IOException unanswered) {
            return false;
        }
    }

    private int portOf(String name) {
        return ports.get(names.indexOf(name));
    }

    /** Overwrites one key until etcd raises its alarm: what fills it is the history. */
    void fill() throws InterruptedException {
        byte[] value = new byte[VALUE_BYTES];
        new Random(1).nextBytes(value);
        Map<String, String> put = Map.of("key", KEY, "value", encoded(value));
        AtomicBoolean full = new AtomicBoolean();
        for (int puts = 0; !full.get(); puts++) {
            if (puts == MAX_PUTS) {
                throw new StackException("etcd is not full after " + MAX_PUTS + " values of a megabyte");
            }
            repeat("etcd takes no value", () -> {
                boolean taken = !call(ports.get(0), "kv/put", put).has("error");
                full.set(!alarms(ports.get(0)).isEmpty());
                return taken || full.get();
            });
        }
    }

    /** Compaction, defragmentation of each member, end of the alarm, one write: the runbook in {@code docs/runbook.md}. */
    void free() throws InterruptedException {
        int first = ports.get(0);
        repeat("etcd keeps its alarm", () -> {
            JsonNode deleted = call(first, "kv/deleterange", Map.of("key", KEY));
            String revision = deleted.path("header").path("revision").asText();
            call(first, "kv/compaction", Map.of("revision", revision, "physical", true));
            for (int port : ports) {
                call(port, "maintenance/defragment", Map.of());
            }
            for (JsonNode alarm : alarms(first)) {
                String member = alarm.path("memberID").asText();
                String kind = alarm.path("alarm").asText();
                call(first, "maintenance/alarm", Map.of("action", "DEACTIVATE", "memberID", member, "alarm", kind));
            }
            return alarms(first).isEmpty();
        });
        writeThroughToDisk();
    }

    /**
     * After a crash, etcd 3.4 replays its log from the last write that changed a key. It would then perform the writes that it has refused for lack of
     * space, and differ from the other members for good.
     */
    private void writeThroughToDisk() throws InterruptedException {
        repeat("etcd takes no write after its alarm", () -> succeeds(ports.get(0), "kv/put", Map.of("key", KEY)));
        for (int port : ports) {
            // The read waits until the member has applied the write, and the hash makes it commit its database.
            repeat(
                    "a member of etcd does not store the write after its alarm",
                    () -> succeeds(port, "kv/range", Map.of("key", KEY))
                            && succeeds(port, "maintenance/hash", Map.of()));
        }
    }

    private boolean succeeds(int port, String method, Map<String, ?> body) throws IOException, InterruptedException {
        return call(port, method, body).has("header");
    }

    private JsonNode alarms(int port) throws IOException, InterruptedException {
        return call(port, "maintenance/alarm", Map.of("action", "GET")).path("alarms");
    }

    private JsonNode call(int port, String method, Map<String, ?> body) throws IOException, InterruptedException {
        return call(port, method, body, TIMEOUT);
    }

    /** The answer; a refusal has a field {@code error}. */
    private JsonNode call(int port, String method, Map<String, ?> body, Duration timeout)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/" + method))
                .timeout(timeout)
                .POST(HttpRequest.BodyPublishers.ofByteArray(json.writeValueAsBytes(body)))
                .build();
        return json.readTree(
                http.send(request, HttpResponse.BodyHandlers.ofString()).body());
    }

    /** Whether it is done. */
    @FunctionalInterface
    private interface Attempt {
        boolean succeeds() throws IOException, InterruptedException;
    }

    /** Other faults may hold etcd up. */
    private static void repeat(String failure, Attempt attempt) throws InterruptedException {
        long deadline = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
        String last = "";
        while (System.nanoTime() < deadline) {
            try {
                if (attempt.succeeds()) {
                    return;
                }
            } catch (IOException away) {
                last = ": " + away.getMessage();
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
        throw new StackException(failure + " after " + AWAIT_TIMEOUT.toSeconds() + " s" + last);
    }

    private static String encoded(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
