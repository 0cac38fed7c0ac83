package io.foreshard.stack.upgrade;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.stack.LocalStack;
import java.util.List;

/**
 * Release 0.6 forgets ended keys in a deployment that it has created, but not in one that was upgraded to it. The run begins with the latter, so that the first
 * upgrade has to convert it under load. The second upgrade then finds one that forgets.
 */
final class Forgetting {

    private Forgetting() {}

    /** Gives an empty etcd a default rule of the first version, so that the {@code init} of release 0.6 takes the deployment for an upgraded one. */
    static void leaveOff(LocalStack stack) {
        ObjectNode rule = Json.object(1).put("base", 0);
        ArrayNode partitions = rule.putArray("partitions");
        stack.configuration().partitions().keySet().stream().sorted().forEach(id -> partitions.add(id.name()));
        try (EtcdClient etcd = connect(stack.configuration())) {
            var _ = etcd.change(
                    "write the default rule", List.of(), Ops.put(etcd.keys().rule(), Json.bytes(rule)));
        }
    }

    static boolean isOn(LocalStack stack) {
        try (EtcdClient etcd = connect(stack.configuration())) {
            return etcd.find(etcd.keys().forgetting()).isPresent();
        }
    }

    private static EtcdClient connect(ForeshardConfiguration configuration) {
        return EtcdClient.connect(ConfiguredEtcd.options(
                configuration.etcd(), configuration.controlPlaneRegions().get(0)));
    }
}
