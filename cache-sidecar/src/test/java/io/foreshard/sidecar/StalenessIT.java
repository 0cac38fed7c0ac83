package io.foreshard.sidecar;

import static io.foreshard.sidecar.SidecarWorld.EU;
import static io.foreshard.sidecar.SidecarWorld.US;
import static io.foreshard.sidecar.SidecarWorld.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/**
 * How old what clients read really is: writers count items up through two sidecars of one region, readers of the other region read
 * them through two more, each a process of its own, while what keeps copies fresh fails in one way after the other.
 */
@Tag("release")
class StalenessIT {

    private static final int ITEMS = 20;
    private static final int READS_PER_CONNECTION = 200;
    private static final int MIN_READS = 100;
    private static final String ELECTED = "publishing the change log of partition 'eu-1'";
    private static final Duration SOON = Duration.ofSeconds(30);

    /** The bound is short, so that every outage of this test outlasts it. */
    private static final Duration BOUND = Duration.ofSeconds(2);

    /** Copies were served while news of them could not come; else this has shown nothing. */
    private static final long MIN_FELT_MILLIS = BOUND.toMillis() / 2;

    @TempDir
    private Path folder;

    private final CountedItems items = new CountedItems(ITEMS);
    private final List<Thread> clients = new ArrayList<>();
    private volatile Histogram staleMillis = newHistogram();
    private volatile boolean over;

    private static Histogram newHistogram() {
        return new ConcurrentHistogram(TimeUnit.MINUTES.toMillis(10), 3);
    }

    @Test
    void no_read_is_older_than_the_bound_whatever_fails(TestReporter reporter) throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(SidecarWorld.EU_1), BOUND);
                SidecarChild writing = SidecarChild.start(world, EU, folder, "eu-first");
                SidecarChild alsoWriting = SidecarChild.start(world, EU, folder, "eu-second");
                SidecarChild reading = SidecarChild.start(world, US, folder, "us-first");
                SidecarChild alsoReading = SidecarChild.start(world, US, folder, "us-second")) {
            SidecarChild publisher = awaitPublisher(writing, alsoWriting);
            SidecarChild successor = publisher == writing ? alsoWriting : writing;
            awaitCaching(publisher, List.of(reading, alsoReading));
            write(0, List.of(writing, alsoWriting));
            write(1, List.of(alsoWriting, writing));
            read(reading);
            read(alsoReading);
            long before = reading.count("reads_local_cache");
            measure(reporter, "nothing fails", () -> TimeUnit.SECONDS.sleep(2));
            long felt = measure(reporter, "the publisher dies", () -> {
                publisher.kill();
                TimeUnit.MILLISECONDS.sleep(BOUND.toMillis());
                await("a successor", SOON, () -> successor.hasLogged(ELECTED));
            });
            assertTrue(felt >= MIN_FELT_MILLIS, "without a publisher nothing was older than " + felt + " ms");
            measure(reporter, "the store dies with writes that are not published", () -> crashUnpublished(world));
            measure(reporter, "a reading sidecar stands still", () -> {
                alsoReading.pause();
                TimeUnit.MILLISECONDS.sleep(2 * BOUND.toMillis());
                alsoReading.resume();
                TimeUnit.SECONDS.sleep(1);
            });
            assertTrue(reading.count("reads_local_cache") > before, "the cache has answered");
        } finally {
            stopClients();
        }
    }

    private static SidecarChild awaitPublisher(SidecarChild one, SidecarChild other) throws Exception {
        one.awaitReady();
        other.awaitReady();
        await("a publisher", SOON, () -> one.hasLogged(ELECTED) || other.hasLogged(ELECTED));
        return one.hasLogged(ELECTED) ? one : other;
    }

    private static void awaitCaching(SidecarChild writing, List<SidecarChild> reading) throws Exception {
        try (RawConnection writer = writing.connect()) {
            await(
                    "the first write",
                    SOON,
                    () -> writer.call("SET", "warm:up", "1").equals("+OK\r\n"));
        }
        for (SidecarChild one : reading) {
            one.awaitReady();
        }
        await("copies that the change log vouches for", SOON, () -> {
            readOnce(reading);
            TimeUnit.MILLISECONDS.sleep(BOUND.toMillis() + 100);
            List<Long> before = new ArrayList<>();
            for (SidecarChild one : reading) {
                before.add(one.count("reads_local_cache"));
            }
            readOnce(reading);
            boolean all = true;
            for (int i = 0; i < reading.size(); i++) {
                all &= reading.get(i).count("reads_local_cache") > before.get(i);
            }
            return all;
        });
    }

    private static void readOnce(List<SidecarChild> reading) throws IOException {
        for (SidecarChild one : reading) {
            try (RawConnection reader = one.connect()) {
                var _ = reader.call("GET", "warm:up");
            }
        }
    }

    /** Nobody hears of the last writes before the crash until long after it. */
    private static void crashUnpublished(SidecarWorld world) throws InterruptedException {
        world.kafka.pause();
        TimeUnit.SECONDS.sleep(1);
        world.postgres.kill();
        world.postgres.restart();
        TimeUnit.MILLISECONDS.sleep(BOUND.toMillis());
        world.kafka.resume();
        TimeUnit.MILLISECONDS.sleep(BOUND.toMillis());
    }

    /** What happens while something is measured. */
    @FunctionalInterface
    private interface Events {
        void happen() throws Exception;
    }

    /** @return the oldest that was read, in milliseconds */
    private long measure(TestReporter reporter, String what, Events events) throws Exception {
        Histogram measured = newHistogram();
        staleMillis = measured;
        events.happen();
        await("reads while " + what, SOON, () -> measured.getTotalCount() >= MIN_READS);
        String said = String.format(
                Locale.ROOT,
                "%d reads; staleness p50 %d, p99 %d, p99.9 %d, highest %d ms",
                measured.getTotalCount(),
                measured.getValueAtPercentile(50),
                measured.getValueAtPercentile(99),
                measured.getValueAtPercentile(99.9),
                measured.getMaxValue());
        reporter.publishEntry(what, said);
        assertTrue(measured.getMaxValue() <= BOUND.toMillis(), what + ": " + said);
        return measured.getMaxValue();
    }

    /** Counts every other item up; goes to the next sidecar when one fails. */
    private void write(int first, List<SidecarChild> through) {
        client("writer-" + first, turn -> {
            try (RawConnection connection = through.get(turn % through.size()).connect()) {
                for (int item = first; !over; item = item + 2 < ITEMS ? item + 2 : first) {
                    int number = items.next(item);
                    String reply = connection.call("SET", CountedItems.key(item), Integer.toString(number));
                    if (reply.equals("+OK\r\n")) {
                        items.acknowledged(item, number);
                    } else {
                        TimeUnit.MILLISECONDS.sleep(200); // it may still happen, and not after the next one
                    }
                    TimeUnit.MILLISECONDS.sleep(5);
                }
            }
        });
    }

    /** On ever new connections: what a connection has seen would keep it from older copies. */
    private void read(SidecarChild through) {
        client("reader", turn -> {
            try (RawConnection connection = through.connect()) {
                for (int i = 0; i < READS_PER_CONNECTION && !over; i++) {
                    readOne(connection, ThreadLocalRandom.current().nextInt(ITEMS));
                    TimeUnit.MILLISECONDS.sleep(1);
                }
            }
        });
    }

    private void readOne(RawConnection connection, int item) throws IOException {
        Histogram measured = staleMillis;
        long began = System.nanoTime();
        String reply = connection.call("GET", CountedItems.key(item));
        if (reply.startsWith("$")) {
            int got = reply.startsWith("$-1")
                    ? 0
                    : Integer.parseInt(reply.lines().toList().get(1));
            measured.recordValue(TimeUnit.NANOSECONDS.toMillis(items.staleNanos(item, got, began)));
        }
    }

    /** What one client does until its connection ends. */
    @FunctionalInterface
    private interface Work {
        void go(int turn) throws IOException, InterruptedException;
    }

    private void client(String name, Work work) {
        Thread thread = new Thread(
                () -> {
                    for (int turn = 0; !over; turn++) {
                        try {
                            work.go(turn);
                        } catch (IOException gone) {
                            pause();
                        } catch (InterruptedException e) {
                            return;
                        }
                    }
                },
                name);
        clients.add(thread);
        thread.start();
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(200);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void stopClients() throws InterruptedException {
        over = true;
        for (Thread client : clients) {
            client.interrupt();
            client.join(15_000);
        }
    }
}
