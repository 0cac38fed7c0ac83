package io.foreshard.whatif.files;

import io.foreshard.configuration.LogField;
import io.foreshard.logs.AccessMapping;
import io.foreshard.logs.JsonFields;
import io.foreshard.logs.LogRecords;
import io.foreshard.logs.LogText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The first records of a log, in which fields are looked for by their names and values. Not thread-safe. */
final class LogSample {

    private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}0-9]");
    private static final Pattern BETWEEN_WORDS =
            Pattern.compile("[^A-Za-z0-9]+|(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])");

    private final List<Map<String, String>> records;
    private final Set<String> names = new LinkedHashSet<>();

    // An audit log has hundreds of names, and each is compared with hundreds of candidates, so their forms are kept.
    private final Map<String, String> plainNames = new HashMap<>();
    private final Map<String, List<String>> endingsOfNames = new HashMap<>();

    LogSample(List<Map<String, String>> records) {
        this.records = List.copyOf(records);
        records.forEach(record -> names.addAll(record.keySet()));
    }

    List<Map<String, String>> records() {
        return records;
    }

    /** The names of all fields, in the order in which they occur. */
    Set<String> names() {
        return names;
    }

    /** Returns the same records with some of their fields. */
    LogSample only(Predicate<String> isKept) {
        Set<String> kept = names.stream().filter(isKept).collect(Collectors.toSet());
        if (kept.size() == names.size()) {
            return this;
        }
        List<Map<String, String>> narrowed = new ArrayList<>();
        for (Map<String, String> record : records) {
            Map<String, String> copy = new LinkedHashMap<>(record);
            copy.keySet().retainAll(kept);
            narrowed.add(copy);
        }
        return new LogSample(narrowed);
    }

    /** Returns the same records without the texts that are JSON, and without the fields inside them. */
    LogSample withoutJsonTexts() {
        List<LogField> texts =
                fields().filter(field -> count(field, JsonFields::isJson) > 0).toList();
        Set<String> whole = texts.stream()
                .filter(text -> mostly(text, JsonFields::isJson))
                .map(LogField::name)
                .collect(Collectors.toSet());
        return only(name ->
                !whole.contains(name) && texts.stream().noneMatch(text -> LogRecords.isInside(name, text.name())));
    }

    Stream<LogField> fields() {
        return names.stream().map(LogField::named);
    }

    /** Returns the fields that have one of these names, whatever their capitals and punctuation, in the order of the names. */
    Stream<LogField> named(List<String> candidates) {
        return candidates.stream()
                .map(LogSample::plain)
                .flatMap(candidate -> names.stream()
                        .filter(name -> plainNames
                                .computeIfAbsent(name, LogSample::plain)
                                .equals(candidate)))
                .map(LogField::named);
    }

    /** As {@link #named}, and after each name the fields that end in it: {@code X-Tenant} and {@code cloud.region} end in a name, {@code subtenant} does not. */
    Stream<LogField> endingIn(List<String> candidates) {
        return candidates.stream()
                .flatMap(candidate -> Stream.concat(named(List.of(candidate)), withEnding(plain(candidate))));
    }

    private Stream<LogField> withEnding(String ending) {
        return names.stream()
                .filter(name ->
                        endingsOfNames.computeIfAbsent(name, LogSample::endings).contains(ending))
                .map(LogField::named);
    }

    private static List<String> endings(String name) {
        List<String> words = words(name);
        List<String> endings = new ArrayList<>();
        for (int i = 1; i < words.size(); i++) {
            endings.add(plain(String.join("", words.subList(i, words.size()))));
        }
        return endings;
    }

    /** Returns a name in lower case, without punctuation. */
    static String plain(String name) {
        return PUNCTUATION.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("");
    }

    /** Returns the values of a field, from the records that have one. */
    List<String> values(LogField field) {
        return records.stream()
                .map(record -> AccessMapping.time(record, field))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Whether at least a tenth of the records have a value. Many requests to a web server are for no customer, but for a picture or a script. */
    boolean isUsed(LogField field) {
        return values(field).size() * 10 >= records.size();
    }

    /** Returns how many records have a value of the field that passes a test. */
    long count(LogField field, Predicate<String> test) {
        return values(field).stream().filter(test).count();
    }

    /** Whether the field is used, and at least half of its values pass a test. */
    boolean mostly(LogField field, Predicate<String> test) {
        List<String> values = values(field);
        return isUsed(field) && values.stream().filter(test).count() * 2 >= values.size();
    }

    /** Returns whether any word of a field's name is one of these. */
    static boolean hasWord(LogField field, Set<String> words) {
        return words(field.name()).stream().map(LogSample::plain).anyMatch(words::contains);
    }

    private static List<String> words(String name) {
        return List.of(BETWEEN_WORDS.split(name));
    }

    /** Returns the different values of a field, without NULL and the like. */
    List<String> distinct(LogField field) {
        return values(field).stream()
                .filter(value -> !LogText.isPlaceholder(value))
                .distinct()
                .toList();
    }

    /** Returns the values of two fields, from the records that have both. */
    List<Map.Entry<String, String>> pairs(LogField first, LogField second) {
        List<Map.Entry<String, String>> pairs = new ArrayList<>();
        for (Map<String, String> record : records) {
            String one = AccessMapping.time(record, first);
            String other = AccessMapping.time(record, second);
            if (one != null && other != null && !LogText.isPlaceholder(one) && !LogText.isPlaceholder(other)) {
                pairs.add(Map.entry(one, other));
            }
        }
        return pairs;
    }

    /** Returns whether two fields disagree in more than a tenth of the records that have both. */
    boolean disagree(LogField first, LogField second, BiPredicate<String, String> differ) {
        List<Map.Entry<String, String>> pairs = pairs(first, second);
        return pairs.stream()
                                .filter(pair -> differ.test(pair.getKey(), pair.getValue()))
                                .count()
                        * 10
                > pairs.size();
    }
}
