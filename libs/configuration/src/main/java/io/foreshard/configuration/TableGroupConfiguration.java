package io.foreshard.configuration;

import io.foreshard.core.Setting;
import java.io.Serializable;
import java.util.List;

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
                        "Tables that have the key column or reference the group, and whose rows are not to move with a customer")
        List<String> stay,

        @Setting(
                value = "",
                text =
                        "Tables outside the group whose rows a move copies along, if the customer references them and the target lacks them")
        List<String> shared)
        implements Serializable {

    public TableGroupConfiguration {
        tables = List.copyOf(tables);
        stay = List.copyOf(stay);
        shared = List.copyOf(shared);
    }

    /** Whether a group can have this name, which becomes part of the names of functions and settings in PostgreSQL. */
    public static boolean isName(String text) {
        return text.matches("[a-z][a-z0-9_]{0,39}");
    }

    /** A group beside which no table stays on purpose or is shared. */
    public TableGroupConfiguration(String name, String key, List<GroupedTable> tables) {
        this(name, key, tables, List.of(), List.of());
    }
}
