package io.foreshard.configuration.document;

import io.foreshard.configuration.Secret;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The parsed values of one configuration, defaults included. Immutable once read.
 *
 * @param byPath values by path segments, names in place of {@code *}
 */
record Values(Map<List<String>, Object> byPath) {

    /** The value at a path, of the type that its option declares; empty if it is not given or could not be parsed. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    <T> Optional<T> find(String... path) {
        return Optional.ofNullable((T) byPath.get(List.of(path)));
    }

    /** A secret whose value can be checked; empty if it is not given, or if this process has not read its file. */
    Optional<Secret> readSecret(String... path) {
        return this.<Secret>find(path).filter(secret -> !secret.isDeferred());
    }

    /** The names used under a section, sorted. */
    TreeSet<String> names(String... section) {
        return names(List.of(section));
    }

    TreeSet<String> names(List<String> section) {
        TreeSet<String> names = new TreeSet<>();
        for (List<String> path : byPath.keySet()) {
            if (path.size() > section.size() && path.subList(0, section.size()).equals(section)) {
                names.add(path.get(section.size()));
            }
        }
        return names;
    }
}
