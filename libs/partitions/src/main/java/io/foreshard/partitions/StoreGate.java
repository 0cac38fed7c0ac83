package io.foreshard.partitions;

import io.foreshard.core.recovery.GateState;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a process from using a store that it has reason to doubt. Every new connection shows its proof here, and every call passes here after it has got its
 * connection, which costs it two reads of fields. The gate closes by itself, and only {@link #admit} opens it. It travels in the {@link PartitionOptions},
 * so all pools of a process for one partition share it. {@link GateState} has its rules. Thread-safe.
 *
 * <p>A store that lacks a step of {@code foreshard init} is refused whatever that state says. It is audited and fenced like any other meanwhile, so
 * that an old backup gives no customer a second home.
 */
public final class StoreGate {

    /** Continues a sentence that begins with the partition. */
    public static final String LACKS_STEP = "lacks a step of this release; run foreshard init";

    private static final String IN_AUDIT = "has restarted or was replaced, and is being compared with the shard map";

    private final PartitionOptions options;
    private final Runnable onDoubt;
    private final @Nullable Runnable beforeUse;
    private final List<Runnable> pools = new CopyOnWriteArrayList<>();
    private volatile @Nullable Closed closed;
    private volatile @Nullable Thread examiner;
    private volatile GateState state;
    private volatile boolean lacksStep;

    /** The cause of the failure of a call that the gate has stopped. Nothing was sent. */
    public static final class Closed extends Exception {
        private static final long serialVersionUID = 1L;
        private final boolean needsOperator;

        private Closed(String why, boolean needsOperator) {
            super(why, null, false, false);
            this.needsOperator = needsOperator;
        }

        public boolean needsOperator() {
            return needsOperator;
        }
    }

    /** @param onDoubt is called when a new connection has closed the gate; it must not block */
    public StoreGate(PartitionOptions options, Runnable onDoubt) {
        this(options, onDoubt, null);
    }

    private StoreGate(PartitionOptions options, Runnable onDoubt, @Nullable Runnable beforeUse) {
        this.options = options;
        this.onDoubt = onDoubt;
        this.beforeUse = beforeUse;
        this.state = GateState.initial(options.id());
    }

    /**
     * Returns a gate for a program that has no task to examine the store. Its connections show no proof, because they may be those of the tables' owner,
     * who need not have the right to read the stamp.
     *
     * @param beforeUse runs on the thread of every call before it passes; it may block, and stops the call by closing the gate or by throwing
     */
    public static StoreGate onDemand(PartitionOptions options, Runnable beforeUse) {
        return new StoreGate(options, () -> {}, beforeUse);
    }

    /** Returns whether every new connection has to show its proof to {@link #observe}. */
    public boolean observesConnections() {
        return beforeUse == null;
    }

    /** @param evictConnections is called when a connection of any pool has reached another server that is in doubt; it must not block */
    public void addPool(Runnable evictConnections) {
        pools.add(evictConnections);
    }

    public void removePool(Runnable evictConnections) {
        pools.remove(evictConnections);
    }

    /**
     * Takes the proof of a new connection. A server passes if its stamp says that it needs no audit, and is not older than what this process has seen.
     *
     * @return whether it is another server than before and in doubt, so that the older connections should be given up
     */
    public boolean observe(StoreProof proof) {
        boolean isInDoubt = closeIfInDoubt(proof);
        if (isInDoubt) {
            pools.forEach(Runnable::run);
        }
        return isInDoubt;
    }

    private synchronized boolean closeIfInDoubt(StoreProof proof) {
        long changesBefore = state.changes();
        lacksStep = proof.lacksStep();
        state = state.observing(proof);
        if (state.changes() == changesBefore) {
            return false;
        }
        delay(IN_AUDIT);
        onDoubt.run();
        return true;
    }

    /** Returns whether this process alone knows nothing against the store. */
    public boolean isPlausible(StoreProof proof) {
        return state.isPlausible(proof);
    }

    /** @throws StoreException if the gate is closed, and this is not the thread that examines the store */
    public void requireOpen() {
        if (beforeUse != null) {
            beforeUse.run();
        }
        Closed reason = reason();
        if (reason != null && !isExaminingThread()) {
            throw options.failure(
                    reason.needsOperator ? StoreException.Code.BROKEN : StoreException.Code.OVERLOADED,
                    String.valueOf(reason.getMessage()),
                    reason);
        }
    }

    public boolean isExaminingThread() {
        return Thread.currentThread().equals(examiner);
    }

    /** Runs work whose blocking calls pass although the gate is closed. One thread at a time may do so. */
    public void examine(Runnable work) {
        examiner = Thread.currentThread();
        try {
            work.run();
        } finally {
            examiner = null;
        }
    }

    /** Keeps the reason for which an earlier audit could not end. */
    public synchronized void closeForAudit() {
        Closed reason = closed;
        if (reason == null || reason.needsOperator) {
            delay(IN_AUDIT);
        }
    }

    /**
     * Closes the gate for an audit that cannot end at present. Callers may still try again.
     *
     * @param why continues a sentence that begins with the partition
     */
    public synchronized void delay(String why) {
        closed = new Closed(why, false);
        state = state.closedForAudit();
    }

    /** @param why continues a sentence that begins with the partition */
    public synchronized void refuse(String why) {
        closed = new Closed(why, true);
        state = state.refusing();
    }

    /** Returns a number that grows whenever a connection reaches another server that is in doubt. */
    public synchronized long changes() {
        return state.changes();
    }

    /** Opens the gate, unless a connection has reached yet another server since {@link #changes} returned this number. */
    public synchronized void admit(StoreProof proof, long changesBefore) {
        state = state.admitting(proof, changesBefore);
        if (state.isOpen()) {
            lacksStep = proof.lacksStep();
            closed = null;
        }
    }

    /** Returns the latest proof that has passed. */
    public Optional<StoreProof> admitted() {
        return state.admitted();
    }

    /** Returns whether the latest proof has shown that the store lacks a step of {@code foreshard init}. */
    public boolean lacksStep() {
        return lacksStep;
    }

    public GateState state() {
        return state;
    }

    public Optional<Closed> closed() {
        return Optional.ofNullable(reason());
    }

    /** Reads the fields in the reverse order of {@link #admit}, so that no call slips through. */
    private @Nullable Closed reason() {
        Closed reason = closed;
        return reason == null && lacksStep ? new Closed(LACKS_STEP, true) : reason;
    }
}
