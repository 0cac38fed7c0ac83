package io.foreshard.cli.erase;

import io.foreshard.runtime.VisibleText;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an erasure has done, as the command prints it. Immutable.
 *
 * @param known whether a store or the shard map knew the customer
 * @param complete whether nothing was found, all places were searched, and all jobs have answered
 * @param interruptedRunAt when an earlier run began that did not end; what it had erased is not counted here
 * @param unconfirmed the jobs that have run here and have not answered, so they may still have state of the customer
 * @param tablesWithRows the tables outside the groups in which rows of the customer were seen and stay, or which deny the look at them
 * @param largeObjects how many large objects of the erased rows could not be unlinked
 * @param notSearched the places in the databases of which it is unknown whether they keep data of the customer
 */
public record ErasureRecord(
        String customer,
        boolean known,
        boolean complete,
        Instant startedAt,
        Instant finishedAt,
        @Nullable Instant interruptedRunAt,
        List<Erased> erased,
        List<Expiring> expires,
        List<Staying> stays,
        List<String> unconfirmed,
        List<String> tablesWithRows,
        long largeObjects,
        List<String> notSearched) {

    /** @param what a plural noun */
    public record Erased(String place, String what, long count) {}

    /**
     * @param when in words
     * @param by the latest time, if one is known
     */
    public record Expiring(
            String place,
            String what,
            String when,
            @Nullable Instant by) {}

    public record Staying(String place, String what, String why) {}

    void print(PrintWriter out) {
        out.println("Customer " + VisibleText.of(customer + outcome()) + " between " + startedAt + " and " + finishedAt
                + "." + (known ? "" : " No store knew that id."));
        if (interruptedRunAt != null) {
            out.println("This completes a run of " + interruptedRunAt + ", whose counts are not included.");
        }
        unconfirmed.forEach(job ->
                out.println("UNKNOWN whether the " + job + " has erased its state: it has not answered. Start it and"
                        + " run this command again. If it is gone for good, add --jobs-gone " + job + "."));
        int width = Stream.of(
                        erased.stream().map(Erased::place),
                        expires.stream().map(Expiring::place),
                        stays.stream().map(Staying::place))
                .flatMap(places -> places)
                .mapToInt(String::length)
                .max()
                .orElse(1);
        String format = "  %-" + width + "s  %s%n";
        out.printf("%nErased%n");
        erased.stream().map(Erased::place).distinct().forEach(place -> out.printf(format, place, counts(place)));
        out.printf("%nExpires%n");
        expires.forEach(one -> out.printf(format, one.place(), VisibleText.of(one.what() + ": " + one.when())));
        out.printf("%nStays%n");
        stays.forEach(one -> out.printf(format, one.place(), VisibleText.of(one.what() + ": " + one.why())));
    }

    private String outcome() {
        List<String> seen = tablesWithRows.stream()
                .filter(table -> !notSearched.contains(table))
                .toList();
        List<String> rest = new ArrayList<>();
        if (!seen.isEmpty()) {
            rest.add(" still has rows in " + String.join(", ", seen));
        }
        if (largeObjects > 0) {
            rest.add(" still has large objects");
        }
        List<String> unknown = Stream.concat(
                        notSearched.stream(), unconfirmed.stream().map(job -> "the " + job))
                .toList();
        if (!unknown.isEmpty()) {
            rest.add(" may still have data in " + String.join(", ", unknown));
        }
        return rest.isEmpty() ? " was erased" : String.join(", and", rest) + ". Its other data was deleted";
    }

    private String counts(String place) {
        List<String> counts = erased.stream()
                .filter(one -> one.place().equals(place) && one.count() > 0)
                .map(one -> String.format(Locale.ROOT, "%s: %,d", one.what(), one.count()))
                .toList();
        return counts.isEmpty() ? "nothing was there" : String.join(", ", counts);
    }
}
