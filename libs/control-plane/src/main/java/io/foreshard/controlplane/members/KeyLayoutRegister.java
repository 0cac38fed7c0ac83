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

    /**
     * Returns false if a later conversion has begun, the key rules have changed, or a sidecar of release 0.6 has joined. What an earlier conversion has left
     * stays recorded, since a sidecar without etcd may still be using it.
     */
    public boolean finish(Conversion conversion, UnconvertedItems left) {
        long pages = LongStream.iterate(0, page -> client.find(keyOfPage(page)).isPresent(), page -> page + 1)
                .count();
        for (String page : left.without(read(pages)).pages()) {
            // Once a later conversion has begun, this fails like the last step.
            var _ = client.change(
                    "record the keys that were not converted",
                    List.of(Ops.unchanged(key(), conversion.revision())),
                    Ops.put(keyOfPage(pages++), Json.of(HASHES, page)));
        }
        KeyLayout result = pages == 0 ? KeyLayout.CURRENT : KeyLayout.MIXED;
        ObjectNode value = Json.object().put(StepRecord.LAYOUT, result.name()).put(PAGES, pages);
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
        return client.find(key())
                .filter(held -> held.getModRevision() == layoutRevision)
                .map(held -> read(Json.number(held, PAGES)));
    }

    /** A page never changes once it is written. */
    private UnconvertedItems read(long pages) {
        return new UnconvertedItems(LongStream.range(0, pages)
                .mapToObj(this::keyOfPage)
                .map(key -> client.find(key).orElseThrow(() -> new IllegalStateException("etcd lacks the key " + key)))
                .flatMapToLong(page -> UnconvertedItems.hashesIn(Json.text(page, HASHES))));
    }

    private String keyOfPage(long page) {
        return client.keys().unconvertedItems() + page;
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
