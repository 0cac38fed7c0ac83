package io.foreshard.operations.moves;

import io.foreshard.configuration.ExecutorConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.controlplane.members.Membership;
import io.foreshard.controlplane.migrations.CleanUpObstacles;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Verdict;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.actions.Control;
import io.foreshard.operations.actions.Controls;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges the records of migrations at one moment: what each does, what it waits for, and whether it is stuck. Immutable.
 *
 * @param blockedCleanUps what keeps migrations from ending, by the migration's id
 */
public record MovesUnderWay(
        Servers servers, Controls controls, Map<String, String> blockedCleanUps, boolean anyExecutor, Instant now) {

    static final int MAX_LISTED = 500;

    /** A move is stuck when it is this much later than its executor's deadlines and a takeover allow. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    private static final String NO_EXECUTOR = "No executor is running.";

    public static MovesUnderWay read(Servers servers, Controls controls, Instant now) {
        EtcdClient etcd = servers.etcd();
        return new MovesUnderWay(
                servers,
                controls,
                new CleanUpObstacles(etcd).byMigration(),
                !Membership.list(etcd).isEmpty(),
                now);
    }

    /** Reads the latest of the parked migrations, and only counts the others. */
    public LiveMoves summarizeWithParked(List<MigrationRecord> active, List<CustomerMoveRecords.Move> ofCustomers) {
        Map<String, MigrationRecord> records = new HashMap<>();
        long unlisted = 0;
        Set<PartitionId> partitions = servers.configuration().partitions().keySet();
        for (PartitionId source : partitions) {
            ParkedRecords.Page page =
                    new ParkedRecords(servers.etcd()).latest(source, MAX_LISTED / partitions.size() + 1);
            page.records()
                    .forEach(parked -> records.put(
                            parked.stored().record().migrationId(),
                            parked.stored().record()));
            unlisted += page.count() - page.records().size();
        }
        active.forEach(record -> records.put(record.migrationId(), record));
        LiveMoves listed = summarize(List.copyOf(records.values()), ofCustomers);
        return new LiveMoves(listed.underWay(), listed.stuck(), listed.coolingDown() + (int) unlisted, listed.moves());
    }

    LiveMoves summarize(List<MigrationRecord> records, List<CustomerMoveRecords.Move> ofCustomers) {
        Map<Boolean, List<MigrationRecord>> byCooling =
                records.stream().collect(Collectors.partitioningBy(this::isCoolingDown));
        List<MigrationRecord> cooling = byCooling.getOrDefault(true, List.of());
        List<LiveMove> underWay = Stream.concat(
                        byCooling.getOrDefault(false, List.of()).stream()
                                .sorted(Comparator.comparing(MigrationRecord::stateSince))
                                .map(this::describe),
                        ofCustomers.stream().map(this::describe))
                .sorted(Comparator.comparing(move -> !move.stuck()))
                .toList();
        Stream<LiveMove> moved = cooling.stream()
                .sorted(Comparator.comparing(MigrationRecord::stateSince).reversed())
                .limit(MAX_LISTED)
                .map(this::describe);
        return new LiveMoves(
                underWay.size(),
                (int) underWay.stream().filter(LiveMove::stuck).count(),
                cooling.size(),
                Stream.concat(underWay.stream(), moved).limit(MAX_LISTED).toList());
    }

    private boolean isCoolingDown(MigrationRecord record) {
        return record.state() == MigrationState.COOLDOWN
                && (waitsFor(record).isPresent() || trouble(record).isEmpty());
    }

    public LiveMove describe(MigrationRecord record) {
        Optional<Control> waitsFor = waitsFor(record);
        Optional<String> trouble = waitsFor.isPresent() ? Optional.empty() : trouble(record);
        return new LiveMove(
                record.migrationId(),
                record.item().customerId(),
                record.item().itemId(),
                record.sourceHome().partition().name(),
                record.target().name(),
                record.state().name(),
                record.stateSince(),
                record.origin().trigger(),
                record.origin().reason(),
                waitsFor.map(Control::text).or(() -> trouble).orElse(null),
                controls.has(ControlEntry.Kind.HOLD, record.item().key()),
                trouble.isPresent(),
                record.state().compareTo(MigrationState.COMMITTED) < 0,
                activity(record));
    }

    public LiveMove describe(CustomerMoveRecords.Move move) {
        ItemId whole = new ItemId(move.customerId(), ItemId.WHOLE_CUSTOMER);
        List<String> regions = List.of(
                servers.regionOf(move.source().name()),
                servers.regionOf(move.target().name()));
        return new LiveMove(
                move.id(),
                move.customerId(),
                ItemId.WHOLE_CUSTOMER,
                move.source().name(),
                move.target().name(),
                MigrationState.REGISTERED.name(),
                null,
                move.trigger(),
                move.reason(),
                anyExecutor
                        ? controls.stopping(whole, regions).map(Control::text).orElse(null)
                        : NO_EXECUTOR,
                controls.has(ControlEntry.Kind.HOLD, whole.key()),
                !anyExecutor,
                false,
                "The whole customer is being moved to " + move.target() + ".");
    }

    private Optional<Control> waitsFor(MigrationRecord record) {
        return stoppedBy(record).stream().findFirst();
    }

    /** Returns the holds and pauses that a migration waits for. Once it has frozen its item only a pause matters, which keeps an old copy that is due. */
    public List<Control> stoppedBy(MigrationRecord record) {
        boolean beforeFreeze = record.state().compareTo(MigrationState.FROZEN) < 0;
        if (controls.all().isEmpty() || !(beforeFreeze || isDueForDeletion(record))) {
            return List.of();
        }
        List<String> regions = List.of(
                servers.regionOf(record.sourceHome().partition().name()),
                servers.regionOf(record.target().name()));
        return controls.concerning(record.item(), List.of(), regions).stream()
                .filter(control -> beforeFreeze || control.kind().isPause())
                .toList();
    }

    /** A clean-up that is blocked needs an operator, whether or not it is paused as well. */
    private boolean isDueForDeletion(MigrationRecord record) {
        return record.state() == MigrationState.COOLDOWN
                && !blockedCleanUps.containsKey(record.migrationId())
                && now.isAfter(record.stateSince().plus(cooldown()));
    }

    private Duration cooldown() {
        return servers.configuration()
                .timeScale()
                .toClockDuration(servers.configuration().executor().cooldown());
    }

    private Optional<String> trouble(MigrationRecord record) {
        String blocked = blockedCleanUps.get(record.migrationId());
        if (blocked != null) {
            return Optional.of(Words.sentence("Its clean-up is blocked: " + blocked));
        }
        boolean overdue = now.isAfter(due(record));
        if (!anyExecutor && (overdue || record.state() != MigrationState.COOLDOWN)) {
            return Optional.of(NO_EXECUTOR);
        }
        return overdue
                ? Optional.of("It has been in state " + record.state() + " for "
                        + Words.duration(Duration.between(record.stateSince(), now)) + "; see the log of executor "
                        + record.executor() + ".")
                : Optional.empty();
    }

    /** Returns the time by which the migration should have left its state. */
    private Instant due(MigrationRecord record) {
        ExecutorConfiguration executor = servers.configuration().executor();
        Instant afterCopy = record.stateSince().plus(executor.migrationDeadline());
        Instant due = switch (record.state()) {
            case FROZEN, COMMITTED, RELEASING -> record.stateSince();
            case COOLDOWN -> afterCopy.plus(cooldown());
            case CLEANING, DONE, ABORTING, ABORTED -> afterCopy;
            case PLANNED, REGISTERED, COPYING, CATCHING_UP, SHADOWING, READY ->
                record.verdict() == Verdict.PROBATION
                        ? Collections.max(List.of(afterCopy, record.deadline()))
                        : afterCopy;
        };
        return due.plus(executor.leaseTimeToLive()).plus(GRACE);
    }

    private String activity(MigrationRecord record) {
        PartitionId source = record.sourceHome().partition();
        PartitionId target = record.target();
        return switch (record.state()) {
            case PLANNED, REGISTERED, COPYING, CATCHING_UP, READY ->
                "It is being copied from " + source + " to " + target + ", while " + source + " still serves it.";
            case SHADOWING ->
                "A copy in " + target
                        + " is on probation: it takes over if it is used there, and is dropped otherwise.";
            case FROZEN -> "Its writes wait while " + target + " takes over from " + source + ".";
            case COMMITTED, RELEASING -> target + " is taking over from " + source + ".";
            case COOLDOWN -> "It has moved to " + target + ", and " + source + " keeps its old copy for now.";
            case CLEANING, DONE ->
                "It has moved to " + target + ", and the old copy in " + source + " is being deleted.";
            case ABORTING, ABORTED -> "Its move to " + target + " is being aborted, and it stays in " + source + ".";
        };
    }
}
