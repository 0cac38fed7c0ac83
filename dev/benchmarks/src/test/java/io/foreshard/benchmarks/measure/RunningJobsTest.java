package io.foreshard.benchmarks.measure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RunningJobsTest {

    /** Flink answers a question for any other metric with an empty list. */
    private static final Map<String, String> ANSWERS = Map.of(
            "/jobs/overview",
            "{\"jobs\": [{\"jid\": \"j\", \"name\": \"analyzer\", \"state\": \"RUNNING\"}]}",
            "/jobs/j",
            "{\"vertices\": [{\"id\": \"v\", \"name\": \"item analysis\"}]}",
            "/jobs/j/vertices/v/subtasks/metrics?agg=sum&get=item_analysis.scores",
            "[{\"id\": \"item_analysis.scores\", \"sum\": 0.0}]");

    @Test
    void aMissingCounterIsNotACountOfZero() throws Exception {
        HttpServer flink = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        flink.createContext("/", exchange -> {
            byte[] body = ANSWERS.getOrDefault(exchange.getRequestURI().toString(), "[]")
                    .getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        flink.start();
        try {
            RunningJobs jobs = new RunningJobs(flink.getAddress().getPort(), Duration.ZERO);
            assertEquals(0, jobs.countOfAnalyzer("scores"));
            Exception missing = assertThrows(IllegalStateException.class, () -> jobs.countOfAnalyzer("renamed"));
            assertTrue(missing.toString().contains("could not read the analyzer's counter 'renamed'"));
        } finally {
            flink.stop(0);
        }
    }
}
