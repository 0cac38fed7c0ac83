package io.foreshard.partitions.tables;

import com.google.common.collect.Maps;
import io.foreshard.partitions.tables.Finding.Severity;
import io.foreshard.partitions.tables.SharedSession.Copy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One comparison of a shared table between partitions. It runs beside the application and its schema migrations, so each statement is a transaction of its
 * own, and only one page of rows is in memory.
 */
final class TableComparison {

    private final List<SharedSession> sessions;
    private final String table;
    private final boolean marks;
    private final Tally differing = new Tally();
    private final Tally undeleted = new Tally();
    private final Tally unmarked = new Tally();

    /** Counts rows, and keeps the description of the first. */
    private static final class Tally {
        private long rows;
        private String example = "";

        void add(String row) {
            example = rows++ == 0 ? row : example;
        }
    }

    private TableComparison(List<SharedSession> sessions, String table, boolean marks) {
        this.sessions = sessions;
        this.table = table;
        this.marks = marks;
    }

    /** @param marks whether to mark the copies that lack their mark, and to drop the tombstones of rows that are gone everywhere */
    static TableComparison run(List<SharedSession> sessions, String table, boolean marks) {
        TableComparison comparison = new TableComparison(sessions, table, marks);
        // A row that only the last partition has is no copy.
        sessions.subList(0, sessions.size() - 1)
                .forEach(session -> session.forEachPageOfRows(table, ids -> comparison.compareRows(session, ids)));
        sessions.forEach(
                session -> session.forEachPageOfTombstones(table, ids -> comparison.compareTombstones(session, ids)));
        return comparison;
    }

    /** A row counts for the first partition that has it. The partitions are read at different moments, so each suspect is read again. */
    private void compareRows(SharedSession from, List<String> ids) {
        List<Copy> suspects = read(ids).stream()
                .filter(copies ->
                        copies.getFirst().at().equals(from.id()) && (SharedCopies.differ(copies) || lackMark(copies)))
                .flatMap(List::stream)
                .toList();
        if (suspects.isEmpty()) {
            return;
        }
        if (marks) {
            sessions.forEach(session -> mark(session, suspects));
        }
        for (List<Copy> copies : read(suspects.stream().map(Copy::id).distinct().toList())) {
            if (SharedCopies.differ(copies)) {
                differing.add(SharedCopies.describe(copies));
            }
            if (lackMark(copies)) {
                unmarked.add(SharedCopies.describe(copies));
            }
        }
    }

    private Collection<List<Copy>> read(List<String> ids) {
        Map<String, List<Copy>> rows = new TreeMap<>();
        for (SharedSession session : sessions) {
            session.read(table, ids)
                    .forEach(copy -> rows.computeIfAbsent(copy.id(), _ -> new ArrayList<>())
                            .add(copy));
            session.commit();
        }
        return rows.values();
    }

    private void mark(SharedSession session, List<Copy> copies) {
        session.mark(
                table,
                copies.stream()
                        .filter(copy -> copy.at().equals(session.id()) && !copy.isMarked())
                        .map(Copy::id)
                        .toList());
        session.commit();
    }

    private static boolean lackMark(List<Copy> copies) {
        return copies.size() > 1 && !copies.stream().allMatch(Copy::isMarked);
    }

    private void compareTombstones(SharedSession from, List<String> ids) {
        Map<String, String> missed = SharedCopies.missedDeletions(sessions, table, ids);
        Set<String> counted = new HashSet<>();
        sessions.subList(0, sessions.indexOf(from)).forEach(earlier -> counted.addAll(earlier.deleted(table, ids)));
        Maps.filterKeys(missed, id -> !counted.contains(id)).values().forEach(undeleted::add);
        if (marks) {
            from.dropTombstones(
                    table, ids.stream().filter(id -> !missed.containsKey(id)).toList());
        }
        sessions.forEach(SharedSession::commit);
    }

    String table() {
        return table;
    }

    boolean hasDifferences() {
        return differing.rows + undeleted.rows > 0;
    }

    Stream<Finding> findings() {
        return Stream.of(
                        finding(
                                differing,
                                "differ between partitions",
                                "give them the same values with foreshard tables change, or list a column that may differ under ignore:"),
                        finding(
                                undeleted,
                                "were not deleted in all partitions",
                                "finish the schema migration, or delete them with foreshard tables change"),
                        finding(
                                unmarked,
                                "are in several partitions, and can be changed in one of them alone",
                                "run foreshard tables install"))
                .flatMap(Optional::stream);
    }

    private Optional<Finding> finding(Tally tally, String what, String remedy) {
        String problem =
                "rows of the shared table %s %s: %d, such as %s".formatted(table, what, tally.rows, tally.example);
        return tally.rows == 0 ? Optional.empty() : Optional.of(new Finding(Severity.BLOCKS, problem, remedy));
    }
}
