package io.foreshard.controlplane.shardmap;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.WatchedKeys;
import io.foreshard.core.DefaultRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Says whether the stores of a deployment forget keys that have ended. It is never switched off again. Thread-safe; calls block.
 *
 * <p>Forgetting is safe only without processes of releases up to 0.5. They all need the default rule in order to start, so from the switch on, the rule has a
 * version that they refuse.
 */
public record ForgettingSwitch(EtcdClient client) {

    public boolean isOn() {
        return client.find(client.keys().forgetting()).isPresent();
    }

    public void turnOn() {
        while (!isOn()) {
            String ruleKey = client.keys().rule();
            Optional<KeyValue> rule = client.find(ruleKey);
            List<Op> writes = new ArrayList<>();
            writes.add(Ops.put(client.keys().forgetting(), Json.bytes(Json.object())));
            rule.map(MapCodec::rule).ifPresent(same -> writes.add(Ops.put(ruleKey, MapCodec.reencodeRule(same))));
            var unused = client.change(
                    "start forgetting",
                    List.of(Ops.unchanged(
                            ruleKey, rule.map(KeyValue::getModRevision).orElse(0L))),
                    writes.toArray(Op[]::new));
        }
    }

    /**
     * Encodes a new default rule in the version that the switch demands. Read the present rule first and write only if it is unchanged, so that the switch cannot
     * be turned on in between.
     */
    public ByteSequence encodeRule(DefaultRule rule, long epochBase) {
        return MapCodec.encodeRule(rule, epochBase, isOn());
    }

    /** Follows the switch, which is on if the snapshot has a value. The caller closes the result. */
    public WatchedKeys<Boolean> watch() {
        return new WatchedKeys<>(client, client.keys().forgetting(), stored -> true, snapshot -> {});
    }
}
