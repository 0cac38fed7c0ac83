package io.foreshard.controlplane.members;

import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.runtime.Leadership;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One leader among the processes that campaign under a name: the one that creates the key under its lease. The supervisor
 * calls {@link #campaign} regularly, and the task asks {@link #term} before each batch of work. Thread-safe; calls block.
 */
public final class Election implements Leadership {

    private final EtcdClient client;
    private final SessionLease lease;
    private final String key;
    private final String candidate;

    private volatile Term won = Term.NONE;
    private volatile long campaignedUnderLease;

    /**
     * @param leaseId under which it was won
     * @param number create-revision of the key: grows with every leader
     */
    private record Term(long leaseId, long number) {
        static final Term NONE = new Term(0, 0);
    }

    /**
     * @param name what is led, e.g. {@code shard-map-publisher}
     * @param candidate name of this process
     */
    public Election(EtcdClient client, SessionLease lease, String name, String candidate) {
        this.client = client;
        this.lease = lease;
        this.key = client.keys().election(name);
        this.candidate = candidate;
    }

    /** Leads from now on if nobody else does; answers whether this process leads. */
    @Override
    public boolean campaign() {
        OptionalLong leaseId = lease.id();
        if (leaseId.isEmpty()) {
            return false;
        }
        campaignedUnderLease = leaseId.getAsLong();
        long number = client.find(key)
                .map(stored -> termOf(stored, leaseId.getAsLong()))
                .orElseGet(() -> create(leaseId.getAsLong()));
        won = number == 0 ? Term.NONE : new Term(leaseId.getAsLong(), number);
        return number != 0;
    }

    /** A transaction that might write goes through Raft even if its comparison fails, so it is sent only while there is no leader. */
    private long create(long leaseId) {
        TxnResponse answer = client.await(client.transact(
                "campaign for " + key,
                List.of(Ops.unchanged(key, 0)),
                List.of(Ops.putUnderLease(key, Json.of("leader", candidate), leaseId)),
                List.of(Ops.get(key))));
        return answer.isSucceeded()
                ? answer.getHeader().getRevision()
                : Ops.found(answer, 0).map(stored -> termOf(stored, leaseId)).orElse(0L);
    }

    private static long termOf(KeyValue stored, long leaseId) {
        return stored.getLease() == leaseId ? stored.getCreateRevision() : 0;
    }

    /** The number of this process's term while it leads, by its own belief in the lease. */
    @Override
    public OptionalLong term() {
        Term term = won;
        OptionalLong leaseId = lease.id();
        boolean leads = term.number() != 0 && leaseId.isPresent() && leaseId.getAsLong() == term.leaseId();
        return leads ? OptionalLong.of(term.number()) : OptionalLong.empty();
    }

    /** The present leader. */
    public Optional<String> leader() {
        return client.find(key).map(stored -> Json.text(stored, "leader"));
    }

    /** It looks the key up, because a campaign or a resignation without an answer may have left one that this process does not know of. */
    @Override
    public void resign() {
        won = Term.NONE;
        long leaseId = campaignedUnderLease;
        client.find(key)
                .filter(stored -> leaseId != 0 && stored.getLease() == leaseId)
                .map(stored -> new Term(leaseId, stored.getCreateRevision()))
                .ifPresent(term -> client.change("resign from " + key, List.of(holds(term)), Ops.delete(key)));
    }

    /** True in a transaction only while this term lasts. */
    public Cmp holds() {
        return holds(won);
    }

    private Cmp holds(Term term) {
        return new Cmp(EtcdKeys.bytes(key), Cmp.Op.EQUAL, CmpTarget.createRevision(Math.max(term.number(), 1)));
    }
}
