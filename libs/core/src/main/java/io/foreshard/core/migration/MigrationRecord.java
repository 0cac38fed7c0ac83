package io.foreshard.core.migration;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.time.Instant;
import java.util.Optional;

/**
 * The durable truth about one migration attempt, one key in etcd. Immutable; a change is a compare-and-swap on the
 * mod-revision. The epoch of the attempt is the create-revision of the key and so not a field.
 *
 * @param migrationId name of the request
 * @param sourceHome the home it was planned against: the map must still name it when the record is made and at the commit
 * @param claim number of the executor's claim; a takeover raises it by one
 * @param executor the holder of the claim
 * @param finalVersion version at which writes were frozen; 0 before
 * @param deadline clock time after which it must not start, or, on probation, be aborted
 * @param predictedArrival clock time of the first predicted access from the target's region
 * @param stateSince clock time of the latest transition
 * @param cause stable code of the latest transition's cause
 * @param origin why it was requested
 * @param dropsShadow whether it is being aborted only because its shadow was not needed; every executor then reports the same outcome
 * @param isOfCustomer whether it moves all keys that live at the customer's home. The item is then {@link ItemId#WHOLE_CUSTOMER}, which a key may be named too
 */
public record MigrationRecord(
        String migrationId,
        ItemId item,
        Home sourceHome,
        PartitionId target,
        MigrationState state,
        long claim,
        String executor,
        long finalVersion,
        Verdict verdict,
        Instant createdAt,
        Instant deadline,
        Optional<Instant> predictedArrival,
        Instant stateSince,
        String cause,
        Optional<String> group,
        Optional<String> reverses,
        Origin origin,
        boolean dropsShadow,
        boolean isOfCustomer) {
    public MigrationRecord {
        if (claim < 1) {
            throw new IllegalArgumentException("claim " + claim + ": expected at least 1");
        }
        if (sourceHome.partition().equals(target)) {
            throw new IllegalArgumentException("source and target are both " + target);
        }
    }

    /** Creates the record of a single item that does not drop its shadow. */
    public MigrationRecord(
            String migrationId,
            ItemId item,
            Home sourceHome,
            PartitionId target,
            MigrationState state,
            long claim,
            String executor,
            long finalVersion,
            Verdict verdict,
            Instant createdAt,
            Instant deadline,
            Optional<Instant> predictedArrival,
            Instant stateSince,
            String cause,
            Optional<String> group,
            Optional<String> reverses,
            Origin origin) {
        this(
                migrationId,
                item,
                sourceHome,
                target,
                state,
                claim,
                executor,
                finalVersion,
                verdict,
                createdAt,
                deadline,
                predictedArrival,
                stateSince,
                cause,
                group,
                reverses,
                origin,
                false,
                false);
    }

    /** The same attempt after a transition. */
    public MigrationRecord moved(MigrationState to, String why, Instant now) {
        return with(to, claim, executor, finalVersion, now, why, dropsShadow);
    }

    /** The same attempt in the hands of another executor, its claim raised by one. */
    public MigrationRecord claimedBy(String successor) {
        return with(state, claim + 1, successor, finalVersion, stateSince, cause, dropsShadow);
    }

    /** The same attempt, its writes frozen at this version. */
    public MigrationRecord frozenAt(long version) {
        return with(state, claim, executor, version, stateSince, cause, dropsShadow);
    }

    /** Returns this record as that of the customer's keys, which have no probation. */
    public MigrationRecord ofCustomer() {
        return new MigrationRecord(
                migrationId,
                item,
                sourceHome,
                target,
                state,
                claim,
                executor,
                finalVersion,
                Verdict.CONFIDENT,
                createdAt,
                deadline,
                predictedArrival,
                stateSince,
                cause,
                group,
                reverses,
                origin,
                dropsShadow,
                true);
    }

    /** Returns whether the stores have yet to follow its outcome. A customer and its keys never migrate at the same time. */
    public boolean isUnsettled() {
        return state.compareTo(MigrationState.COOLDOWN) < 0 || state == MigrationState.ABORTING;
    }

    public MigrationRecord withDropsShadow(boolean drops) {
        return with(state, claim, executor, finalVersion, stateSince, cause, drops);
    }

    private MigrationRecord with(
            MigrationState newState,
            long newClaim,
            String holder,
            long version,
            Instant since,
            String newCause,
            boolean drops) {
        return new MigrationRecord(
                migrationId,
                item,
                sourceHome,
                target,
                newState,
                newClaim,
                holder,
                version,
                verdict,
                createdAt,
                deadline,
                predictedArrival,
                since,
                newCause,
                group,
                reverses,
                origin,
                drops,
                isOfCustomer);
    }
}
