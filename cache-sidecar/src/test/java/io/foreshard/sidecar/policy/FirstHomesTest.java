package io.foreshard.sidecar.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FirstHomesTest {

    private static final Region EU = new Region("eu");
    private static final Region US = new Region("us");
    private static final PartitionId FORBIDDEN = new PartitionId("us-1");
    private static final PartitionId ALLOWED = new PartitionId("eu-1");

    /** An item that was deleted, and may not be created again where it was. */
    private static final FirstHomes.Homeless DELETED = new FirstHomes.Homeless(
            new ItemId("de-1", "x"),
            new OperatorPolicy("german", "de-*", "*", Set.of(EU), null, false, null, null),
            new Home(FORBIDDEN, 1),
            7);

    @Test
    void a_request_that_kafka_did_not_take_is_sent_again_with_the_next_write() throws Exception {
        BlockingQueue<PartitionId> sent = new ArrayBlockingQueue<>(2);
        Topology topology = new Topology(
                List.of(EU, US), Map.of(EU, Map.of(US, Duration.ofMillis(80))), Map.of(FORBIDDEN, US, ALLOWED, EU));
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                EtcdClient unused = EtcdClient.open(
                        EtcdOptions.of(List.of(URI.create("http://127.0.0.1:" + silent.getLocalPort()))));
                FirstHomes homes = new FirstHomes(
                        US,
                        new AllowedHomes(topology),
                        new CustomerAssignments(unused, Map.of()),
                        Map.of(),
                        (trigger, item, from, to, reason, ifFailed) -> {
                            ifFailed.accept(new IllegalStateException("not authorized"));
                            sent.add(to);
                        },
                        PartitionChooser.ignoringStates(topology))) {
            homes.find(DELETED);
            assertEquals(ALLOWED, sent.poll(60, TimeUnit.SECONDS));
            homes.find(DELETED);
            assertEquals(ALLOWED, sent.poll(60, TimeUnit.SECONDS));
        }
    }
}
