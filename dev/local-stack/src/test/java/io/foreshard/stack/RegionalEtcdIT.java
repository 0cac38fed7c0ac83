package io.foreshard.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.servers.Await;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.proxy.LinkState;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs only the etcd members and the proxy of a stack. */
class RegionalEtcdIT {

    private static final Region NEAR = new Region("us-east");
    private static final Region FAR = new Region("ap-northeast");
    private static final Await PATIENTLY = Await.atMost(Duration.ofMinutes(2));

    /** A write needs a second member, and the nearest one is this far from ap-northeast. */
    private static final Duration TO_NEAREST_PEER = Duration.ofMillis(148);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void a_member_waits_for_its_distant_peers_and_commits_nothing_while_its_region_is_cut_off() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("regional-etcd-it");
                StackPlan plan = new StackPlan(
                        StackOptions.defaults(folder.path()).with(stack -> stack.etcdPerRegion = true), Map.of());
                Stages stages = new Stages(Progress.SILENT, component -> {})) {
            RunFolder.prepare(plan.runFolder, false);
            ForeshardConfiguration configuration = StackConfiguration.write(plan);
            stages.start(new Components(plan, () -> Release.CURRENT)
                    .servers().stream()
                            .filter(server -> server.name().matches("proxy|etcd.*"))
                            .toList());
            assertDelayed(configuration);

            ProxyClient proxy = new ProxyClient(plan.proxyControlPort);
            plan.links.stream()
                    .filter(link -> link.from().equals(FAR.name()) != link.to().equals(FAR.name()))
                    .forEach(link -> proxy.setState(link.name(), LinkState.CUT));
            assertFalse(writes(configuration, FAR));
            PATIENTLY.until("the majority writes", () -> writes(configuration, NEAR));
            assertFalse(writes(configuration, FAR), "its streams have timed out, and it must find no other way");

            proxy.openAll();
            PATIENTLY.until("the member is back", () -> writes(configuration, FAR));
        }
    }

    private void assertDelayed(ForeshardConfiguration configuration) {
        PATIENTLY.until("a first write", () -> writes(configuration, FAR));
        long start = System.nanoTime();
        PATIENTLY.until("a second write", () -> writes(configuration, FAR));
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        assertTrue(took.compareTo(TO_NEAREST_PEER) >= 0, took.toString());
    }

    private boolean writes(ForeshardConfiguration configuration, Region region)
            throws IOException, InterruptedException {
        List<Endpoint> members = configuration.etcd().endpointsFrom(region);
        assertEquals(1, members.size());
        HttpRequest put = HttpRequest.newBuilder(URI.create("http://" + members.get(0) + "/v3/kv/put"))
                .timeout(Duration.ofSeconds(5))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\": \"YQ==\"}"))
                .build();
        try {
            return http.send(put, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (HttpTimeoutException unanswered) {
            return false;
        }
    }
}
