package io.foreshard.whatif;

import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.runtime.VisibleText;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that say what a replay assumes of moves and copies. The plain model, by which placement is compared, has instant moves and no cache. */
final class ModelOptions {

    /** From the access to the cutover, as measured and rounded up; see docs/reference/whatif.md. */
    private static final String MEASURED_MOVE = "2s";

    private static final List<Double> USUAL_PRICES = List.of(0.5, 3.0, 15.0);
    private static final int MAX_PRICES = 8;

    /** A page runs several statements, one after the other. This is the count of the example shop, rounded. */
    private static final int ROUND_TRIPS_OF_TABLES = 4;

    /** The analyzer never measures more. */
    private static final int MAX_ROUND_TRIPS = 20;

    /** Each price is another replay, so a longer log gets them only on request. */
    private static final int MAX_ACCESSES_FOR_USUAL_PRICES = 250_000;

    @Option(
            names = "--move-duration",
            paramLabel = "DURATION",
            description = "How long a move takes, for the planner and for every fixed rule alike (default: "
                    + MEASURED_MOVE + ")")
    private @Nullable String moveDuration;

    @Option(
            names = "--log-delay",
            paramLabel = "DURATION",
            description = "How long your log takes to reach Kafka, such as 10s or 1h (default: ${DEFAULT-VALUE})")
    private String logDelay = "0s";

    @Option(
            names = "--data",
            paramLabel = "KIND",
            description =
                    "keys, all of which may be stale, or tables, which have no copies (default: strict reads, except for sidecar.boundedKeys of --config)")
    private @Nullable String data;

    @Option(
            names = "--round-trips",
            paramLabel = "N",
            description = "How many round trips to its data one request takes, from 1 to " + MAX_ROUND_TRIPS
                    + " (default: " + ROUND_TRIPS_OF_TABLES + " with --data tables, otherwise 1)")
    private @Nullable Double roundTrips;

    @Option(
            names = "--cache-time",
            paramLabel = "DURATION",
            description = "How long a plain cache keeps a copy (default: that of sidecar.cacheTimeToLive)")
    private @Nullable String cacheTime;

    @Option(
            names = "--prices",
            paramLabel = "C",
            split = ",",
            description =
                    "Further prices of a move to replay (default: 0.5,3,15 without --cost, for up to 250,000 accesses)")
    private List<Double> prices = List.of();

    /** Refuses wrong flags before a long log is read. */
    void check() {
        Stream.of(moveDuration, logDelay, cacheTime).filter(Objects::nonNull).forEach(DurationText::parse);
        if (data != null && !data.matches("(?i)keys|tables")) {
            throw new IllegalArgumentException("--data " + VisibleText.of(data) + ": expected keys or tables");
        }
        if (roundTrips != null && !(roundTrips >= 1 && roundTrips <= MAX_ROUND_TRIPS)) {
            throw new IllegalArgumentException(
                    "--round-trips " + roundTrips + ": expected a number from 1 to " + MAX_ROUND_TRIPS);
        }
        if (prices.size() > MAX_PRICES || !prices.stream().allMatch(price -> price > 0 && price < 1e6)) {
            throw new IllegalArgumentException(
                    "--prices " + prices + ": expected at most " + MAX_PRICES + " numbers above 0 and below 1,000,000");
        }
    }

    Assumptions assumptions(@Nullable Region home, boolean isPlain) {
        Duration duration =
                DurationText.parse(Objects.requireNonNullElse(moveDuration, isPlain ? "0s" : MEASURED_MOVE));
        double usual = !isPlain && "tables".equalsIgnoreCase(data) ? ROUND_TRIPS_OF_TABLES : 1;
        return new Assumptions(
                home,
                duration,
                DurationText.parse(logDelay),
                Assumptions.DEFAULT.forecastFamily(),
                Objects.requireNonNullElse(roundTrips, usual));
    }

    /**
     * As in the product, reads are strict unless the user has said otherwise.
     *
     * @param mayBeStale whether the configuration lets caches answer for an item
     */
    Caching caching(AccessLog log, Set<String> tableGroups, Predicate<ItemId> mayBeStale, double timeFactor) {
        Set<ItemId> cacheable = "tables".equalsIgnoreCase(data)
                ? Set.of()
                : log.accesses().stream()
                        .map(Access::item)
                        .distinct()
                        .filter(item -> !tableGroups.contains(item.itemId()))
                        .filter(item -> data != null || mayBeStale.test(item))
                        .collect(Collectors.toSet());
        if (cacheable.isEmpty()) {
            return Caching.NONE;
        }
        SidecarSettings shipped = SettingRecords.defaults(SidecarSettings.class);
        return new Caching(
                cacheable::contains,
                cacheTime == null ? shipped.cacheTimeToLive() : DurationText.parse(cacheTime),
                shipped.standingCopies(),
                timeFactor);
    }

    List<Double> prices(AccessLog log, boolean hasGivenCost) {
        return prices.isEmpty() && !hasGivenCost && log.accesses().size() <= MAX_ACCESSES_FOR_USUAL_PRICES
                ? USUAL_PRICES
                : prices;
    }
}
