package io.foreshard.controlplane.migrations;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.core.ItemId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Which executor works on an item's migration: a key under the lease of its executor. For liveness only, safety comes from claims
 * and fences. Thread-safe; calls block.
 */
public final class LockClaims {

    private final EtcdClient client;
    private final EtcdKeys keys;
    private final SessionLease lease;
    private final String executor;

    /** @param executor name of this process, unique among the executors */
    public LockClaims(EtcdClient client, SessionLease lease, String executor) {
        this.client = client;
        this.keys = client.keys();
        this.lease = lease;
        this.executor = executor;
    }

    /** What came of {@link #tryClaim}. */
    public sealed interface Claim {

        /** This process holds it as long as it holds the lease. */
        record Held(long leaseId) implements Claim {}

        record HeldBy(String executor) implements Claim {}
    }

    /**
     * Takes the lock if nobody else has it; one that this process took under an earlier lease is renewed.
     *
     * @throws ControlPlaneException LEASE_LOST if this process holds no lease
     */
    public Claim tryClaim(ItemId item) {
        long leaseId = lease.require();
        String key = keys.lock(item);
        TxnResponse answer = put(key, leaseId, 0);
        if (answer.isSucceeded()) {
            return new Claim.Held(leaseId);
        }
        Optional<KeyValue> stored = Ops.found(answer, 0);
        Optional<String> holder = stored.map(LockClaims::holder);
        if (holder.isPresent() && !holder.get().equals(executor)) {
            return new Claim.HeldBy(holder.get());
        }
        long revision = stored.map(KeyValue::getModRevision).orElse(0L);
        return put(key, leaseId, revision).isSucceeded() ? new Claim.Held(leaseId) : tryOnce(item);
    }

    /** Somebody took or freed it in between: what is there now decides, and a free lock is for the next attempt. */
    private Claim tryOnce(ItemId item) {
        return new Claim.HeldBy(holder(item).orElse("nobody, but it was taken a moment ago"));
    }

    /** Gives the lock back if this process holds it. A late call can free a later lock, which only leads to a takeover with a higher claim. Does not block. */
    public CompletableFuture<?> release(ItemId item) {
        return client.transact("release the lock of " + item, List.of(isOwn(item)), List.of(giveBack(item)), List.of());
    }

    Op read(ItemId item) {
        return Ops.get(keys.lock(item));
    }

    /**
     * That the lock is as it was read, if this process may take it: nobody held it, or this process did, perhaps before it was restarted.
     *
     * @param read answer to {@link #read}
     */
    Optional<Cmp> isStillFree(ItemId item, Optional<KeyValue> read) {
        boolean free = read.isEmpty() || holderOrUnknown(read.get()).equals(executor);
        long revision = read.map(KeyValue::getModRevision).orElse(0L);
        return free ? Optional.of(Ops.unchanged(keys.lock(item), revision)) : Optional.empty();
    }

    /** Takes the lock, where it {@link #isStillFree}. @throws ControlPlaneException LEASE_LOST if this process holds no lease */
    Op take(ItemId item) {
        return Ops.putUnderLease(keys.lock(item), value(), lease.require());
    }

    /** That this process holds the lock. */
    Cmp isOwn(ItemId item) {
        return new Cmp(EtcdKeys.bytes(keys.lock(item)), Cmp.Op.EQUAL, CmpTarget.value(value()));
    }

    /** Gives the lock back, where it {@link #isOwn}. */
    Op giveBack(ItemId item) {
        return Ops.delete(keys.lock(item));
    }

    private ByteSequence value() {
        return Json.of("executor", executor);
    }

    /** The executor that holds the lock now. */
    public Optional<String> holder(ItemId item) {
        return client.find(keys.lock(item)).map(LockClaims::holder);
    }

    /** The holder of each lock at a revision that etcd still keeps. */
    public Map<ItemId, String> holders(long revision) {
        var locks = PagedRange.of(keys.locks(), revision).readInto(client, new ArrayList<>());
        return client.await(locks).entries().stream()
                .collect(Collectors.toMap(
                        stored -> ItemId.parse(EtcdKeys.afterBucket(EtcdKeys.text(stored.getKey()), keys.locks())),
                        LockClaims::holderOrUnknown));
    }

    private TxnResponse put(String key, long leaseId, long expectedRevision) {
        return client.await(client.transact(
                "take the lock " + key,
                List.of(Ops.unchanged(key, expectedRevision)),
                List.of(Ops.putUnderLease(key, value(), leaseId)),
                List.of(Ops.get(key))));
    }

    /** A lock that a newer release wrote is one all the same. */
    private static String holderOrUnknown(KeyValue stored) {
        try {
            return holder(stored);
        } catch (ControlPlaneException e) {
            return "";
        }
    }

    private static String holder(KeyValue stored) {
        return Json.text(stored, "executor");
    }
}
