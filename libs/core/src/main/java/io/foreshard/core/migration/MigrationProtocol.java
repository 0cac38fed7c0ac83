package io.foreshard.core.migration;

import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.migration.Migration.Copy;
import io.foreshard.core.migration.Migration.Pause;
import io.foreshard.core.migration.MigrationTable.Move;
import io.foreshard.core.migration.MigrationTable.Row;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The migration protocol: a pure function from what an executor knows and what happens to what it does next. Thread-safe,
 * since it holds nothing but its limits.
 *
 * <p>When a compare-and-swap is lost, the executor reads the record. It continues if the record shows what was to be written, or COMMITTED under its own
 * claim, and stops otherwise. An abort carries the store's message to its last event, also if a deadline has ended the tries.
 */
public final class MigrationProtocol {

    private static final Set<Phase> ABORT_PHASES =
            Set.of(Phase.DECIDING_ABORT, Phase.THAWING, Phase.DROPPING, Phase.CLOSING, Phase.ABORTED);

    private final MigrationLimits limits;

    public MigrationProtocol(MigrationLimits limits) {
        this.limits = limits;
    }

    /**
     * Begins a new attempt, whose first effect creates the record.
     *
     * @param record has claim 1 and the state REGISTERED
     */
    public Step begin(MigrationRecord record, Instant now) {
        Migration migration = start(Phase.CREATING, MigrationState.PLANNED, record, 0, 0, now);
        Transition first = new Transition(
                Optional.empty(),
                Optional.of(MigrationState.PLANNED),
                Cause.REQUESTED,
                "",
                now,
                Duration.ZERO,
                0,
                Optional.empty());
        return new Step(migration, PhaseEffects.of(migration), Optional.of(first), wakeAt(migration), Optional.empty());
    }

    /** Continues an attempt whose executor is gone, or is believed to be. The first effect raises the claim. */
    public Step takeOver(StoredRecord stored, String executor, Instant now) {
        MigrationRecord claimed = stored.record().claimedBy(executor);
        Migration migration =
                start(Phase.CLAIMING, stored.record().state(), claimed, stored.epoch(), stored.revision(), now);
        return new Step(migration, PhaseEffects.of(migration), Optional.empty(), wakeAt(migration), Optional.empty());
    }

    /**
     * Continues a parked migration in its cooldown. Nothing is reported, because its state does not change.
     *
     * @param claimed has the record as it is after this executor has claimed it
     */
    public Step resume(ParkedRecord claimed) {
        StoredRecord stored = claimed.stored();
        MigrationRecord record = stored.record();
        Migration migration = start(
                        Phase.COOLING,
                        MigrationState.COOLDOWN,
                        record,
                        stored.epoch(),
                        stored.revision(),
                        record.stateSince())
                .with(Copy.counting(claimed.bytes()))
                .with(new Pause(Optional.empty(), claimed.pause()));
        return new Step(migration, Optional.empty(), Optional.empty(), wakeAt(migration), Optional.empty());
    }

    /**
     * Returns the next state and effect after a signal.
     *
     * @throws IllegalSignalException if the table has no row for the signal
     */
    public Step step(Migration migration, Signal signal, Instant now) {
        if (signal instanceof Signal.Answer answer && answer.ticket() != migration.ticket()) {
            return new Step(migration, Optional.empty(), Optional.empty(), wakeAt(migration), Optional.empty());
        }
        Row row = MigrationTable.find(new Guard.Context(migration, signal, now, limits))
                .orElseThrow(() -> new IllegalSignalException(migration, signal));
        Migration next = move(migration, row, signal, now);
        Optional<Effect> effect = row.move() == Move.STAY ? Optional.empty() : PhaseEffects.of(next);
        return new Step(next, effect, transition(migration, next, now), wakeAt(next), Optional.of(row));
    }

    private Migration start(
            Phase phase, MigrationState state, MigrationRecord record, long epoch, long revision, Instant now) {
        Cause cause = phase == Phase.CLAIMING ? Cause.TAKEN_OVER : Cause.REQUESTED;
        AbortFacts abort = new AbortFacts(record.dropsShadow(), Optional.empty());
        Migration migration = new Migration(
                phase, state, record, epoch, revision, 1, 0, now, now, now, Copy.NONE, Pause.NONE, cause, "", abort);
        return migration.abortingAt(deadline(migration, now));
    }

    /** Takes over what a signal carries, before anything is decided. */
    private static Migration absorb(Migration at, Signal signal) {
        return switch (signal.kind()) {
            case PERSISTED -> absorb(at, (Signal.Persisted) signal);
            case SEEN ->
                ((Signal.Seen) signal)
                        .current()
                        .filter(at::owns)
                        .map(at::holding)
                        .orElse(at);
            case READ -> absorb(at, (Signal.Read) signal);
            case KEYS_READ ->
                at.with(at.copy().read(((Signal.KeysRead) signal).page(), ((Signal.KeysRead) signal).asOfMillis()));
            case KEYS_WRITTEN -> at.with(at.copy().written(((Signal.KeysWritten) signal).position()));
            case LISTED -> at.with(at.copy().listed(((Signal.Listed) signal).keys()));
            case EXECUTED -> absorb(at, (Signal.Executed) signal);
            case PROMOTED -> at.with(at.copy().certain());
            case REMOVED, DECLINED, REJECTED, FAILED, WOKEN, ABORT, EVICT -> at;
        };
    }

    private static Migration absorb(Migration at, Signal.Persisted persisted) {
        Migration held = at.holding(persisted.stored());
        return persisted
                .target()
                .filter(CommandOutcome::done)
                .map(outcome -> held.with(
                        held.record().isOfCustomer()
                                ? held.copy().written(KeyPosition.END)
                                : held.copy().sent(outcome.version())))
                .orElse(held);
    }

    private static Migration absorb(Migration at, Signal.Read read) {
        Optional<ItemSnapshot> source = read.source().snapshot();
        boolean contradicts = source.isPresent()
                && read.target()
                        .flatMap(PartitionStore.Held::snapshot)
                        .filter(copy -> copy.version() == source.get().version() && !copy.hasContentOf(source.get()))
                        .isPresent();
        Copy known = contradicts ? at.copy().doubted() : at.copy();
        long reads = read.target()
                .map(PartitionStore.Held::shadowReads)
                .orElse(at.copy().shadowReads());
        return at.with(known.of(source, read.asOfMillis(), reads));
    }

    private static Migration absorb(Migration at, Signal.Executed executed) {
        return switch (at.phase()) {
            case COPYING, RECOPYING, REFRESHING, PREPARING, DELIVERING ->
                at.with(at.copy().sent(executed.outcome().version()));
            case FREEZING, FETCHING ->
                at.with(at.record().frozenAt(executed.outcome().version()))
                        .with(at.copy().of(executed.outcome().finalCopy()));
            default -> at;
        };
    }

    private Migration move(Migration before, Row row, Signal signal, Instant now) {
        Migration at = absorb(before, signal);
        return switch (row.move()) {
            case STAY -> at;
            case REPEAT -> at.again(ABORT_PHASES.contains(at.phase()) ? at.detail() : words(signal));
            case ENTER -> arrive(before, enter(at, row, signal, now), now);
        };
    }

    /**
     * Returns the migration in the phase that the row leads to. An abort keeps its reason to the end: the state changes, and is reported, only some phases
     * after the signal that led to it.
     */
    private static Migration enter(Migration at, Row row, Signal signal, Instant now) {
        if (ABORT_PHASES.contains(at.phase()) && ABORT_PHASES.contains(row.to())) {
            return at.entering(row.to(), now, at.cause(), at.detail());
        }
        return row.to() == Phase.DECIDING_ABORT
                ? beginAbort(at, row, signal, now)
                : at.entering(row.to(), now, row.cause(), row.on() == Signal.Kind.LISTED ? "" : words(signal));
    }

    private static Migration beginAbort(Migration at, Row row, Signal signal, Instant now) {
        boolean interruptsRetries =
                at.attempt() > 0 && (row.on() == Signal.Kind.ABORT || row.on() == Signal.Kind.WOKEN);
        Optional<String> lastFailure = interruptsRetries ? Optional.of(at.detail()) : Optional.empty();
        boolean isOverdue = row.cause() == Cause.DEADLINE && !interruptsRetries;
        boolean isUnneeded = (isOverdue && !wasConfirmed(at))
                || row.cause() == Cause.NOTHING_TO_MOVE
                || (signal instanceof Signal.Abort abort && abort.overrules());
        String words = isOverdue && wasConfirmed(at) ? CompatibleTexts.NOT_FROZEN_IN_TIME : words(signal);
        String detail =
                lastFailure.map(failure -> withLastFailure(words, failure)).orElse(words);
        Cause cause = signal instanceof Signal.Abort abort ? abort.cause() : row.cause();
        return at.entering(row.to(), now, cause, detail)
                .with(new AbortFacts(isUnneeded && at.record().verdict() == Verdict.PROBATION, lastFailure));
    }

    private static boolean wasConfirmed(Migration at) {
        return at.record().verdict() == Verdict.PROBATION
                && (at.isCertain() || at.copy().shadowReads() > 0);
    }

    /** Appends the last failure to the detail of an abort. When time runs out between retries, the store's message is what explains the abort. */
    private static String withLastFailure(String words, String failure) {
        return (words.isEmpty() ? "" : words + "; ") + CompatibleTexts.LAST_FAILURE + failure;
    }

    /** Updates the migration with whatever begins or ends when it enters a phase. */
    private Migration arrive(Migration from, Migration at, Instant now) {
        boolean claimed = from.phase() == Phase.CLAIMING;
        // A customer may have any size, so its time runs from the last page that has arrived.
        boolean hasProgressed =
                !at.copy().keys().position().equals(from.copy().keys().position());
        boolean restarted = claimed || hasProgressed || at.phase() == Phase.INTENDING || at.phase() == Phase.FREEZING;
        Migration timed = restarted ? at.abortingAt(deadline(at, now)) : at;
        return switch (timed.phase()) {
            case RECOPYING ->
                from.phase() == Phase.OBSERVING ? timed.with(timed.copy().certain()) : timed;
            case FREEZING -> timed.with(timed.pause().begun(now));
            case ACTIVATING, DROPPING ->
                timed.with(timed.pause().ended(now))
                        .with(timed.copy().of(Optional.empty()).listed(List.of()));
            default -> timed;
        };
    }

    /**
     * Returns until when the present step may take. Probation lasts until the request's deadline; everything else before the commit has its time from now
     * on.
     */
    private Instant deadline(Migration at, Instant now) {
        boolean probation =
                !at.isCertain() && at.phase() != Phase.INTENDING && at.state().compareTo(MigrationState.READY) < 0;
        return probation ? at.record().deadline() : now.plus(limits.attemptTimeout());
    }

    private Optional<Instant> wakeAt(Migration at) {
        if (at.phase() == Phase.COOLING) {
            return Optional.of(at.record().stateSince().plus(limits.cooldown()));
        }
        if (!at.phase().mayAbort()) {
            return Optional.empty();
        }
        if (at.phase() != Phase.WAITING) {
            return Optional.of(at.abortAt());
        }
        Duration waited = Duration.between(at.stateSince(), at.phaseSince());
        Instant refresh =
                at.phaseSince().plus(limits.refreshAfter(waited, at.copy().size()));
        return Optional.of(refresh.isBefore(at.abortAt()) ? refresh : at.abortAt());
    }

    private static Optional<Transition> transition(Migration from, Migration to, Instant now) {
        boolean handedOver = from.phase() == Phase.CLAIMING && to.phase() != Phase.CLAIMING;
        boolean vanished = to.phase() == Phase.REFUSED || to.phase() == Phase.STOPPED;
        if (from.state() == to.state() && !handedOver && !vanished) {
            return Optional.empty();
        }
        return Optional.of(new Transition(
                Optional.of(from.state()),
                vanished ? Optional.empty() : Optional.of(to.state()),
                to.cause(),
                to.detail(),
                now,
                Duration.between(from.stateSince(), now),
                to.copy().bytes(),
                to.pause().length()));
    }

    private static String words(Signal signal) {
        return switch (signal.kind()) {
            case DECLINED -> ((Signal.Declined) signal).why();
            case FAILED -> ((Signal.Failed) signal).why();
            case ABORT -> ((Signal.Abort) signal).why();
            case REJECTED -> {
                CommandOutcome refused = ((Signal.Rejected) signal).outcome();
                yield refused.why().orElseGet(() -> "the store holds " + refused.record());
            }
            case SEEN ->
                ((Signal.Seen) signal)
                        .current()
                        .map(StoredRecord::record)
                        .map(seen -> "the record is " + seen.migrationId() + " in state "
                                + seen.state() + ", claim "
                                + seen.claim() + " of "
                                + seen.executor())
                        .orElse("there is no record");
            case LISTED ->
                ((Signal.Listed) signal)
                        .keys().stream()
                                .findFirst()
                                .map(key -> key + " has a migration of its own")
                                .orElse("");
            case PERSISTED, REMOVED, READ, KEYS_READ, KEYS_WRITTEN, EXECUTED, WOKEN, PROMOTED, EVICT -> "";
        };
    }
}
