package io.foreshard.partitions.tables;

import io.foreshard.configuration.GroupedTable;
import io.foreshard.partitions.tables.Catalog.ForeignKey;
import io.foreshard.partitions.tables.Catalog.Table;
import io.foreshard.partitions.tables.GroupSuggestion.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the tables that belong to the customers of a root table. It adds one table at a time, always the one with the best way to the customer, so a table
 * joins by a column that may be null only if no other way appears. For one thread and one suggestion.
 */
final class GroupFinder {

    /** A column of a table's own is cheaper for the fence than a parent, and a cascade shows which of two parents owns a row. */
    private static final Comparator<Way> BEST_FIRST =
            Comparator.comparing(Way::optional).thenComparingInt(Way::levels).thenComparing(way -> !way.owning());

    private static final Pattern NAMED_AFTER_TABLE = Pattern.compile("(.+)(?:_id|Id|ID)");

    private final Catalog catalog;
    private final Table root;
    private final String rootColumn;
    private final String key;
    private final Map<String, Way> members = new LinkedHashMap<>();

    /**
     * How the rows of a table could find their customer.
     *
     * @param parent empty if the one column holds the customer
     * @param levels how many parent rows lie on the way
     */
    private record Way(Table table, List<String> columns, Optional<String> parent, int levels, boolean owning) {

        boolean optional() {
            return !table.required().containsAll(columns);
        }

        String columnNames() {
            return String.join(", ", columns);
        }
    }

    GroupFinder(Catalog catalog, Table root, Optional<String> column) {
        this.catalog = catalog;
        this.root = root;
        if (column.isEmpty() && root.primaryKey().size() != 1) {
            throw new IllegalArgumentException(root.name()
                    + " has no primary key of one column; name the column that holds the customer with --column");
        }
        this.rootColumn = column.orElseGet(() -> root.primaryKey().get(0));
        if (!root.columns().contains(rootColumn)) {
            throw new IllegalArgumentException(
                    root.name() + " has no column " + rootColumn + ", but " + root.columns());
        }
        this.key = mostFrequentKey();
    }

    private String mostFrequentKey() {
        Map<String, Long> counts = catalog.foreignKeys().stream()
                .filter(reference -> !reference.child().equals(root.name()))
                .flatMap(reference -> referenceToRoot(reference).stream())
                .collect(Collectors.groupingBy(name -> name, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(rootColumn);
    }

    /** Returns the column of the child that holds the customer, if this is a foreign key to the root. */
    private Optional<String> referenceToRoot(ForeignKey reference) {
        int place = reference.parentColumns().indexOf(rootColumn);
        return reference.parent().equals(root.name()) && place >= 0
                ? Optional.of(reference.columns().get(place))
                : Optional.empty();
    }

    GroupSuggestion suggestion() {
        Optional<Way> next = Optional.of(new Way(root, List.of(rootColumn), Optional.empty(), 0, true));
        while (next.isPresent()) {
            members.put(next.get().table().name(), next.get());
            // A row that the group cannot do without, such as its owner's account, does not belong to a customer that
            // it may point to.
            Set<String> needed = referenced(true);
            next = outsiders()
                    .flatMap(this::ways)
                    .filter(way ->
                            !way.optional() || !needed.contains(way.table().name()) || isGivenToCustomer(way))
                    .min(BEST_FIRST);
        }
        Set<String> shared = referenced(false);
        List<String> stay = outsiders()
                .filter(table -> !shared.contains(table.name())
                        && (!keysToGroup(table.name()).isEmpty()
                                || !undeclaredReferences(table).isEmpty()
                                || polymorphicReference(table).isPresent()))
                .map(Table::name)
                .toList();
        return new GroupSuggestion(
                key,
                members.values().stream().map(this::member).toList(),
                shared.stream().map(name -> shared(name, shared)).toList(),
                stay.stream()
                        .map(name -> new Entry<>(name, List.of(doubtAboutStaying(name))))
                        .toList(),
                outsiders()
                        .map(Table::name)
                        .filter(name -> !shared.contains(name) && !stay.contains(name))
                        .toList());
    }

    /** Whether the table has been given the key column, as the doubt about a shared table advises. That column is often still nullable. */
    private boolean isGivenToCustomer(Way way) {
        return way.columns().equals(List.of(key))
                && isOneCustomersEach(way.table().name());
    }

    private boolean isOneCustomersEach(String table) {
        return catalog.keysTo(table).stream()
                .allMatch(reference -> reference.unique() && members.containsKey(reference.child()));
    }

    private Stream<Table> outsiders() {
        return catalog.tables().stream().filter(table -> !members.containsKey(table.name()));
    }

    /** Returns the tables outside the group that it references, directly or through each other. */
    private Set<String> referenced(boolean onlyRequired) {
        Set<String> found = new TreeSet<>();
        Deque<String> open = new ArrayDeque<>(members.keySet());
        while (!open.isEmpty()) {
            Table table = catalog.table(open.remove()).orElseThrow();
            for (ForeignKey reference : catalog.keysFrom(table.name())) {
                boolean counts = !onlyRequired || table.required().containsAll(reference.columns());
                if (counts && !members.containsKey(reference.parent()) && found.add(reference.parent())) {
                    open.add(reference.parent());
                }
            }
        }
        return found;
    }

    private Stream<Way> ways(Table table) {
        List<Way> ways = new ArrayList<>();
        if (hasKeyColumn(table)) {
            ways.add(new Way(table, List.of(key), Optional.empty(), 0, true));
        }
        for (ForeignKey reference : catalog.keysFrom(table.name())) {
            Optional<String> column = referenceToRoot(reference);
            Way above = members.get(reference.parent());
            if (column.isPresent()) {
                ways.add(new Way(table, List.of(column.get()), Optional.empty(), 0, reference.cascades()));
            } else if (above != null && isOnlyLink(reference)) {
                Optional<String> parent = Optional.of(reference.parent());
                ways.add(new Way(table, reference.columns(), parent, above.levels() + 1, reference.cascades()));
            }
        }
        return ways.stream();
    }

    /** A column named id says nothing about customers, and neither does one that references the id of another table than the root. */
    private boolean hasKeyColumn(Table table) {
        return !key.equals("id")
                && table.columns().contains(key)
                && catalog.keysFrom(table.name()).stream()
                        .noneMatch(reference -> reference.columns().equals(List.of(key))
                                && reference.parentColumns().equals(List.of("id"))
                                && !reference.parent().equals(root.name())
                                && !members.containsKey(reference.parent()));
    }

    /** The installation takes the foreign key with the fewest columns, and refuses if there are two. */
    private boolean isOnlyLink(ForeignKey reference) {
        return catalog.keysFrom(reference.child()).stream()
                .filter(other -> !other.equals(reference) && other.parent().equals(reference.parent()))
                .allMatch(other -> other.columns().size() > reference.columns().size());
    }

    private List<ForeignKey> keysToGroup(String table) {
        return catalog.keysFrom(table).stream()
                .filter(reference -> members.containsKey(reference.parent()))
                .toList();
    }

    private Entry<GroupedTable> member(Way way) {
        String name = way.table().name();
        String column = way.columns().get(0);
        List<String> doubts = new ArrayList<>();
        if (way.optional()) {
            doubts.add(way.columnNames() + " may be null. Such rows belong to no customer and stay.");
        }
        if (way.parent().isEmpty() && !name.equals(root.name()) && !isInForeignKey(name, column)) {
            doubts.add("No foreign key shows that " + column + " holds the customer.");
        }
        for (ForeignKey reference : keysToGroup(name)) {
            referenceToRoot(reference)
                    .filter(other -> !way.columns().contains(other))
                    .ifPresent(other -> doubts.add(other
                            + " names a customer too. If that is another one than the row's own, neither can move."));
        }
        boolean hasOwnColumn = way.parent().isEmpty() && !column.equals(key);
        return new Entry<>(
                new GroupedTable(
                        name, hasOwnColumn ? column : null, way.parent().orElse(null)),
                doubts);
    }

    private boolean isInForeignKey(String table, String column) {
        return keysToGroup(table).stream()
                .anyMatch(reference -> reference.columns().contains(column));
    }

    private Entry<String> shared(String name, Set<String> allShared) {
        List<String> doubts = new ArrayList<>();
        Table table = catalog.table(name).orElseThrow();
        if (table.primaryKey().isEmpty()) {
            doubts.add("It needs a primary key to be copied along.");
        }
        if (isOneCustomersEach(name)) {
            doubts.add(
                    "Its rows seem to be one customer's each. Give it the column " + key
                            + " before the first move. Otherwise their copies stay behind, and a customer cannot return after changing one.");
        } else if (hasKeyColumn(table)) {
            doubts.add(
                    "It has the column " + key
                            + ", which may be null. List it under tables if its rows are that customer's, and copy built-in rows without one to all partitions.");
        }
        if (!table.unique().isEmpty()) {
            doubts.add(
                    "Two regions can create the same " + String.join(", ", table.unique())
                            + " under different ids, and the customers who reference these rows then cannot move between them.");
        }
        if (!keysToGroup(name).isEmpty()) {
            doubts.add(doubtAboutReferences(name));
        }
        List<String> left = catalog.keysTo(name).stream()
                .map(ForeignKey::child)
                .filter(child -> !members.containsKey(child) && !allShared.contains(child))
                .distinct()
                .toList();
        if (!left.isEmpty()) {
            doubts.add("Its rows are copied without those of " + String.join(", ", left) + ".");
        }
        return new Entry<>(name, doubts);
    }

    private String doubtAboutStaying(String name) {
        if (!keysToGroup(name).isEmpty()) {
            return doubtAboutReferences(name);
        }
        Table table = catalog.table(name).orElseThrow();
        Optional<String> pair = polymorphicReference(table);
        if (pair.isPresent()) {
            return "It seems to reference rows of any table by " + pair.get()
                    + ". If some belong to customers, give it the column " + key + ", and run this command again.";
        }
        return "It seems to reference " + String.join(" and ", undeclaredReferences(table))
                + ", but has no foreign key, so its rows would stay behind. Add one, and run this command again.";
    }

    /** Finds the columns that are named after a table of the group, as website_id or websiteId is after website or websites. */
    private List<String> undeclaredReferences(Table table) {
        List<String> found = new ArrayList<>();
        for (String column : table.columns()) {
            Matcher name = NAMED_AFTER_TABLE.matcher(column);
            if (name.matches()) {
                String stem = bare(name.group(1));
                List<String> forms = List.of(stem, stem + "s", stem + "es", stem.replaceFirst("y$", "ies"));
                members.keySet().stream()
                        .filter(member -> forms.contains(bare(member)))
                        .forEach(member -> found.add(member + " by " + column));
            }
        }
        return found;
    }

    /** Finds the pair of a type and an id, as in Rails' record_type and record_id, or Django's content_type_id and object_id. */
    private static Optional<String> polymorphicReference(Table table) {
        for (String type : table.columns()) {
            for (String id : table.columns()) {
                String stem = bare(id).replaceFirst("(id|pk)$", "");
                boolean isPair = bare(type).equals(stem + "type")
                        || (bare(type).equals("contenttypeid") && stem.equals("object"));
                if (isPair && !stem.isEmpty() && !stem.equals(bare(id))) {
                    return Optional.of(type + " and " + id);
                }
            }
        }
        return Optional.empty();
    }

    /** A name without its schema, its underscores and its capitals. */
    private static String bare(String name) {
        return name.substring(name.indexOf('.') + 1).replace("_", "").toLowerCase(Locale.ROOT);
    }

    private String doubtAboutReferences(String name) {
        String targets = keysToGroup(name).stream()
                .map(reference -> reference.parent() + " by " + String.join(", ", reference.columns()))
                .collect(Collectors.joining(" and "));
        return "It references " + targets
                + ", which does not show whose its rows are. A customer whom they reference cannot move.";
    }
}
