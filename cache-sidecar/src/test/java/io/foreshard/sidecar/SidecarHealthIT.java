package io.foreshard.sidecar;

import static io.foreshard.servers.HealthChecks.page;
import static io.foreshard.servers.HealthChecks.status;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.runtime.Service;
import io.foreshard.servers.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sidecar either works, or shows that it does not. */
@Tag("release")
class SidecarHealthIT {

    private static final Await SOON = Await.atMost(Duration.ofSeconds(90));
    private static final int VALUES = 40;
    private static final String VALUE = "x".repeat(4 << 20);

    /** The values exceed the heap. Whether it runs out depends on how the reads are batched, so the sidecar may either end or answer, but never stay cut off. */
    @Test
    void aPipelineOfLargeReadsDoesNotLeaveItCutOffFromThePartition(@TempDir Path folder) throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(SidecarWorld.US_1))) {
            writeLargeValues(world);
            try (SidecarChild small = SidecarChild.start(world, SidecarWorld.US, folder, "small", "-Xmx128m")) {
                small.awaitReady();
                for (int i = 0; i < 4 && small.exitCode().isEmpty(); i++) {
                    readLargeValues(small);
                    assertFalse(small.hasLogged("Exception in thread"), "it continues after an uncaught error");
                }
                SOON.until("its end or its answer", () -> small.exitCode().isPresent() || answers(small));
                if (small.exitCode().isPresent()) {
                    assertEquals(Service.CRASHED, small.exitCode().getAsInt());
                    assertTrue(small.hasLogged("the process ends because of an uncaught error"));
                }
            }
        }
    }

    private static void writeLargeValues(SidecarWorld world) throws Exception {
        try (SidecarProcess sidecar = world.start(SidecarWorld.US);
                RawConnection client = SidecarWorld.connect(sidecar)) {
            SOON.until(
                    "the first write",
                    () -> client.call("SET", "bob:name", "Bob").equals("+OK\r\n"));
            for (int i = 0; i < VALUES; i++) {
                assertEquals("+OK\r\n", client.call("SET", "bob:file" + i, VALUE));
            }
        }
    }

    private static void readLargeValues(SidecarChild sidecar) {
        ByteArrayOutputStream pipeline = new ByteArrayOutputStream();
        for (int i = 0; i < VALUES; i++) {
            pipeline.writeBytes(RawConnection.encode(List.of("GET", "bob:file" + i)));
        }
        try (RawConnection client = sidecar.connect()) {
            client.call("READWRITE");
            client.send(pipeline.toByteArray());
            for (int i = 0; i < VALUES; i++) {
                client.reply();
            }
        } catch (IOException expected) {
            // The sidecar has ended, or has closed the connection because of its limit on replies.
        }
    }

    private static boolean answers(SidecarChild sidecar) {
        try (RawConnection client = sidecar.connect()) {
            client.call("READWRITE");
            return client.call("GET", "bob:name").equals("$3\r\nBob\r\n");
        } catch (IOException ending) {
            return false;
        }
    }

    @Test
    void theProbesNameAnOutageButDoNotAskForARestart(@TempDir Path folder) throws Exception {
        int port = SidecarWorld.freePort();
        Path password = Files.writeString(folder.resolve("bob"), "secret");
        try (SidecarWorld world = new SidecarWorld();
                SidecarProcess sidecar = new SidecarProcess(
                        world.document()
                                .set("partitions.us-1.region", "eu-west")
                                .set("sidecars.eu-west.metricsPort", port)
                                .set("sidecar.users.bob.passwordFile", password)
                                .toConfiguration(Map.of()),
                        SidecarWorld.EU,
                        InstantSource.system())) {
            SOON.until("no doubt", () -> status(port, "/ready?strict") == 200);

            Files.delete(password);
            SOON.until("the locked-out user", () -> page(port, "/health").contains("task secrets"));
            SOON.until("no doubt of its readiness", () -> status(port, "/ready?strict") == 200);

            world.usStore.stop();
            SOON.until("the failing task", () -> page(port, "/health").contains("task change-publisher-us-1"));
            world.etcd.stop();
            SOON.until("the lost lease", () -> page(port, "/ready").contains("no lease in etcd"));
            assertTrue(page(port, "/ready").startsWith("degraded\n"));
            assertEquals(200, status(port, "/health"));
            assertEquals(200, status(port, "/ready"));
            assertEquals(503, status(port, "/ready?strict"));

            world.usStore.restart();
            world.etcd.restart();
            SOON.until("no doubt again", () -> status(port, "/ready?strict") == 200);
            sidecar.drain();
            assertEquals(503, status(port, "/ready"));
        }
    }
}
