package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.LogTail;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What executors together copy into a store per second, by the bytes that the store itself has received. */
@Tag("release")
class CopyLimitIT {

    private static final Duration SOON = Duration.ofSeconds(40);
    private static final PartitionId TARGET = new PartitionId("ap-1");
    private static final int LIMIT = 2 << 20;
    private static final int VALUE = 128 << 10;
    private static final int ITEMS = 720;
    private static final int SAMPLES_PER_SECOND = 5;
    private static final int WINDOW = 5 * SAMPLES_PER_SECOND;
    private static final int MIN_WINDOWS = 4 * SAMPLES_PER_SECOND;
    private static final int MAX_WINDOWS = 30 * SAMPLES_PER_SECOND;

    /** The commands around the values count too, and an executor may send the bytes of a quarter of a second at once. */
    private static final double MAX_USED = 1.1;

    /**
     * A copy that has had its turn can arrive in a later window if the machine stalls. Each of the two executors has up to twelve for one partition, which are
     * 0.3 of a window's bytes.
     */
    private static final double MAX_USED_IN_WINDOW = MAX_USED + 0.3;

    /** Above the part of one of two executors; a busy machine may not get to the whole. */
    private static final double MIN_USED = 0.6;

    @Test
    void executorsKeepToOneLimitTogetherAndTheLastOneTakesOverThePartOfTheOther() throws Exception {
        try (TestServers servers = new TestServers()) {
            // The lease is short, because the test is about what happens when it expires.
            var document = servers.document()
                    .set("executor.copyBytesPerSecond", "2MiB")
                    .set("executor.leaseTimeToLive", Duration.ofSeconds(2));
            ForeshardConfiguration configuration = document.toConfiguration(Map.of());
            Path file = servers.folder.resolve("foreshard.yaml");
            document.write(file);
            TestServers.createTopics(configuration);
            try (TestClient client = new TestClient(configuration);
                    ChildProcess first = servers.executor("executor-1", file);
                    ChildProcess second = servers.executor("executor-2", file)) {
                client.initialize();
                List<ItemId> items = items(client);
                awaitRequestsTaken(first);
                awaitRequestsTaken(second);
                Sample start = Sample.of(servers);
                client.sendAll(items.stream()
                        .map(item -> client.request(item, TARGET).build())
                        .toList());
                TimeUnit.SECONDS.sleep(2); // executors that were idle begin with a burst
                awaitRateAboveOneShare(servers, start);
                first.kill();
                // The lease of two seconds keeps the part of the dead one for that long.
                awaitRateAboveOneShare(servers, start);
            }
        }
    }

    private static List<ItemId> items(TestClient client) {
        String value = "x".repeat(VALUE);
        List<ItemId> items = IntStream.range(0, 3 * ITEMS)
                .mapToObj(i -> new ItemId("customer-" + i, "large"))
                .filter(item -> !client.home(item).partition().equals(TARGET))
                .limit(ITEMS)
                .toList();
        items.forEach(item -> client.put(item, value));
        return items;
    }

    private static void awaitRequestsTaken(ChildProcess executor) {
        TestClient.await(
                "an executor that takes requests",
                SOON,
                () -> LogTail.of(executor.log(), 1000).contains("requests are taken from"));
    }

    /**
     * Watches the rate since the start, which no delay can raise, and windows of five seconds. Sooner or later one of those must exceed the share of one of
     * two executors, however slow the machine is in between.
     */
    private static void awaitRateAboveOneShare(TestServers servers, Sample start) throws Exception {
        List<Sample> samples = new ArrayList<>();
        List<Double> rates = new ArrayList<>();
        while (rates.size() < MIN_WINDOWS || Collections.max(rates) < MIN_USED) {
            assertTrue(rates.size() < MAX_WINDOWS, () -> "the limit is not used; its share in each window: " + rates);
            TimeUnit.MILLISECONDS.sleep(1000 / SAMPLES_PER_SECOND);
            Sample latest = Sample.of(servers);
            samples.add(latest);
            if (samples.size() > WINDOW) {
                double overall = latest.shareOfLimitSince(start);
                assertTrue(overall <= MAX_USED, () -> "since the start " + overall + " of the limit");
                double rate = latest.shareOfLimitSince(samples.get(samples.size() - 1 - WINDOW));
                assertTrue(rate <= MAX_USED_IN_WINDOW, () -> "in 5 s " + rate + " of the limit");
                rates.add(rate);
            }
        }
    }

    /** The store's counter was read at some moment between the two times. */
    private record Sample(long askedNanos, long bytes, long answeredNanos) {

        static Sample of(TestServers servers) throws IOException {
            return new Sample(System.nanoTime(), receivedBytes(servers), System.nanoTime());
        }

        double shareOfLimitSince(Sample earlier) {
            double seconds = (answeredNanos - earlier.askedNanos) / 1e9;
            return (bytes - earlier.bytes) / seconds / LIMIT;
        }
    }

    /** By Redis' own counter. */
    private static long receivedBytes(TestServers servers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), servers.ap.port());
                BufferedReader answer =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
            String asked = "AUTH " + servers.ap.password() + "\r\nINFO stats\r\n";
            socket.getOutputStream().write(asked.getBytes(StandardCharsets.UTF_8));
            String name = "total_net_input_bytes:";
            for (String line = answer.readLine(); line != null; line = answer.readLine()) {
                if (line.startsWith(name)) {
                    return Long.parseLong(line.substring(name.length()).trim());
                }
            }
        }
        throw new IOException("Redis does not report what it has received");
    }
}
