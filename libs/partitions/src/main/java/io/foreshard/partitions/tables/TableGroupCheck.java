package io.foreshard.partitions.tables;

import io.foreshard.core.PartitionId;
import io.foreshard.partitions.tables.Finding.Severity;
import io.foreshard.partitions.tables.TableSurvey.Column;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks the tables of a group in all partitions: each by itself, and their columns and sequences against each other. For one thread. */
public final class TableGroupCheck {

    private final Map<PartitionId, List<Finding>> own = new LinkedHashMap<>();
    private final Map<PartitionId, List<Column>> columns = new LinkedHashMap<>();
    private final List<Finding> sequenceWarnings;

    /** Looks at all partitions, which may be closed afterwards. */
    public TableGroupCheck(Map<PartitionId, TableGroupInstallation> partitions) {
        sequenceWarnings = SequenceWarnings.of(partitions);
        partitions.forEach(this::add);
    }

    private void add(PartitionId id, TableGroupInstallation installation) {
        TableSurvey survey = installation.survey();
        own.put(id, survey.findings());
        columns.put(id, survey.columns());
    }

    /** Each with the partitions that it concerns; what blocks comes first. */
    public SortedMap<Finding, List<PartitionId>> findings() {
        SortedMap<Finding, List<PartitionId>> all = new TreeMap<>();
        own.forEach((id, found) -> {
            List<Finding> here = new ArrayList<>(found);
            here.addAll(missingColumns(columns.getOrDefault(id, List.of())));
            here.addAll(sequenceWarnings);
            here.stream()
                    .distinct()
                    .forEach(finding -> all.computeIfAbsent(finding, first -> new ArrayList<>())
                            .add(id));
        });
        return all;
    }

    private List<Finding> missingColumns(List<Column> here) {
        List<String> tables = here.stream().map(Column::table).distinct().toList();
        return columns.values().stream()
                .flatMap(List::stream)
                .filter(column -> tables.contains(column.table()) && !here.contains(column))
                .map(column -> missing(column, here))
                .toList();
    }

    private static Finding missing(Column column, List<Column> here) {
        String definition = column.name() + " " + column.type();
        return here.stream()
                .filter(own -> own.table().equals(column.table()) && own.name().equals(column.name()))
                .findAny()
                .map(
                        own -> new Finding(
                                Severity.BLOCKS,
                                "column " + column.name() + " of " + column.table() + " has the type " + own.type()
                                        + ", and " + column.type() + " in another partition",
                                "give it the same type everywhere; if only the type's schema differs: ALTER EXTENSION … SET SCHEMA …;"))
                .orElseGet(() -> new Finding(
                        Severity.BLOCKS,
                        "table " + column.table() + " has no column " + definition + ", which another partition has",
                        "ALTER TABLE " + column.table() + " ADD COLUMN " + definition + ";"));
    }
}
