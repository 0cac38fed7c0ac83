package io.foreshard.partitions.tables;

import io.foreshard.core.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Something that stays in a partition after its table group is removed, because the application may rely on it by now. Immutable.
 *
 * @param statements they remove it
 */
public record Leftover(String what, List<String> statements) {

    private static final Set<Long> TYPE_LIMITS = Set.of(
            (long) Short.MAX_VALUE,
            (long) Short.MIN_VALUE,
            (long) Integer.MAX_VALUE,
            (long) Integer.MIN_VALUE,
            Long.MAX_VALUE,
            Long.MIN_VALUE);

    /** Looks at partitions from which the fence has been taken off. */
    public static Map<PartitionId, List<Leftover>> of(Map<PartitionId, TableGroupInstallation> partitions) {
        List<Sequence> sequences = partitions.values().stream()
                .flatMap(one -> one.sequences().values().stream())
                .filter(Sequence::isReadable)
                .toList();
        Map<PartitionId, List<Leftover>> all = new LinkedHashMap<>();
        partitions.forEach((id, installation) -> {
            List<Leftover> here = new ArrayList<>();
            sequences.stream()
                    .filter(one -> one.partition().equals(id) && (hasRemainder(one) || hasRange(one)))
                    .forEach(one -> here.add(ofSequence(one, sequences)));
            here.addAll(installation.leftoversInCatalog());
            all.put(id, List.copyOf(here));
        });
        return all;
    }

    private static boolean hasRemainder(Sequence one) {
        return one.step() == SequenceSeparation.DEFAULT_STEP
                || (one.step() > 1 && one.comment().contains(SequenceRelation.NO_BLOCKS));
    }

    private static boolean hasRange(Sequence one) {
        return !TYPE_LIMITS.contains(
                one.facts().path(one.ascends() ? "max" : "min").asLong());
    }

    private static Leftover ofSequence(Sequence one, Collection<Sequence> all) {
        String what = hasRemainder(one)
                ? "the step of sequence " + one.name() + ", unless it is your own"
                : "the range of sequence " + one.name() + "; put in the limits that it had before, if it had any";
        String change =
                hasRemainder(one) ? one.alterStep(1) : "ALTER SEQUENCE " + one.name() + " NO MINVALUE NO MAXVALUE;";
        return new Leftover(what, List.of("BEGIN; " + change + " " + passAllIds(one, all) + " COMMIT;"));
    }

    /** Customers have brought the ids of other partitions along, also of those that are no longer configured. The sequence would now run into them. */
    private static String passAllIds(Sequence one, Collection<Sequence> all) {
        long highest = all.stream()
                .filter(other -> other.name().equals(one.name())
                        || !Collections.disjoint(other.filledColumns(), one.filledColumns()))
                .mapToLong(Sequence::last)
                .reduce(one.last(), Math::max);
        List<String> ids = new ArrayList<>(List.of("last_value", Long.toString(one.signed(highest))));
        one.columns()
                .forEach(column -> ids.add("(SELECT %s(%s) FROM %s)"
                        .formatted(one.ascends() ? "max" : "min", column.name(), column.table())));
        return "SELECT setval(%s, %s(%s)::bigint) FROM %s;"
                .formatted(
                        Scripts.literal(one.name()),
                        one.ascends() ? "greatest" : "least",
                        String.join(", ", ids),
                        one.name());
    }
}
