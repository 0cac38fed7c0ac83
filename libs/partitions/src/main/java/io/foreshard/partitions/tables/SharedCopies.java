package io.foreshard.partitions.tables;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.Finding.Severity;
import io.foreshard.partitions.tables.SharedSession.Copy;
import io.foreshard.partitions.tables.SharedSession.Cursor;
import io.foreshard.runtime.CurrentTask;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Function;

/**
 * Compares the rows of a group's shared tables that exist in several partitions. It reads each table once in every partition, and keeps only the ids of rows
 * that need attention. Calls block, and throw a {@link io.foreshard.core.store.StoreException} if a partition fails or hides rows.
 */
public final class SharedCopies {

    private static final int ROWS_PER_STATEMENT = 10_000;

    private record Head(Copy copy, Cursor cursor) {}

    /** @param gone the ids of which only tombstones are left */
    private record Suspects(List<String> present, List<String> gone) {}

    private record TableResult(String table, List<List<Copy>> differing, List<List<Copy>> unmarked) {}

    private SharedCopies() {}

    /**
     * Marks the rows that were loaded or copied into several partitions without a mark, removes the tombstones of rows that are gone everywhere, and returns a
     * finding for each table whose copies differ.
     */
    public static List<Finding> mark(Map<PartitionId, TableGroupInstallation> partitions) {
        return findings(survey(partitions, /* marks= */ true));
    }

    /** Returns the findings of copies that differ or lack their mark, and changes nothing. */
    public static List<Finding> check(Map<PartitionId, TableGroupInstallation> partitions) {
        return findings(survey(partitions, /* marks= */ false));
    }

    /** Does what {@link #mark} does, as the role of the moves and where the group is installed, and returns the tables whose copies differ. */
    public static List<String> differingTables(
            Map<PartitionId, PartitionOptions> partitions, TableGroupConfiguration group) {
        Map<PartitionId, TableGroupInstallation> opened = new HashMap<>();
        try {
            // Nothing here needs the name of that role.
            partitions.forEach((id, options) -> opened.put(id, new TableGroupInstallation(options, group, "")));
            var installed = Map.copyOf(Maps.filterValues(opened, TableGroupInstallation::isInstalled));
            return installed.size() < 2
                    ? List.of()
                    : survey(installed, /* marks= */ true).stream()
                            .filter(result -> !result.differing().isEmpty())
                            .map(TableResult::table)
                            .toList();
        } finally {
            opened.values().forEach(TableGroupInstallation::close);
        }
    }

    /** The sessions are in the order of the partitions' names, so two commands take their locks in the same order. */
    static <T> T withSessions(
            Map<PartitionId, TableGroupInstallation> partitions, Function<List<SharedSession>, T> work) {
        List<SharedSession> sessions = new ArrayList<>();
        try {
            partitions.entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(partition -> sessions.add(partition.getValue().sharedSession()));
            sessions.forEach(SharedSession::begin);
            return work.apply(sessions);
        } finally {
            sessions.forEach(SharedSession::close);
        }
    }

    private static List<TableResult> survey(Map<PartitionId, TableGroupInstallation> partitions, boolean marks) {
        return withSessions(
                partitions,
                sessions -> sessions.getFirst().tables().stream()
                        .map(table -> survey(sessions, table, marks))
                        .toList());
    }

    private static TableResult survey(List<SharedSession> sessions, String table, boolean marks) {
        Suspects suspects = suspects(sessions, table);
        TableResult result = new TableResult(table, new ArrayList<>(), new ArrayList<>());
        // The partitions were read at different moments, so each suspect is read again.
        for (List<String> ids : Lists.partition(suspects.present(), ROWS_PER_STATEMENT)) {
            if (marks) {
                markWherePresent(sessions, table, ids);
            }
            Collection<List<Copy>> rows = read(sessions, table, ids).values();
            rows.stream().filter(SharedCopies::differ).forEach(result.differing()::add);
            rows.stream().filter(SharedCopies::lackMark).forEach(result.unmarked()::add);
        }
        if (marks && !suspects.gone().isEmpty()) {
            for (SharedSession session : sessions) {
                Lists.partition(suspects.gone(), ROWS_PER_STATEMENT).forEach(ids -> session.dropTombstones(table, ids));
                session.commit();
            }
        }
        return result;
    }

    private static List<Finding> findings(List<TableResult> results) {
        List<Finding> findings = new ArrayList<>();
        for (TableResult result : results) {
            if (!result.differing().isEmpty()) {
                findings.add(
                        finding(
                                result.table(),
                                "differ between partitions",
                                result.differing(),
                                "give them the same values with foreshard tables change, or list a column that may differ under ignore:"));
            }
            if (!result.unmarked().isEmpty()) {
                findings.add(finding(
                        result.table(),
                        "are in several partitions, and can be changed in one of them alone",
                        result.unmarked(),
                        "run foreshard tables install"));
            }
        }
        return findings;
    }

    private static void markWherePresent(List<SharedSession> sessions, String table, List<String> ids) {
        for (SharedSession session : sessions) {
            session.mark(
                    table,
                    session.read(table, ids).stream()
                            .filter(copy -> !copy.isDeleted())
                            .map(Copy::id)
                            .toList());
            session.commit();
        }
    }

    /** Merges the sorted rows of all partitions. */
    private static Suspects suspects(List<SharedSession> sessions, String table) {
        PriorityQueue<Head> heads =
                new PriorityQueue<>(Comparator.comparingLong(head -> head.copy().hash()));
        sessions.forEach(session -> advance(session.all(table), heads));
        Suspects suspects = new Suspects(new ArrayList<>(), new ArrayList<>());
        while (!heads.isEmpty()) {
            List<Copy> copies = new ArrayList<>();
            long hash = heads.element().copy().hash();
            while (!heads.isEmpty() && heads.element().copy().hash() == hash) {
                Head head = heads.remove();
                copies.add(head.copy());
                advance(head.cursor(), heads);
            }
            if (copies.stream().allMatch(Copy::isDeleted)) {
                suspects.gone().add(copies.getFirst().id());
            } else if (differ(copies) || lackMark(copies)) {
                suspects.present().add(copies.getFirst().id());
            }
            CurrentTask.reportProgress();
        }
        sessions.forEach(SharedSession::commit);
        return suspects;
    }

    private static void advance(Cursor cursor, PriorityQueue<Head> heads) {
        cursor.next().ifPresent(copy -> heads.add(new Head(copy, cursor)));
    }

    /** Returns the copies of each of these rows that some partition has, by its id. */
    static Map<String, List<Copy>> read(List<SharedSession> sessions, String table, Collection<String> ids) {
        return sessions.stream()
                .flatMap(session -> session.read(table, ids).stream())
                .collect(groupingBy(Copy::id));
    }

    static boolean differ(List<Copy> copies) {
        return copies.stream()
                .anyMatch(copy -> !copy.checksum().equals(copies.getFirst().checksum()));
    }

    private static boolean lackMark(List<Copy> copies) {
        return copies.size() > 1 && !copies.stream().allMatch(Copy::isMarked);
    }

    /** Names a row with the partitions that have it. */
    static String describe(List<Copy> copies) {
        return copies.getFirst().id() + " in "
                + copies.stream()
                        .map(copy -> copy.at().name() + (copy.isDeleted() ? " (deleted)" : ""))
                        .collect(joining(", "));
    }

    private static Finding finding(String table, String what, List<List<Copy>> rows, String remedy) {
        String problem = "rows of the shared table %s %s: %d, such as %s"
                .formatted(table, what, rows.size(), describe(rows.getFirst()));
        return new Finding(Severity.BLOCKS, problem, remedy);
    }
}
