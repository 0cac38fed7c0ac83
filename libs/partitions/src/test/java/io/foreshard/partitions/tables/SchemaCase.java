package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.RemnantSearch;
import io.foreshard.partitions.RowErasure;
import io.foreshard.partitions.TableCustomers;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs one case: SQL with steps in comments. A step that ends with {@code : TEXT} has to be refused, with this text in the reason.
 *
 * <pre>
 * --! case NAME                 begins a case; "privileged" in the name gives migrations the rights that need a superuser
 * --! group KEY TABLE...        a table is NAME, NAME(COLUMN), NAME&gt;PARENT, -NAME if it stays, or +NAME if it is shared;
 *                               !NAME is ignored, and ?NAME a look-up; =inPlace clears setAside
 * --! customer ID               whom to move; default 1
 * --! large                     from here on, every customer is copied as a large one
 * --! a|b|both [postgres]       the SQL that follows runs there, as the tables' owner or as a superuser
 * --! refused a|b SQLSTATE      the SQL that follows fails there
 * --! expect a|b VALUE          the SQL that follows ends with this value
 * --! check                     refused if a finding blocks, or if the installed fence has a fault
 * --! compare                   refused if tables check finds that the partitions differ
 * --! copies                    refused if tables check finds copies of shared rows that differ or lack their mark
 * --! mark                      the same after marking them, as tables install does
 * --! change [a|b]              runs the SQL that follows as tables change does
 * --! forbid a|b ID             a policy keeps this customer out of that partition
 * --! warnings                  refused if the check has a warning
 * --! sequences                 what tables sequences does
 * --! catchUp                   advances the sequences as import does; refused with the outcome of one that gets a warning
 * --! install                   check, and install whatever it says
 * --! aside a|b                 sets the old copies there aside
 * --! back a|b                  makes that partition the home again, as reconcile does
 * --! holding a|b: TEXT         what the guard on deletions learns there
 * --! erasable a|b              refused if an erasure would be, or with all that is outside the group
 * --! erase a|b                 erases the rows there; refused with all that is left
 * --! named a|b                 refused with the customers that are outside the group, and the places that may have others
 * --! remaining a|b             refused with all that would be lost with that partition
 * --! verify                    what tables verify does
 * --! copy a|b, cutover, settle the three parts of a move; commit a|b is the first two
 * --! move a|b                  all three; the rows of both partitions together must stay the same, but for copies of shared rows
 * </pre>
 */
final class SchemaCase {

    private static final long ERASURE_EPOCH = 1_000_000;
    private static final Pattern STEP = Pattern.compile("(\\w+) ?(.*?)(?:: (.*))?");
    private static final Pattern TABLE = Pattern.compile("(\\w+)(?:\\((\\w+)\\)|>(\\w+))?");

    private final TwoRegions regions;
    private TableGroupConfiguration group = new TableGroupConfiguration(TwoRegions.GROUP, "", List.of());
    private String customer = "1";
    private @Nullable Move move;

    SchemaCase(TwoRegions regions) {
        this.regions = regions;
    }

    /** @param text everything after {@code --! case} */
    void run(String text) throws SQLException {
        List<String> steps = List.of(text.split("(?m)^--! "));
        regions.reset(steps.get(0).lines().findFirst().orElseThrow().contains("privileged"));
        int fewRows = TableGroupStore.fewRows;
        try {
            for (String step : steps.subList(1, steps.size())) {
                String[] headAndSql = step.split("\n", 2);
                step(headAndSql[0], headAndSql[1]);
            }
        } finally {
            TableGroupStore.fewRows = fewRows;
            if (move != null) {
                var _ = move.abort(); // a copy that a failed case has left open would hold up the next ones
            }
        }
    }

    private void step(String head, String sql) throws SQLException {
        Matcher parts = STEP.matcher(head);
        assertTrue(parts.matches(), head);
        List<String> words = List.of(parts.group(2).split(" "));
        Optional<String> refusal = perform(parts.group(1), words, sql);
        String expected = parts.group(3);
        if (expected == null) {
            assertEquals(Optional.empty(), refusal, head);
        } else {
            assertTrue(refusal.filter(why -> why.contains(expected)).isPresent(), () -> head + " gave " + refusal);
        }
    }

    private Optional<String> perform(String verb, List<String> words, String sql) throws SQLException {
        switch (verb) {
            case "group" -> group = group(words);
            case "customer" -> customer = words.get(0);
            case "large" -> TableGroupStore.fewRows = 0;
            case "a", "b", "both" -> {
                for (PartitionId id : verb.equals("both") ? TwoRegions.BOTH : List.of(new PartitionId(verb))) {
                    var _ = words.contains("postgres") ? regions.asSuperuser(id, sql) : regions.run(id, sql);
                }
            }
            case "aside" -> {
                var _ = regions.run(
                        partition(words), "UPDATE foreshard_tables.old_copy SET due = now() WHERE due IS NOT NULL");
                return Move.refusal(store(words).tables().orElseThrow()::setOldCopiesAside);
            }
            case "change" -> {
                Optional<PartitionId> only = words.get(0).isEmpty() ? Optional.empty() : Optional.of(partition(words));
                return regions.withInstallations(group, both -> Move.refusal(() -> SharedChange.run(both, sql, only)));
            }
            case "forbid" -> forbid(partition(words), words.get(1));
            case "refused" -> {
                SQLException e = assertThrows(SQLException.class, () -> regions.run(partition(words), sql), sql);
                assertEquals(words.get(1), e.getSQLState(), e.getMessage());
            }
            case "expect" ->
                assertEquals(String.join(" ", words.subList(1, words.size())), regions.run(partition(words), sql), sql);
            default -> {
                return attempt(verb, words);
            }
        }
        return Optional.empty();
    }

    private Optional<String> attempt(String verb, List<String> words) throws SQLException {
        return switch (verb) {
            case "check" -> blocking().or(this::fault);
            case "compare" ->
                regions.withInstallations(
                        group,
                        both -> Objects.requireNonNull(both.get(TwoRegions.B))
                                .differenceFrom(Objects.requireNonNull(both.get(TwoRegions.A))));
            case "copies" -> problems(regions.withInstallations(group, SharedCopies::check));
            case "mark" -> problems(regions.withInstallations(group, SharedCopies::mark));
            case "sequences" -> regions.withInstallations(group, SchemaCase::separateSequences);
            case "catchUp" -> regions.withInstallations(group, SchemaCase::catchUp);
            case "warnings" -> findings(Finding.Severity.WARNING);
            case "install" -> {
                Optional<String> blocking = blocking();
                regions.install(group);
                yield blocking;
            }
            case "verify" ->
                regions.verify(customer).stream()
                        .flatMap(report -> report.refusal().stream())
                        .findFirst();
            case "holding" ->
                Optional.of(store(words)
                        .holdingAsync(new ItemId(customer, TwoRegions.GROUP))
                        .handle((held, failure) -> failure == null ? "version " + held.version() : failure.toString())
                        .join());
            case "back" -> Move.refusal(() -> makeHome(store(words)));
            case "erasable" -> erasable(store(words));
            case "erase" -> erase(store(words));
            case "named" -> named(searchOf(store(words)));
            case "remaining" -> leaves(searchOf(store(words)).remainingRows(TwoRegions.GROUP));
            case "copy" -> begin(partition(words)).copy();
            case "commit" -> begin(partition(words)).commit();
            case "cutover" -> Objects.requireNonNull(move).cutOver();
            case "settle" -> Objects.requireNonNull(move).cleanUp();
            case "move" -> move(partition(words));
            default -> throw new IllegalArgumentException("unknown step " + verb);
        };
    }

    private AsyncPartitionStore store(List<String> words) {
        return (AsyncPartitionStore) regions.store(partition(words));
    }

    private void forbid(PartitionId forbidden, String id) {
        for (PartitionId partition : TwoRegions.BOTH) {
            store(List.of(partition.name()))
                    .tables()
                    .orElseThrow()
                    .restrict(
                            TwoRegions.GROUP,
                            List.of(new TableCustomers.Rule(new Glob(id), partition.equals(forbidden))));
        }
    }

    private static Optional<String> problems(List<Finding> findings) {
        return findings.stream().map(Finding::problem).reduce((one, other) -> one + "\n" + other);
    }

    private void makeHome(AsyncPartitionStore store) {
        ItemId item = new ItemId(customer, TwoRegions.GROUP);
        OwnerRecords records = store.records(Optional.of(TwoRegions.GROUP)).orElseThrow();
        ItemRecord seen = Objects.requireNonNull(
                Objects.requireNonNull(records.read(Map.of(customer, Set.of())).get(customer))
                        .items()
                        .get(item));
        assertTrue(seen.version() > 0, "a repair has to see the copy");
        OwnerRecord owner =
                new OwnerRecord(Role.OWNER, seen.own().epoch() + 1, seen.own().fence(), false, false, Optional.empty());
        assertTrue(records.replace(item, seen, owner, OwnerRecords.Data.KEEP));
    }

    private Optional<String> erasable(AsyncPartitionStore store) {
        ItemId item = new ItemId(customer, TwoRegions.GROUP);
        return Move.refusal(() -> store.rowErasure().orElseThrow().requireErasable(item))
                .or(() -> leaves(searchOf(store).ofCustomer(item)));
    }

    private Optional<String> erase(AsyncPartitionStore store) {
        ItemId item = new ItemId(customer, TwoRegions.GROUP);
        RowErasure erasure = store.rowErasure().orElseThrow();
        assertTrue(erasure.close(item, ERASURE_EPOCH));
        List<Remnant> left =
                new ArrayList<>(erasure.eraseRows(item, ERASURE_EPOCH).keptObjects());
        left.addAll(searchOf(store).ofCustomer(item));
        return leaves(left);
    }

    private static Optional<String> named(RemnantSearch search) {
        List<Remnant> found = new ArrayList<>();
        List<Remnant> unsearched = search.forEachCustomer(
                TwoRegions.GROUP, (place, id) -> found.add(new Remnant(place.kind(), id + " in " + place.name())));
        found.addAll(unsearched);
        return leaves(found);
    }

    private static RemnantSearch searchOf(AsyncPartitionStore store) {
        return store.tables().orElseThrow().remnants();
    }

    private static Optional<String> leaves(List<Remnant> remnants) {
        return remnants.stream()
                .map(one -> one.kind() + " " + one.name())
                .sorted()
                .reduce((one, other) -> one + ", " + other)
                .map(all -> "leaves " + all + ".");
    }

    private Move begin(PartitionId to) {
        move = regions.move(customer, to);
        return move;
    }

    private Optional<String> move(PartitionId to) throws SQLException {
        List<String> before = regions.rows();
        List<String> atTarget = regions.rows(to);
        Move whole = begin(to);
        Optional<String> refusal = whole.commit();
        if (refusal.isEmpty()) {
            assertEquals(Optional.empty(), whole.cleanUp());
            assertNotEquals(atTarget, regions.rows(to), "nothing has arrived");
        }
        // Shared rows that were copied along are in both partitions.
        List<String> after = new ArrayList<>(regions.rows());
        before.forEach(row -> assertTrue(after.remove(row), () -> row + " is gone"));
        after.removeIf(row -> refusal.isEmpty()
                && before.contains(row)
                && group.shared().contains(row.substring(0, row.indexOf(' '))));
        assertEquals(List.of(), after);
        return refusal;
    }

    private static Optional<String> separateSequences(Map<PartitionId, TableGroupInstallation> both) {
        return Move.refusal(
                () -> SequenceSeparation.plan(both, OptionalInt.empty()).forEach(separation -> separation.apply(both)));
    }

    private static Optional<String> catchUp(Map<PartitionId, TableGroupInstallation> both) {
        return SequenceCatchUp.advance(both, both.keySet(), 0).stream()
                .filter(outcome -> outcome.safety() != SequenceCatchUp.Safety.ADVANCED)
                .map(Object::toString)
                .findFirst();
    }

    private Optional<String> blocking() {
        return findings(Finding.Severity.BLOCKS);
    }

    private Optional<String> findings(Finding.Severity severity) {
        return regions.check(group).stream()
                .filter(finding -> finding.severity() == severity)
                .map(finding -> finding.problem() + "; " + finding.remedy())
                .reduce((one, other) -> one + "\n" + other);
    }

    private Optional<String> fault() {
        try (TableGroupInstallation installation = regions.installation(TwoRegions.A, group)) {
            return installation.isInstalled() ? installation.fault() : Optional.empty();
        }
    }

    private static PartitionId partition(List<String> words) {
        return new PartitionId(words.get(0));
    }

    private static TableGroupConfiguration group(List<String> words) {
        List<GroupedTable> tables = new ArrayList<>();

        for (String word : words.subList(1, words.size())) {
            Matcher table = TABLE.matcher(word);
            if (table.matches()) {
                tables.add(new GroupedTable(table.group(1), table.group(2), table.group(3)));
            }
        }
        return new TableGroupConfiguration(
                TwoRegions.GROUP,
                words.get(0),
                tables,
                marked(words, "-"),
                marked(words, "+"),
                marked(words, "!"),
                marked(words, "?"),
                !words.contains("=inPlace"));
    }

    private static List<String> marked(List<String> words, String mark) {
        return words.stream()
                .filter(word -> word.startsWith(mark))
                .map(word -> word.substring(1))
                .toList();
    }

    static TableGroupConfiguration group(String line) {
        return group(Arrays.asList(line.split(" ")));
    }
}
