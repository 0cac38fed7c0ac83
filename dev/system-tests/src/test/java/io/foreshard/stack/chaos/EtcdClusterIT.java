package io.foreshard.stack.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.TemporaryFolder;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A fault of {@code scripts/chaos} must leave etcd sound for the one that follows. */
class EtcdClusterIT {

    private static final String REFUSED = "refused";
    private static final Map<String, String> SMALL_QUOTA = Map.of("quota-backend-bytes", "8000000");

    @Test
    void aCrashRightAfterTheAlarmDoesNotPerformARefusedWrite() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("etcd-cluster-it");
                PortLease port = PortLease.take();
                EtcdServer server = EtcdServer.start(folder.resolve("etcd"), port.port(), SMALL_QUOTA)) {
            EtcdCluster cluster = new EtcdCluster(List.of(server.name()), name -> server.port());
            cluster.fill();
            try (EtcdClient client = connect(server)) {
                // With the ballast gone, no deletion changes a key after the refused write.
                client.change("delete the ballast", List.of(), Ops.delete(EtcdCluster.BALLAST));
                assertThrows(
                        ControlPlaneException.class,
                        () -> client.change("write", List.of(), Ops.put(REFUSED, EtcdKeys.bytes("1"))));
            }
            cluster.free();

            server.kill();
            server.restart();

            try (EtcdClient client = connect(server)) {
                assertEquals(Optional.empty(), client.find(REFUSED));
            }
        }
    }

    private static EtcdClient connect(EtcdServer server) {
        return EtcdClient.connect(
                EtcdOptions.of(List.of(URI.create(server.endpoint()))).withCallTimeout(Duration.ofSeconds(30)));
    }
}
