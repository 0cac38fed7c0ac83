package io.foreshard.logs;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Counts the records that became accesses although something in them could not be used, and words one note for each kind. Not thread-safe. */
public final class MappingNotes {

    enum Kind {
        UNKNOWN_OPERATION("Operations that are not known, such as %s, count as reads"),
        NO_ITEM(
                "Accesses without a usable item in the field %s count for the customer as a whole, but move no item that has accesses of its own; accessLogs.withoutItem (--without-item) can reject them"),
        AMBIGUOUS_ZONE(
                "The name of a time zone may have several meanings, and %s was assumed; accessLogs.timeZone (--time-zone) settles that"),
        NO_DURATION("Durations that are no plain numbers, such as %s, are ignored"),
        SEVERAL_CUSTOMERS(
                "Only the first customer of the list %s counts, because the mapped time is outside that list");

        private final String sentence;

        Kind(String sentence) {
            this.sentence = sentence;
        }
    }

    private final Map<Kind, String> sentences = new EnumMap<>(Kind.class);
    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    private final Consumer<String> onFirst;

    /** @param onFirst gets the note of each kind when it first applies, since a stream has no end at which to report it */
    public MappingNotes(Consumer<String> onFirst) {
        this.onFirst = onFirst;
    }

    void add(Kind kind, String example) {
        if (counts.merge(kind, 1L, Long::sum) == 1) {
            String sentence = kind.sentence.replace("%s", LogText.quoted(example));
            sentences.put(kind, sentence);
            onFirst.accept(sentence + ".");
        }
    }

    /** Whether a record has counted for its customer because the mapping found no item in it. */
    public boolean hasRecordsWithoutItem() {
        return counts.containsKey(Kind.NO_ITEM);
    }

    /** Returns the notes, each with the number of its records. */
    public List<String> summary() {
        return sentences.entrySet().stream()
                .map(note -> String.format(
                        Locale.ROOT,
                        "%s. That concerns %,d of the records.",
                        note.getValue(),
                        counts.get(note.getKey())))
                .toList();
    }
}
