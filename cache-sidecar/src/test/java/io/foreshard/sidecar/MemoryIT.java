package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sidecar with the heap of the local stack refuses what does not fit, and goes on serving. */
class MemoryIT {

    private static final int VALUES = 300;

    /** The small version of the tests below, in half of the heap. */
    @Test
    void every_kind_of_overload_leaves_it_answering(@TempDir Path folder) throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(SidecarWorld.US_1));
                SidecarChild sidecar = SidecarChild.start(world, SidecarWorld.US, folder, "small", "-Xmx128m")) {
            sidecar.awaitReady();
            Overloads overloads = new Overloads(sidecar);
            overloads.hashesOfTinyFields(25 << 20);
            overloads.slowReaders(80, 2 << 20);
            overloads.fullPipelines(500);
        }
    }

    /** The default limit of 10,000 connections would take more than this heap. */
    @Test
    void connections_with_tls_are_refused_before_they_fill_the_heap(@TempDir Path folder) throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(SidecarWorld.US_1));
                SidecarChild sidecar = SidecarChild.startWithTls(world, folder, "-Xmx80m")) {
            sidecar.awaitReady();
            int taken = new Overloads(sidecar).connectionsUntilRefused();
            assertTrue(taken > 1500, taken + " connections");
            assertTrue(sidecar.hasLogged("give the sidecar more memory"));
            assertTrue(sidecar.count("rejected_connections") > 0);
        }
    }

    @Test
    @Tag("release")
    void full_pipelines_and_slow_readers_with_tls_leave_it_answering(@TempDir Path folder) throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(SidecarWorld.US_1));
                SidecarChild sidecar = SidecarChild.startWithTls(world, folder, "-Xmx256m")) {
            sidecar.awaitReady();
            Overloads overloads = new Overloads(sidecar);
            overloads.hashesOfTinyFields(64 << 20);
            overloads.fullPipelines(5000);
            overloads.slowReaders(300, 1 << 20);
            overloads.slowReaders(300, 10_000);
        }
    }

    @Test
    void a_pipeline_of_getdel_gets_all_its_large_values(@TempDir Path folder) throws Exception {
        takeMoreThanTheHeap(/* onPostgres= */ false, folder);
    }

    @Test
    @Tag("release")
    void a_pipeline_of_getdel_gets_all_its_large_values_from_postgres(@TempDir Path folder) throws Exception {
        takeMoreThanTheHeap(/* onPostgres= */ true, folder);
    }

    /** How long that takes is not the subject. */
    private static void takeMoreThanTheHeap(boolean onPostgres, Path folder) throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(onPostgres ? SidecarWorld.EU_1 : SidecarWorld.US_1));
                SidecarChild sidecar = SidecarChild.start(
                        world.document().set("sidecar.requestTimeout", "30s"),
                        onPostgres ? SidecarWorld.EU : SidecarWorld.US,
                        folder,
                        "small",
                        "-Xmx128m")) {
            sidecar.awaitReady();
            new Overloads(sidecar).pipelinedGetdels(140, 1 << 20);
        }
    }

    @Test
    @Tag("release")
    void floods_of_large_values_are_refused_and_leave_the_budgets_whole(@TempDir Path folder) throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(SidecarWorld.EU_1, SidecarWorld.US_1));
                SidecarChild sidecar = SidecarChild.start(world, SidecarWorld.US, folder, "small", "-Xmx256m")) {
            sidecar.awaitReady();
            String value = "x".repeat(1 << 20);
            List<String> keys =
                    IntStream.range(0, VALUES).mapToObj(i -> "c" + i + ":page").toList();
            try (RawConnection client = sidecar.connect()) {
                for (String key : keys) {
                    SidecarWorld.await(
                            "the write",
                            Duration.ofMinutes(1),
                            () -> client.call("SET", key, value).startsWith("+"));
                }
                client.call("READWRITE");
                try (RawConnection deaf = sidecar.connect()) {
                    for (String key : keys) {
                        deaf.send(RawConnection.encode(List.of("GET", key)));
                    }
                    String all = client.call(
                            Stream.concat(Stream.of("MGET"), keys.stream()).toArray(String[]::new));
                    assertTrue(
                            all.startsWith("-OVERLOADED"),
                            all.lines().findFirst().orElseThrow());
                    assertEquals("$-1\r\n", client.call("GET", "other:small"));
                }

                for (String key : keys.subList(0, 100)) {
                    client.send(RawConnection.encode(List.of("GET", key)));
                }
                for (String key : keys.subList(0, 100)) {
                    String reply = client.reply();
                    assertTrue(reply.startsWith("$" + value.length()), () -> key + ": " + reply);
                }

                String[] twenty = Stream.concat(Stream.of("MGET"), keys.stream().limit(20))
                        .toArray(String[]::new);
                SidecarWorld.await(
                        "room for large values",
                        Duration.ofMinutes(1),
                        () -> client.call(twenty).startsWith("*20"));
            }
            assertFalse(sidecar.hasLogged("OutOfMemoryError") || sidecar.hasLogged("out of memory"));
        }
    }

    @ParameterizedTest
    @Tag("release")
    @ValueSource(booleans = {true, false})
    void full_pipelines_and_slow_readers_leave_it_answering(boolean onPostgres, @TempDir Path folder) throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(onPostgres ? SidecarWorld.EU_1 : SidecarWorld.US_1));
                SidecarChild sidecar = SidecarChild.start(
                        world, onPostgres ? SidecarWorld.EU : SidecarWorld.US, folder, "small", "-Xmx256m")) {
            sidecar.awaitReady();
            Overloads overloads = new Overloads(sidecar);
            overloads.fullPipelines(5000);
            overloads.slowReaders(300, 1 << 20);
            overloads.slowReaders(300, 10_000);
        }
    }

    @Test
    @Tag("release")
    void hashes_of_tiny_fields_with_ten_times_the_size_of_the_cache_leave_it_answering(@TempDir Path folder)
            throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(SidecarWorld.US_1));
                SidecarChild sidecar = SidecarChild.start(world, SidecarWorld.US, folder, "small", "-Xmx256m")) {
            sidecar.awaitReady();
            new Overloads(sidecar).hashesOfTinyFields(10 * (64L << 20));
        }
    }

    /** They run one after the other, which takes longer on a busy machine than a command may by default. */
    @Test
    @Tag("release")
    void large_scripts_of_several_clients_all_succeed(@TempDir Path folder) throws Exception {
        String append = "redis.call('set', KEYS[1], redis.call('get', KEYS[1]) .. 'y') return #('x'):rep(24 * 2^20)";
        try (SidecarWorld world = new SidecarWorld(List.of(SidecarWorld.EU_1, SidecarWorld.US_1));
                SidecarChild sidecar = SidecarChild.start(
                        world.document().set("sidecar.requestTimeout", "30s"),
                        SidecarWorld.US,
                        folder,
                        "small",
                        "-Xmx256m")) {
            sidecar.awaitReady();
            String value = "\0".repeat(4 << 20);
            List<RawConnection> clients = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                RawConnection client = sidecar.connect();
                clients.add(client);
                String key = "c" + i + ":text";
                client.call("READWRITE");
                SidecarWorld.await(
                        "the write",
                        Duration.ofMinutes(1),
                        () -> client.call("SET", key, value).startsWith("+"));
            }
            for (int i = 0; i < clients.size(); i++) {
                clients.get(i).send(RawConnection.encode(List.of("EVAL", append, "1", "c" + i + ":text")));
            }
            for (int i = 0; i < clients.size(); i++) {
                try (RawConnection client = clients.get(i)) {
                    assertEquals(":" + (24 << 20) + "\r\n", client.reply());
                    assertEquals(":" + (value.length() + 1) + "\r\n", client.call("STRLEN", "c" + i + ":text"));
                }
            }
        }
    }
}
