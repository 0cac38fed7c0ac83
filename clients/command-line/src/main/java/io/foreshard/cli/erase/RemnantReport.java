package io.foreshard.cli.erase;

import io.foreshard.cli.CheckedPlaces;
import io.foreshard.cli.erase.ErasureRecord.Staying;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.Remnant.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Puts into words what the databases keep of a customer outside the table groups. Immutable. */
record RemnantReport(Map<String, List<Remnant>> byPlace) {

    boolean isEmpty() {
        return byPlace.values().stream().allMatch(List::isEmpty);
    }

    List<String> tablesWithRows() {
        return everywhere(Kind::presumesRows);
    }

    List<String> notSearched() {
        return everywhere(kind -> !kind.isSeen());
    }

    long largeObjects() {
        return byPlace.values().stream()
                .mapToLong(here -> names(here, Kind.LARGE_OBJECT::equals).size())
                .sum();
    }

    List<Staying> stays() {
        List<Staying> stays = new ArrayList<>();
        byPlace.forEach((place, here) -> here.stream()
                .map(Remnant::kind)
                .distinct()
                .sorted()
                .forEach(kind -> {
                    List<String> names = names(here, kind::equals);
                    stays.add(new Staying(
                            place, what(kind) + String.join(", ", names), CheckedPlaces.remedy(kind, names)));
                }));
        return stays;
    }

    private List<String> everywhere(Predicate<Kind> wanted) {
        return byPlace.values().stream()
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
}
