package io.foreshard.whatif;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.logs.CountryCodes;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import io.foreshard.whatif.files.LogFile;
import io.foreshard.whatif.files.LogFiles;
import io.foreshard.whatif.files.ReadOptions;
import io.foreshard.whatif.files.SkippedRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Collects the accesses of some files in memory. For one use by one thread. */
final class LogReading {

    private static final int MAX_ACCESSES = 50_000_000;

    /** The time and memory of a replay grow with the number of regions. More than these mean that the wrong field was taken for the region. */
    private static final int MAX_REGIONS = 100;

    /** No-break spaces, zero-width spaces and byte order marks come along with copied text. */
    private static final Pattern HIDDEN_CHARACTER = Pattern.compile("[\\x{A0}\\x{2007}\\x{202F}\\x{200B}\\x{FEFF}]");

    private final Progress progress;
    private final List<Access> accesses = new ArrayList<>();
    private final CountryCodes countryCodes = new CountryCodes();
    private final List<String> warnings = new ArrayList<>();

    // A log names each region and item many times, so they are kept only once.
    private final Map<String, Region> regions = new HashMap<>();
    private final Map<ItemId, ItemId> items = new HashMap<>();

    LogReading(Consumer<String> progress) {
        this.progress = new Progress(progress);
    }

    /**
     * @param onMapping gets each mapping, before its files are read
     * @throws IllegalArgumentException if there is no access, or more than can be replayed
     */
    AccessLog read(List<LogFile> files, ReadOptions options, Consumer<AccessLogConfiguration> onMapping)
            throws IOException {
        SkippedRows skipped = new SkippedRows();
        boolean hasRecordsWithoutItem;
        try (LogFiles all = new LogFiles(options, skipped)) {
            countryCodes.addAll(all.read(files, onMapping, this::keep));
            warnings.addAll(all.warnings());
            hasRecordsWithoutItem = all.hasRecordsWithoutItem();
        }
        warnOfHiddenCharacters();
        accesses.sort(Comparator.comparingLong(Access::timestampMillis));
        if (accesses.isEmpty()) {
            String names = files.size() == 1 ? files.get(0).path().toString() : "each of the files";
            throw new IllegalArgumentException((skipped.count() + skipped.files() == 0
                            ? names + " holds no accesses"
                            : skipped.refusal(
                                    "no row is an access. If a field was guessed wrongly, give --customer, --time or --region"))
                    + (skipped.excluded() == 0 ? "" : "\n" + Notes.ofExcluded(skipped.excluded())));
        }
        return new AccessLog(accesses, skipped, hasRecordsWithoutItem);
    }

    /** Returns which values of the files were read as the codes of countries. */
    CountryCodes countryCodes() {
        return countryCodes;
    }

    /** Returns the doubts in spite of which the log was read. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** An id is the key of its data, so it is never corrected. */
    private void warnOfHiddenCharacters() {
        items.keySet().stream()
                .map(ItemId::key)
                .filter(HIDDEN_CHARACTER.asPredicate())
                .min(Comparator.naturalOrder())
                .ifPresent(key -> warnings.add("Some ids contain a no-break or zero-width space, such as '"
                        + VisibleText.of(key) + "'. They count apart from ids that look the same."));
    }

    private void keep(AccessEvent event) {
        if (accesses.size() == MAX_ACCESSES) {
            throw new IllegalArgumentException(
                    "the log has more than " + MAX_ACCESSES + " accesses, which are held in memory; cut it first");
        }
        accesses.add(new Access(
                event.getTimestamp(),
                items.computeIfAbsent(new ItemId(event.getCustomerId(), event.getItemId()), same -> same),
                regions.computeIfAbsent(event.getRegion(), Region::new),
                event.getOperation() == Operation.WRITE));
        if (regions.size() > MAX_REGIONS) {
            throw new IllegalArgumentException("the log has more than " + MAX_REGIONS + " regions, such as "
                    + event.getRegion() + "; name another field with --region, or group its values with --alias");
        }
        if (progress.isDue()) {
            progress.report(String.format(Locale.ROOT, "reading: %,d accesses", accesses.size()));
        }
    }
}
