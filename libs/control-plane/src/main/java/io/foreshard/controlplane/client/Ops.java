package io.foreshard.controlplane.client;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.List;
import java.util.Optional;

/** The parts of a transaction and of its answer, for keys that are text. */
public final class Ops {

    private Ops() {}

    public static Op get(String key) {
        return Op.get(EtcdKeys.bytes(key), GetOption.DEFAULT);
    }

    public static Op put(String key, ByteSequence value) {
        return Op.put(EtcdKeys.bytes(key), value, PutOption.DEFAULT);
    }

    public static Op putUnderLease(String key, ByteSequence value, long leaseId) {
        return Op.put(
                EtcdKeys.bytes(key),
                value,
                PutOption.builder().withLeaseId(leaseId).build());
    }

    public static Op delete(String key) {
        return Op.delete(EtcdKeys.bytes(key), DeleteOption.DEFAULT);
    }

    /** A transaction within a transaction, which succeeds or fails by itself. */
    public static Op nested(List<Cmp> compares, List<Op> changes, List<Op> otherwise) {
        return Op.txn(compares.toArray(Cmp[]::new), changes.toArray(Op[]::new), otherwise.toArray(Op[]::new));
    }

    public static Optional<KeyValue> first(GetResponse answer) {
        return answer.getKvs().stream().findFirst();
    }

    /** An absent key has the mod-revision 0. */
    public static Cmp unchanged(String key, long modRevision) {
        return new Cmp(EtcdKeys.bytes(key), Cmp.Op.EQUAL, CmpTarget.modRevision(modRevision));
    }

    /** @param read position among the reads of the transaction */
    public static Optional<KeyValue> found(TxnResponse answer, int read) {
        return first(answer.getGetResponses().get(read));
    }
}
