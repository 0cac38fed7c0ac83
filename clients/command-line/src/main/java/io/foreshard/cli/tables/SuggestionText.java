package io.foreshard.cli.tables;

import io.foreshard.configuration.GroupedTable;
import io.foreshard.partitions.tables.GroupSuggestion;
import io.foreshard.partitions.tables.GroupSuggestion.Entry;
import io.foreshard.runtime.VisibleText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes a suggested group as a section of {@code foreshard.yaml}. A name from the catalog can never add a line or an option to it. */
final class SuggestionText {

    /** YAML would read these as something else than text. */
    private static final String RESERVED = "(?i)null|true|false|yes|no|on|off|y|n";

    private static final int WIDTH = 120;

    private final List<String> lines = new ArrayList<>();

    private SuggestionText() {}

    static List<String> lines(String group, GroupSuggestion suggestion) {
        SuggestionText text = new SuggestionText();
        text.lines.addAll(List.of("tables:", "  " + scalar(group) + ":", "    key: " + scalar(suggestion.key())));
        text.list("tables", "", suggestion.tables(), table -> table);
        text.list(
                "shared",
                "A move copies the rows of these tables that the customer references. Take out those that you replicate.",
                suggestion.shared(),
                SuggestionText::plain);
        List<Entry<String>> stay = new ArrayList<>(suggestion.stay());
        suggestion.unrelated().forEach(table -> stay.add(new Entry<>(table, List.of())));
        text.list("stay", "The rows of these tables do not move with a customer.", stay, SuggestionText::plain);
        return text.lines.stream().map(VisibleText::of).toList();
    }

    private static GroupedTable plain(String name) {
        return new GroupedTable(name, null, null);
    }

    private <T> void list(String option, String explanation, List<Entry<T>> entries, Function<T, GroupedTable> form) {
        if (entries.isEmpty()) {
            return;
        }
        if (!explanation.isEmpty()) {
            comment("    ", explanation);
        }
        lines.add("    " + option + ":");
        for (Entry<T> entry : entries) {
            GroupedTable table = form.apply(entry.table());
            entry.doubts().forEach(doubt -> comment("      ", "DECIDE " + table.name() + ": " + doubt));
            if (Stream.of(table.name(), table.keyOrNull(), table.throughOrNull())
                    .filter(Objects::nonNull)
                    .allMatch(GroupedTable::isName)) {
                lines.add("      - " + item(table));
            } else {
                comment(
                        "      ",
                        "DECIDE " + item(table) + ": Rename it. Names here have letters, digits and underscores.");
            }
        }
    }

    private static String item(GroupedTable table) {
        String parent = table.throughOrNull();
        if (parent != null) {
            return "{table: " + scalar(table.name()) + ", through: " + scalar(parent) + "}";
        }
        return table.keyOrNull() == null ? scalar(table.name()) : table.name() + "(" + table.keyOrNull() + ")";
    }

    private static String scalar(String name) {
        return GroupedTable.isName(name) && !name.matches(RESERVED) ? name : "'" + name.replace("'", "''") + "'";
    }

    private void comment(String indent, String text) {
        StringBuilder line = new StringBuilder(indent + "#");
        for (String word : text.split("\\s+", -1)) {
            if (line.length() + word.length() >= WIDTH) {
                lines.add(line.toString());
                line = new StringBuilder(indent + "#");
            }
            line.append(' ').append(word);
        }
        lines.add(line.toString());
    }
}
