package io.foreshard.configuration;

import io.foreshard.core.Setting;
import java.io.Serializable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Tables of the user's own whose rows of one customer are migrated together, as the item {@code CUSTOMER:NAME}. Immutable. */
public record TableGroupConfiguration(
        String name,

        @Setting(text = "Column that holds the customer") String key,

        @Setting(
                text =
                        "Tables of the group: `NAME`, `NAME(COLUMN)` if another column holds the customer, or `{table: NAME, through: PARENT}`")
        List<GroupedTable> tables,

        @Setting(
                value = "",
                text =
                        "All other tables, whose rows do not move with a customer, and sequences that the group does not use. A `*` matches any text, but no table that has the key column or references the group, and no sequence in a schema of the group")
        List<String> stay,

        @Setting(
                value = "",
                text =
                        "Tables outside the group whose rows a move copies along, if the customer references them and the target lacks them")
        List<String> shared,

        @Setting(
                value = "",
                text =
                        "What may differ between partitions: `TABLE.NAME` of a column, constraint, index, policy or trigger, the history table of a migration tool, `database.collation` or `database.timezone`")
        List<String> ignore,

        @Setting(
                value = "",
                text =
                        "Columns by whose value a sidecar finds the customer: `TABLE.COLUMN`, or `lower(TABLE.COLUMN)` to ignore the case")
        List<String> lookUps,

        @Setting(
                value = "true",
                text =
                        "Whether an old copy leaves the application's tables right after the move, and waits for its deletion in Foreshard's schema")
        boolean setAside)
        implements Serializable {

    public TableGroupConfiguration {
        tables = List.copyOf(tables);
        stay = List.copyOf(stay);
        shared = List.copyOf(shared);
        ignore = List.copyOf(Objects.requireNonNullElse(ignore, List.of()));
        lookUps = List.copyOf(Objects.requireNonNullElse(lookUps, List.of()));
    }

    /** A group with the defaults of all other options. */
    public TableGroupConfiguration(
            String name, String key, List<GroupedTable> tables, List<String> stay, List<String> shared) {
        this(name, key, tables, stay, shared, List.of(), List.of(), true);
    }

    /** A group beside which no table stays on purpose or is shared. */
    public TableGroupConfiguration(String name, String key, List<GroupedTable> tables) {
        this(name, key, tables, List.of(), List.of());
    }

    /** Whether a group can have this name, which becomes part of the names of functions and settings in PostgreSQL. */
    public static boolean isName(String text) {
        return text.matches("[a-z][a-z0-9_]{0,39}");
    }

    public List<LookUpColumn> lookUpColumns() {
        return lookUps.stream()
                .map(LookUpColumn::parse)
                .flatMap(Optional::stream)
                .toList();
    }
}
