package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sidecar with the heap that its launcher gives it in 512 MB refuses what does not fit, and goes on serving. */
@Tag("release")
class MemoryIT {

    private static final int VALUES = 300;

    @Test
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
}
