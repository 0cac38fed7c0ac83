package io.foreshard.controlplane.members;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.controlplane.members.KeyRuleRegister.Registered;
import io.foreshard.core.keys.KeyLayout;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Changes the {@link KeyLayout}, which {@link KeyRuleRegister} reads. A sidecar uses former items only under a permit. It gets that only while the layout is
 * FORMER, and a conversion ends that layout before it waits for the permits, so the two never overlap. Thread-safe; calls block.
 */
public record KeyLayoutRegister(EtcdClient client) {

    private static final String PAGES = "pages";
    private static final String HASHES = "hashes";

    /** A conversion that has begun. */
    public record Conversion(Registered seen, long revision) {}

    /** Lets the sidecars use the former items, unless a conversion has ever begun. */
    public void keepFormer() {
        var _ = client.change("keep the former items of keys", List.of(Ops.unchanged(key(), 0)), put(KeyLayout.FORMER));
    }

    /** Has the sidecars refuse the keys. Returns empty if a sidecar has joined since {@code seen} was read, or the layout has changed. */
    public Optional<Conversion> begin(Registered seen) {
        Optional<KeyValue> held = client.find(key());
        if (!held.map(KeyLayoutRegister::layoutOf).equals(seen.recordedLayout())) {
            return Optional.empty();
        }
        TxnResponse answer = client.change(
                "begin the conversion of keys",
                List.of(
                        Ops.unchanged(client.keys().keyRules(), seen.revision()),
                        Ops.unchanged(key(), held.map(KeyValue::getModRevision).orElse(0L))),
                new KeyRuleRegister(client).put(seen.rules(), true),
                put(KeyLayout.CHANGING));
        return answer.isSucceeded()
                ? Optional.of(new Conversion(seen, answer.getHeader().getRevision()))
                : Optional.empty();
    }

    /** Returns false if a later conversion has begun, the key rules have changed, or a sidecar of release 0.6 has joined. */
    public boolean finish(Conversion conversion, UnconvertedItems left) {
        List<String> pages = left.pages();
        for (int page = 0; page < pages.size(); page++) {
            // Once a later conversion has begun, this fails like the last step.
            var _ = client.change(
                    "record the keys that were not converted",
                    List.of(Ops.unchanged(key(), conversion.revision())),
                    Ops.put(client.keys().unconvertedItems() + page, Json.of(HASHES, pages.get(page))));
        }
        KeyLayout result = pages.isEmpty() ? KeyLayout.CURRENT : KeyLayout.MIXED;
        ObjectNode value = Json.object().put(StepRecord.LAYOUT, result.name()).put(PAGES, pages.size());
        KeyRuleRegister rules = new KeyRuleRegister(client);
        return rules.read().rules().equals(conversion.seen().rules())
                && client.change(
                                "end the conversion of keys",
                                List.of(Ops.unchanged(key(), conversion.revision())),
                                Ops.put(key(), Json.bytes(value)))
                        .isSucceeded()
                && rules.read().layout() == result;
    }

    /** Returns what the conversion has left that ended at this {@link Registered#layoutRevision}, or empty if the layout has changed since. */
    public Optional<UnconvertedItems> unconverted(long layoutRevision) {
        Supplier<Optional<KeyValue>> unchanged =
                () -> client.find(key()).filter(held -> held.getModRevision() == layoutRevision);
        return unchanged
                .get()
                .map(held -> new UnconvertedItems(
                        LongStream.range(0, Json.number(held, PAGES)).flatMap(this::hashesOfPage)))
                .filter(_ -> unchanged.get().isPresent());
    }

    private LongStream hashesOfPage(long page) {
        String key = client.keys().unconvertedItems() + page;
        return UnconvertedItems.hashesIn(Json.text(
                client.find(key).orElseThrow(() -> new IllegalStateException("etcd lacks the key " + key)), HASHES));
    }

    /** Returns whether the holder of this lease may use former items until the lease ends. */
    public boolean takePermit(long leaseId) {
        return client.find(key())
                .filter(held -> layoutOf(held) == KeyLayout.FORMER)
                .filter(held -> client.change(
                                "use the former items of keys",
                                List.of(Ops.unchanged(key(), held.getModRevision())),
                                Ops.putUnderLease(permit(leaseId), Json.bytes(Json.object()), leaseId))
                        .isSucceeded())
                .isPresent();
    }

    public void releasePermit(long leaseId) {
        var _ = client.change("stop using the former items of keys", List.of(), Ops.delete(permit(leaseId)));
    }

    public int permits() {
        return client.list(client.keys().formerItemUsers()).size();
    }

    private String permit(long leaseId) {
        return client.keys().formerItemUsers() + Long.toHexString(leaseId);
    }

    private String key() {
        return client.keys().keyLayout();
    }

    private Op put(KeyLayout layout) {
        return Ops.put(key(), Json.of(StepRecord.LAYOUT, layout.name()));
    }

    static KeyLayout layoutOf(KeyValue stored) {
        return Json.read(stored, node -> KeyLayout.valueOf(Json.text(node, StepRecord.LAYOUT)));
    }
}
