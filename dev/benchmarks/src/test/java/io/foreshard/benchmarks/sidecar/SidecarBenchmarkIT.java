package io.foreshard.benchmarks.sidecar;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.benchmarks.measure.Program;
import io.foreshard.benchmarks.measure.Servers;
import io.foreshard.stack.soak.Keys;
import io.foreshard.stack.soak.RedisBenchmark;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A short run with everything real: each group is measured, and its reads come from the tier it is named for. */
@Tag("stack")
@Tag("release")
class SidecarBenchmarkIT {

    @TempDir
    private Path folder = Path.of("");

    @Test
    void a_quick_run_measures_every_group() throws Exception {
        Path out = folder.resolve("out.json");
        StringWriter said = new StringWriter();
        int code = new CommandLine(new SidecarBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setErr(new PrintWriter(said))
                .execute("--quick", "--connections", "10", "--out", out.toString());
        assertEquals(0, code, said.toString());
        JsonNode report = new ObjectMapper().readTree(out.toFile());
        for (String group : List.of("direct", "local", "redis", "home")) {
            for (String field : List.of("get_p1", "get_p16")) {
                assertTrue(report.path(group).path(field).asDouble() > 0, group + "." + field + " in " + report);
            }
            assertTrue(report.path(group).has("cpu_s_per_million_p1"), group);
            assertTrue(report.path(group).has("cpu_s_per_million_p16"), group);
        }
        for (String group : List.of("local", "redis", "home")) {
            assertTrue(report.path(group).path("hit_share").asDouble() > 0.94, group);
        }
        assertTrue(report.has("p99_added_ms"));
        double far = report.path("writes_far").path("set_p500_ms").asDouble();
        assertTrue(far >= 80, "500 writes to a home 80 ms away took " + far + " ms");
        for (String writes :
                List.of("writes_near", "writes_near_warm", "writes_near_durable", "writes_direct_durable")) {
            assertTrue(report.path(writes).path("set_p1_ms").asDouble() > 0, writes);
            assertTrue(report.path(writes).path("set_existing_p500_ms").asDouble() > 0, writes);
        }
    }

    @Test
    void ten_thousand_idle_connections_and_two_hundred_busy_ones_fit_into_a_small_heap() throws Exception {
        List<SocketChannel> idle = new ArrayList<>();
        try (Servers servers = new Servers(folder)) {
            SidecarDeployment deployment = new SidecarDeployment(servers, folder);
            Program sidecar = servers.opened(deployment.startSidecar(
                    Group.LOCAL, deployment.homePort(), "-Xmx192m", "-XX:+ExitOnOutOfMemoryError"));
            for (int i = 0; i < 10_000; i++) {
                idle.add(SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), sidecar.port())));
                ping(idle.get(i));
            }
            new Keys(sidecar.port(), 2_000).write();
            assertTrue(new RedisBenchmark(2_000, 200).get(sidecar.port(), 1, 20_000) > 0);
            for (int i = 0; i < idle.size(); i += 100) {
                ping(idle.get(i));
            }
        } finally {
            for (SocketChannel channel : idle) {
                channel.close();
            }
        }
    }

    private static void ping(SocketChannel channel) throws IOException {
        var _ = channel.write(ByteBuffer.wrap("PING\r\n".getBytes(US_ASCII)));
        ByteBuffer reply = ByteBuffer.allocate(7);
        while (reply.hasRemaining() && channel.read(reply) >= 0) {}
        assertEquals("+PONG\r\n", new String(reply.array(), US_ASCII));
    }
}
