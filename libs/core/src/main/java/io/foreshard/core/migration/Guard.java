package io.foreshard.core.migration;

import io.foreshard.core.customers.KeyPage;
import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/** The conditions in the transition table, each a question about the migration, the signal and the time. */
@SuppressWarnings("ImmutableEnumChecker") // the conditions are lambdas without state
enum Guard {
    ALWAYS(at -> true),
    /** It is time to give up. */
    OVERDUE(at -> !at.now.isBefore(at.migration.abortAt())),
    /** The cooldown is over. */
    COOLED(at -> !at.now.isBefore(at.migration.record().stateSince().plus(at.limits.cooldown()))),
    /** The failure may pass, and the store has not been asked too often yet. */
    ATTEMPTS_LEFT(at -> !((Signal.Failed) at.signal).lasting() && at.hasAttemptsLeft()),
    /** The effect was tried before, so what is seen may be its own doing. */
    REPEATED(at -> at.migration.attempt() > 0),
    NO_RECORD(at -> at.seen().isEmpty()),
    /** The compare-and-swap has happened after all. */
    WRITTEN(at -> at.seesOwn()
            && at.migration
                    .phase()
                    .written()
                    .equals(at.seen().map(seen -> seen.record().state()))),
    /** The record is this claim's. */
    OWN(Context::seesOwn),
    OWN_BEFORE_FREEZE(at -> at.seesOwn(MigrationState.PLANNED, MigrationState.READY)),
    OWN_FROZEN(at -> at.seesOwn(MigrationState.FROZEN, MigrationState.FROZEN)),
    OWN_COMMITTED(at -> at.seesOwn(MigrationState.COMMITTED, MigrationState.RELEASING)),
    OWN_COOLING(at -> at.seesOwn(MigrationState.COOLDOWN, MigrationState.CLEANING)),
    OWN_ABORTING(at -> at.seesOwn(MigrationState.ABORTING, MigrationState.ABORTING)),
    OF_CUSTOMER(at -> at.migration.record().isOfCustomer()),
    WRITTEN_FOR_CUSTOMER(at -> OF_CUSTOMER.holds(at) && WRITTEN.holds(at)),
    CUSTOMER_BEFORE_FREEZE(at -> OF_CUSTOMER.holds(at) && OWN_BEFORE_FREEZE.holds(at)),
    NONE_LISTED(at -> ((Signal.Listed) at.signal).keys().isEmpty()),
    LISTED_FOR_NOW(Context::hasAttemptsLeft),
    /** The target has a whole pass, and either that was one page or writes come faster than pages. */
    CAUGHT_UP(at -> {
        KeyPosition reached = ((Signal.KeysWritten) at.signal).position();
        KeyPage sent = at.migration.copy().keys().page().orElseThrow();
        boolean wasOnePage = sent.from().beginsPass() && sent.to().equals(reached);
        return reached.beginsPass() && reached.pass() > 0 && (wasOnePage || reached.pass() > at.limits.copyRounds());
    }),
    /** As {@link #TARGET_FOLLOWS}, for the last page of a customer. */
    TARGET_FOLLOWS_PAGE(at -> {
        KeyPage page = ((Signal.KeysRead) at.signal).page();
        return page.isFinal() && page.bytes() < at.limits.comparedFromBytes() && at.isTargetRecent();
    }),
    ALL_KEYS_WRITTEN(at -> ((Signal.KeysWritten) at.signal).position().equals(KeyPosition.END)),
    /** The source was released, which happens only once the target has all keys. */
    SOURCE_RELEASED(at -> OF_CUSTOMER.holds(at) && at.refusal().epoch() >= at.migration.epoch()),
    /** As {@link #SOURCE_BEHIND_FOR_NOW}, for a customer. */
    REFUSED_FOR_NOW(at -> at.refusal().role() == Role.OWNER
            && at.refusal().epoch() < at.migration.record().sourceHome().epoch()
            && at.hasAttemptsLeft()),
    /** The source holds no copy: it was never written, or a successor has moved it on and cleaned up. */
    SOURCE_EMPTY(at -> at.read().source().snapshot().isEmpty()),
    /** The item is deleted or has expired, and was to follow its demand. A group of moves takes tombstones along, because items are created again where these are. */
    SOURCE_DEAD(at -> at.migration.record().origin().followsDemand()
            && at.migration.record().group().isEmpty()
            && at.isSourceDead()),
    /** The item is written together with other keys, and was to follow its own demand. */
    SOURCE_TIED(at -> at.migration.record().origin().followsDemand()
            && at.migration.record().group().isEmpty()
            && at.read().source().isTied()),
    SOURCE_NOT_OWNER(at -> at.read().source().effective().role() != Role.OWNER),
    /**
     * The source owns the item at an earlier epoch than the map has. If it has gone back in time, its copy must not replace the newer one that the target may
     * have kept.
     */
    SOURCE_BEHIND(Context::isSourceBehind),
    /** The source is behind, but may only be waiting for a new default rule, which reaches the stores within seconds. */
    SOURCE_BEHIND_FOR_NOW(at -> at.isSourceBehind() && at.hasAttemptsLeft()),
    /**
     * The source has owned the item only since this attempt began, so it would refuse the freeze. The attempt must not even leave a shadow: its target may
     * be handing the customer over, and would take the shadow for an item that stays there.
     */
    SOURCE_AHEAD(at -> at.read().source().effective().epoch() >= at.migration.epoch()),
    /** The copy is the source's, or as close behind as it will get, and the move is certain. */
    VERIFIED_CERTAIN(at -> at.migration.isCertain() && at.isVerified()),
    VERIFIED(Context::isVerified),
    /** Another copy would have to follow under the freeze, and both stores have just shown how long that takes. */
    PAUSE_TOO_LONG(Context::isPauseTooLong),
    /** The move is certain, the target has taken the copy, and the final one is so small that nothing is gained by comparing before. */
    FREEZE_SETTLES(at -> at.migration.isCertain()
            && at.migration.copy().size() < at.limits.comparedFromBytes()
            && at.migration
                    .copy()
                    .snapshot()
                    .filter(sent -> sent.version() == at.outcome().version())
                    .isPresent()),
    ROUNDS_LEFT(at -> at.migration.copy().rounds() < at.limits.copyRounds()),
    /** The demand has come, but writers would wait too long for what the shadow lacks: it has to be refreshed once more, immediately. */
    DEMAND_SHOWN_TOO_FAR_BEHIND(at -> at.isDemandShown() && !at.isUpToDate() && at.isPauseTooLong()),
    DEMAND_SHOWN(Context::isDemandShown),
    /**
     * The final copy came, is small, and goes to a target that has just taken the copy before it: the commit need not wait until it has
     * arrived. After a takeover, after a long wait and for a large copy it does, since until the commit a target that is gone does no harm. So it does
     * for rows, which may violate a constraint there.
     */
    TARGET_FOLLOWS(at -> at.bringsFinal()
            && at.outcome().finalCopy().filter(ItemSnapshot::isOfRows).isEmpty()
            && at.isTargetRecent()
            && at.migration.copy().of(at.outcome().finalCopy()).size() < at.limits.comparedFromBytes()),
    /** With the freeze came the copy that is final from now on, unless the target has it already. */
    BRINGS_FINAL(Context::bringsFinal),
    /** The target holds the version at which the source was frozen. */
    HOLDS_FINAL(at -> at.isFinal(at.outcome())),
    /** A later attempt has reached the store, so whatever the store holds of the item is that attempt's to keep or to delete. */
    LATER_ATTEMPT(at -> at.refusal().fence().epoch() > at.migration.epoch()),
    /** The final copy arrived while the commit was under way. */
    TARGET_HOLDS_FINAL(at -> ((Signal.Persisted) at.signal)
            .target()
            .filter(outcome -> outcome.done() && at.isFinal(outcome))
            .isPresent());

    /** How old what is known of a target may be to count on it. */
    private static final long RECENT_MILLIS = 2_000;

    private final Predicate<Context> condition;

    Guard(Predicate<Context> condition) {
        this.condition = condition;
    }

    boolean holds(Context at) {
        return condition.test(at);
    }

    /** What a guard may look at: the migration before the signal. */
    record Context(Migration migration, Signal signal, Instant now, MigrationLimits limits) {

        Signal.Read read() {
            return (Signal.Read) signal;
        }

        CommandOutcome outcome() {
            return ((Signal.Executed) signal).outcome();
        }

        OwnerRecord refusal() {
            return ((Signal.Rejected) signal).outcome().record();
        }

        boolean hasAttemptsLeft() {
            return migration.attempt() + 1 < limits.storeAttempts();
        }

        boolean isTargetRecent() {
            return migration.copy().rounds() > 0
                    && now.toEpochMilli() - migration.copy().asOfMillis() <= RECENT_MILLIS;
        }

        boolean isSourceBehind() {
            OwnerRecord source = signal instanceof Signal.Read read
                    ? read.source().effective()
                    : outcome().record();
            return source.epoch() < migration.record().sourceHome().epoch();
        }

        boolean isSourceDead() {
            return read().source()
                    .snapshot()
                    .filter(copy -> copy.value().isEmpty()
                            || copy.expiresAtMillis().orElse(Long.MAX_VALUE) <= now.toEpochMilli())
                    .isPresent();
        }

        boolean isVerified() {
            Optional<ItemSnapshot> target = read().target().flatMap(PartitionStore.Held::snapshot);
            return same(target, read().source().snapshot())
                    || (mustNotWait()
                            && !(migration.isCertain() && isPauseTooLong())
                            && same(target, migration.copy().snapshot()));
        }

        boolean isPauseTooLong() {
            return 2 * readingMillis() > limits.maxFreeze().toMillis();
        }

        boolean isDemandShown() {
            long reads = read().target().map(PartitionStore.Held::shadowReads).orElse(0L);
            return migration.isCertain() || reads >= limits.probationReads();
        }

        boolean bringsFinal() {
            CommandOutcome outcome = outcome();
            boolean known = outcome.version() > 0
                    && outcome.version() == migration.copy().arrived();
            return (known && outcome.finalCopy().isEmpty())
                    || outcome.finalCopy()
                            .filter(copy -> copy.version() == outcome.version())
                            .isPresent();
        }

        boolean isFinal(CommandOutcome outcome) {
            return migration.record().isOfCustomer()
                    || outcome.version() == migration.record().finalVersion();
        }

        Optional<StoredRecord> seen() {
            return signal instanceof Signal.Persisted persisted
                    ? Optional.of(persisted.stored())
                    : ((Signal.Seen) signal).current();
        }

        boolean seesOwn() {
            return seen().filter(migration::owns).isPresent();
        }

        boolean seesOwn(MigrationState first, MigrationState last) {
            return seen().filter(migration::owns)
                    .map(stored -> stored.record().state())
                    .filter(state -> state.compareTo(first) >= 0 && state.compareTo(last) <= 0)
                    .isPresent();
        }

        /** Whether the target holds what the source does. */
        boolean isUpToDate() {
            return sourceVersion() == migration.copy().arrived();
        }

        /** How long it took to read both copies; to read and to send one takes about twice as long. */
        long readingMillis() {
            return now.toEpochMilli() - read().asOfMillis();
        }

        /** Whether at the present rate two writes or more will come during the next copy: only one such copy in seven is up to date. */
        private boolean cannotCatchUp() {
            long writes = sourceVersion() - migration.copy().arrived();
            long inMillis = read().asOfMillis() - migration.copy().asOfMillis();
            return writes > 0 && writes * readingMillis() >= inMillis;
        }

        private long sourceVersion() {
            return read().source().snapshot().map(ItemSnapshot::version).orElse(0L);
        }

        /** Whether a copy that is one round behind has to do: the freeze settles the rest. */
        boolean mustNotWait() {
            return migration.copy().rounds() >= limits.copyRounds()
                    || cannotCatchUp()
                    || migration
                            .record()
                            .predictedArrival()
                            .filter(arrival -> !arrival.isAfter(now))
                            .isPresent();
        }
    }

    /** Presence, version, content and expiry. */
    private static boolean same(Optional<ItemSnapshot> one, Optional<ItemSnapshot> other) {
        return one.isPresent()
                && other.isPresent()
                && one.get().version() == other.get().version()
                && one.get().hasContentOf(other.get());
    }
}
