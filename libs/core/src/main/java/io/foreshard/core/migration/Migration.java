package io.foreshard.core.migration;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.KeyPage;
import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * All that one executor knows of one attempt. Immutable; {@link MigrationProtocol#step} makes the next one.
 *
 * @param state the state it is in; finer grained than the record's, which is not written at every transition
 * @param record as it is in etcd, or, while it is being created or claimed, as it shall be
 * @param epoch of the attempt; 0 before the record exists
 * @param revision the mod-revision of the record as last seen; 0 before it exists
 * @param ticket number of the pending effect: an answer with another one came too late
 * @param attempt how often the pending effect was tried before; the shell waits the longer the higher it is
 * @param abortAt clock time after which it is aborted if it is not committed
 * @param cause of the latest transition
 * @param detail the cause in words; may be empty
 * @param abort is set when the migration turns to an abort
 */
public record Migration(
        Phase phase,
        MigrationState state,
        MigrationRecord record,
        long epoch,
        long revision,
        long ticket,
        int attempt,
        Instant stateSince,
        Instant phaseSince,
        Instant abortAt,
        Copy copy,
        Pause pause,
        Cause cause,
        String detail,
        AbortFacts abort) {

    /**
     * The copy at the target.
     *
     * @param snapshot the source's copy as last read; absent after a freeze if the target has all of it
     * @param asOfMillis clock time before it was read
     * @param arrived the latest version that this claim has seen the target take; 0 before the first
     * @param rounds how often it was sent
     * @param bytes how many bytes that were
     * @param shadowReads reads answered by the shadow, as last seen
     * @param promoted whether the demand became certain during probation
     * @param keys stand in for the snapshot in the migration of a customer
     */
    public record Copy(
            Optional<ItemSnapshot> snapshot,
            long asOfMillis,
            long arrived,
            int rounds,
            long bytes,
            long shadowReads,
            boolean promoted,
            CustomerCopy keys) {
        static final Copy NONE = new Copy(Optional.empty(), 0, 0, 0, 0, 0, false, CustomerCopy.NONE);

        /** What is left of a copy after the move. */
        static Copy counting(long bytes) {
            return new Copy(Optional.empty(), 0, 0, 0, bytes, 0, false, CustomerCopy.NONE);
        }

        Copy of(Optional<ItemSnapshot> source, long asOf, long reads) {
            return new Copy(source, asOf, arrived, rounds, bytes, reads, promoted, keys);
        }

        Copy of(Optional<ItemSnapshot> last) {
            return of(last, asOfMillis, shadowReads);
        }

        /** Bytes of the snapshot; 0 without one. */
        long size() {
            return snapshot.map(ItemSnapshot::bytes).orElse(0L);
        }

        /** @param version that the target holds now */
        Copy sent(long version) {
            return new Copy(snapshot, asOfMillis, version, rounds + 1, bytes + size(), shadowReads, promoted, keys);
        }

        /** One version, two contents: a store has forgotten writes. What the target has is worth nothing then. */
        Copy doubted() {
            return new Copy(snapshot, asOfMillis, 0, rounds, bytes, shadowReads, promoted, keys);
        }

        Copy read(KeyPage page, long asOf) {
            CustomerCopy next = new CustomerCopy(keys.position(), Optional.of(page), List.of());
            return new Copy(snapshot, asOf, arrived, rounds, bytes, shadowReads, promoted, next);
        }

        Copy written(KeyPosition reached) {
            long sent = keys.page().map(KeyPage::bytes).orElse(0L);
            CustomerCopy next = new CustomerCopy(reached, Optional.empty(), List.of());
            return new Copy(snapshot, asOfMillis, arrived, rounds + 1, bytes + sent, shadowReads, promoted, next);
        }

        Copy listed(List<ItemId> items) {
            CustomerCopy next = new CustomerCopy(keys.position(), Optional.empty(), items);
            return new Copy(snapshot, asOfMillis, arrived, rounds, bytes, shadowReads, promoted, next);
        }

        Copy certain() {
            return new Copy(snapshot, asOfMillis, arrived, rounds, bytes, shadowReads, true, keys);
        }
    }

    /**
     * The time in which writes were refused.
     *
     * @param since when the freeze was sent
     * @param length how long it took to the commit, or to the thaw
     */
    public record Pause(Optional<Instant> since, Optional<Duration> length) {
        static final Pause NONE = new Pause(Optional.empty(), Optional.empty());

        Pause begun(Instant now) {
            return since.isPresent() ? this : new Pause(Optional.of(now), Optional.empty());
        }

        Pause ended(Instant now) {
            return length.isPresent() ? this : new Pause(since, since.map(start -> Duration.between(start, now)));
        }
    }

    public PartitionId source() {
        return record.sourceHome().partition();
    }

    public PartitionId target() {
        return record.target();
    }

    /** What its commands carry. */
    public Fence fence() {
        return new Fence(epoch, record.claim());
    }

    /** Whether it cuts over as soon as the copy is verified. A shadow of rows answers no reads, so there is nothing to wait for. */
    public boolean isCertain() {
        return record.verdict() == Verdict.CONFIDENT
                || copy.promoted()
                || copy.snapshot().filter(ItemSnapshot::isOfRows).isPresent();
    }

    /** Whether a stored record is this attempt in this claim, whatever its state. */
    public boolean owns(StoredRecord stored) {
        return stored.record().migrationId().equals(record.migrationId())
                && stored.record().claim() == record.claim()
                && stored.record().executor().equals(record.executor())
                && (epoch == 0 || epoch == stored.epoch());
    }

    Migration holding(StoredRecord stored) {
        return with(stored.record(), stored.epoch(), stored.revision(), abortAt, copy, pause);
    }

    Migration with(MigrationRecord changed) {
        return with(changed, epoch, revision, abortAt, copy, pause);
    }

    Migration with(Copy changed) {
        return with(record, epoch, revision, abortAt, changed, pause);
    }

    Migration with(Pause changed) {
        return with(record, epoch, revision, abortAt, copy, changed);
    }

    Migration abortingAt(Instant changed) {
        return with(record, epoch, revision, changed, copy, pause);
    }

    private Migration with(
            MigrationRecord newRecord,
            long newEpoch,
            long newRevision,
            Instant newAbortAt,
            Copy newCopy,
            Pause newPause) {
        return new Migration(
                phase,
                state,
                newRecord,
                newEpoch,
                newRevision,
                ticket,
                attempt,
                stateSince,
                phaseSince,
                newAbortAt,
                newCopy,
                newPause,
                cause,
                detail,
                abort);
    }

    Migration with(AbortFacts changed) {
        return new Migration(
                phase,
                state,
                record,
                epoch,
                revision,
                ticket,
                attempt,
                stateSince,
                phaseSince,
                abortAt,
                copy,
                pause,
                cause,
                detail,
                changed);
    }

    Migration again(String why) {
        return new Migration(
                phase,
                state,
                record,
                epoch,
                revision,
                ticket + 1,
                attempt + 1,
                stateSince,
                phaseSince,
                abortAt,
                copy,
                pause,
                cause,
                why,
                abort);
    }

    /** In another phase, with a new ticket. */
    Migration entering(Phase to, Instant now, Cause why, String words) {
        MigrationState next = to.state().orElse(state);
        boolean checking = phase == Phase.CHECKING || to == Phase.CHECKING;
        return new Migration(
                to,
                next,
                record,
                epoch,
                revision,
                ticket + 1,
                checking ? attempt + 1 : 0,
                next == state ? stateSince : now,
                now,
                abortAt,
                copy,
                pause,
                why,
                words,
                abort);
    }
}
