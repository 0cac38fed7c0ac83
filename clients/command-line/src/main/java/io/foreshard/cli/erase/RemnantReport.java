package io.foreshard.cli.erase;

import io.foreshard.cli.erase.ErasureRecord.Staying;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.Remnant.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Puts into words what the databases keep of a customer outside the table groups. Immutable. */
record RemnantReport(Map<PartitionId, List<Remnant>> byPartition) {

    List<String> tablesWithRows() {
        return everywhere(Kind::presumesRows);
    }

    List<String> notSearched() {
        return everywhere(kind -> !kind.isSeen());
    }

    long largeObjects() {
        return byPartition.values().stream()
                .mapToLong(here -> names(here, Kind.LARGE_OBJECT::equals).size())
                .sum();
    }

    List<Staying> stays() {
        List<Staying> stays = new ArrayList<>();
        byPartition.forEach((partition, here) -> here.stream()
                .map(Remnant::kind)
                .distinct()
                .sorted()
                .forEach(kind -> stays.add(new Staying(
                        partition.name(), what(kind) + String.join(", ", names(here, kind::equals)), why(kind)))));
        return stays;
    }

    private List<String> everywhere(Predicate<Kind> wanted) {
        return byPartition.values().stream()
                .flatMap(here -> names(here, wanted).stream())
                .distinct()
                .toList();
    }

    private static List<String> names(List<Remnant> remnants, Predicate<Kind> wanted) {
        return remnants.stream()
                .filter(one -> wanted.test(one.kind()))
                .map(Remnant::name)
                .distinct()
                .sorted()
                .toList();
    }

    private static String what(Kind kind) {
        if (kind == Kind.LARGE_OBJECT) {
            return "the large objects ";
        }
        return kind.isSeen() ? "the customer's rows in " : "any data of the customer in ";
    }

    private static String why(Kind kind) {
        return switch (kind) {
            case ROWS -> "they are in no table group; delete them yourself";
            case VIEW_ROWS, DERIVED_VIEW ->
                "a materialized view keeps its rows until you run REFRESH MATERIALIZED VIEW";
            case LARGE_OBJECT -> "the erased rows referenced them; call lo_unlink for each that no other row needs";
            case UNREADABLE -> "the owner of the group's tables may not read them; search them yourself";
            case HIDDEN -> "row-level security may hide rows; search them with a role that has BYPASSRLS";
            case UNSEARCHABLE ->
                "they are foreign tables, or their key column holds no single id; search them yourself";
            case UNASSIGNED_OBJECTS -> "a large object does not name its customer; unlink those that no row references";
        };
    }
}
