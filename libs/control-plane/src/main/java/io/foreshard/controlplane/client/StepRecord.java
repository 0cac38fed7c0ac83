package io.foreshard.controlplane.client;

import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.foreshard.core.keys.KeyLayout;
import java.util.List;
import java.util.Optional;

/** Says how many of the numbered steps of {@code foreshard init} the data in etcd has taken. The number only grows. Thread-safe; calls block. */
public record StepRecord(EtcdClient client) {

    /** The number of steps that this release knows, and needs. */
    public static final int LATEST = 7;

    /** The field of {@link EtcdKeys#keyLayout}. That conversion has no number, because the processes start without it. */
    public static final String LAYOUT = "layout";

    private static final String STEP = "step";

    /** Returns the writes that a new deployment makes together with its default rule, since it has nothing to convert. */
    public List<Op> ofNewDeployment() {
        return List.of(
                put(LATEST),
                Ops.put(client.keys().forgetting(), Json.bytes(Json.object())),
                Ops.put(client.keys().keyLayout(), Json.of(LAYOUT, KeyLayout.CURRENT.name())));
    }

    public long reached() {
        return number(client.find(client.keys().initStep()));
    }

    /** Returns false for an etcd without a default rule, which holds no deployment yet, or has lost it. */
    public boolean lacksStep() {
        return client.find(client.keys().rule()).isPresent() && reached() < LATEST;
    }

    /** @throws ControlPlaneException if a step is missing, or etcd does not answer */
    public void requireAll() {
        if (lacksStep()) {
            throw new ControlPlaneException(
                    ControlPlaneException.Code.BROKEN, "etcd lacks a step of this release; run foreshard init");
        }
    }

    /** Records a step that is complete, unless etcd has a later one. */
    public void record(int step) {
        String key = client.keys().initStep();
        for (Optional<KeyValue> held = client.find(key); number(held) < step; held = client.find(key)) {
            var _ = client.change(
                    "record step " + step,
                    List.of(Ops.unchanged(
                            key, held.map(KeyValue::getModRevision).orElse(0L))),
                    put(step));
        }
    }

    private Op put(int step) {
        return Ops.put(client.keys().initStep(), Json.of(STEP, step));
    }

    private static long number(Optional<KeyValue> stored) {
        return stored.map(entry -> Json.number(entry, STEP)).orElse(0L);
    }
}
