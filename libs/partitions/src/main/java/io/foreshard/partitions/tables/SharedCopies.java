package io.foreshard.partitions.tables;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.Maps;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.SharedSession.Copy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Compares the rows of a group's shared tables that exist in several partitions, see {@link TableComparison}. Calls block, and throw a
 * {@link io.foreshard.core.store.StoreException} if a partition fails or hides rows.
 */
public final class SharedCopies {

    private SharedCopies() {}

    /**
     * Marks the rows that were loaded or copied into several partitions without a mark, removes the tombstones of rows that are gone everywhere, and returns a
     * finding for each table whose copies differ.
     */
    public static List<Finding> mark(Map<PartitionId, TableGroupInstallation> partitions) {
        return findings(compare(partitions, /* marks= */ true));
    }

    /** Returns the findings of copies that differ or lack their mark, and changes nothing. */
    public static List<Finding> check(Map<PartitionId, TableGroupInstallation> partitions) {
        return findings(compare(partitions, /* marks= */ false));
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
                    : compare(installed, /* marks= */ true).stream()
                            .filter(TableComparison::hasDifferences)
                            .map(TableComparison::table)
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

    private static List<TableComparison> compare(Map<PartitionId, TableGroupInstallation> partitions, boolean marks) {
        return withSessions(
                partitions,
                sessions -> sessions.getFirst().tables().stream()
                        .map(table -> TableComparison.run(sessions, table, marks))
                        .toList());
    }

    private static List<Finding> findings(List<TableComparison> tables) {
        return tables.stream().flatMap(TableComparison::findings).toList();
    }

    /** Returns the rows among these that a schema migration has deleted in one partition and left in another, each with a description. */
    static Map<String, String> missedDeletions(List<SharedSession> sessions, String table, Collection<String> ids) {
        Map<String, String> missed = new TreeMap<>();
        for (SharedSession deleting : sessions) {
            List<String> deleted = deleting.deleted(table, ids);
            for (SharedSession other : deleted.isEmpty() ? List.<SharedSession>of() : sessions) {
                other.marked(table, deleted)
                        .forEach(id -> missed.putIfAbsent(
                                id, id + " in " + other.id() + ", which " + deleting.id() + " has deleted"));
            }
        }
        return missed;
    }

    static boolean differ(List<Copy> copies) {
        return copies.stream()
                .anyMatch(copy -> copy.checksum() != copies.getFirst().checksum());
    }

    /** Names a row with the partitions that have it. */
    static String describe(List<Copy> copies) {
        return copies.getFirst().id() + " in "
                + copies.stream().map(copy -> copy.at().name()).collect(joining(", "));
    }
}
