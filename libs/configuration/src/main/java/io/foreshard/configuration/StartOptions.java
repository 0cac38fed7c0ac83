package io.foreshard.configuration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.schemas.ReportingJob;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options that a program reads only when it starts. A job sends them in its reports, and an executor or sidecar writes them to its
 * key in etcd, so that commands can compare what runs with a file.
 * Addresses and logins are left out, since they may differ between machines, and so are all secrets. Immutable.
 *
 * @param texts the values by their paths in the file
 */
public record StartOptions(Map<String, String> texts) {

    /** A longer value, such as a list of address ranges, is replaced by its hash. */
    private static final int MAX_TEXT_LENGTH = 200;

    private static final String OF_JOBS = "regions|timeScale\\..*|tables\\..*\\.key";

    /** The analyzer takes the {@link LiveParameters} while it runs, so they are not among these. */
    private static final Pattern OF_ANALYZER = anyOf(
            OF_JOBS,
            "analyzer\\.(?!(readWeight|writeWeight|demandFloor)$).*",
            "accessLogs\\..*",
            "planner\\.moveCostRoundTrips");

    private static final Pattern OF_PLANNER = anyOf(
            OF_JOBS,
            "(planner|controlGroup|roundTrips)\\..*",
            "partitions\\.[^.]*\\.(region|kind)",
            "analyzer\\.(catchUpBound|idleTimeout|stateTimeToLive|maximumItemsPerCustomer|jsonTopics)",
            "executor\\.migrationDeadline",
            "accessLogs\\.(item|withoutItem)");

    private static final String OF_SERVICES = "regions|(timeScale|tables|controlGroup|roundTrips)\\..*"
            + "|partitions\\.[^.]*\\.(region|kind|capacity|maximumConnections)"
            + "|planner\\.capacityHeadroom|shardMap\\.operationRetryWindow|etcd\\.requestTimeout";

    private static final Pattern OF_EXECUTOR = anyOf(
            OF_SERVICES,
            "(executor|console)\\.(?!(bindAddress|port|hostNames|users\\..*)$).*",
            "costs\\..*",
            "partitions\\.[^.]*\\.ignoredSlots",
            "sidecar\\.(keyRules|stalenessBound)");

    private static final Pattern OF_SIDECAR = anyOf(
            OF_SERVICES,
            "sidecar\\.(?!users\\.).*",
            "sidecars\\.[^.]*\\.drainDelay",
            "shardMap\\.(firstHome|localEntries|forgetAfter)");

    public StartOptions {
        texts = Collections.unmodifiableMap(new TreeMap<>(texts));
    }

    private static Pattern anyOf(String... paths) {
        return Pattern.compile(String.join("|", paths));
    }

    public static StartOptions of(ReportingJob job, ForeshardConfiguration configuration) {
        return select(job == ReportingJob.ANALYZER ? OF_ANALYZER : OF_PLANNER, configuration);
    }

    public static StartOptions ofExecutor(ForeshardConfiguration configuration) {
        Map<String, String> texts = SettingRecords.texts(configuration);
        // An executor has no use for staleIfError.
        texts.put("sidecar.keyRules", configuration.sidecar().keyRules().toString());
        return select(OF_EXECUTOR, texts);
    }

    public static StartOptions ofSidecar(ForeshardConfiguration configuration) {
        return select(OF_SIDECAR, configuration);
    }

    private static StartOptions select(Pattern used, ForeshardConfiguration configuration) {
        return select(used, SettingRecords.texts(configuration));
    }

    private static StartOptions select(Pattern used, Map<String, String> texts) {
        texts.keySet().removeIf(used.asMatchPredicate().negate());
        texts.replaceAll((path, text) -> text.length() <= MAX_TEXT_LENGTH
                ? text
                : "a long value with the hash " + UUID.nameUUIDFromBytes(text.getBytes(UTF_8)));
        return new StartOptions(texts);
    }

    /** Reads what {@link #encode} has written. Returns empty for any other text. */
    public static Optional<StartOptions> decode(String encoded) {
        Map<String, String> texts = new TreeMap<>();
        for (String pair : encoded.split("&", -1)) {
            String[] sides = pair.split("=", -1);
            if (sides.length != 2) {
                return Optional.empty();
            }
            try {
                texts.put(URLDecoder.decode(sides[0], UTF_8), URLDecoder.decode(sides[1], UTF_8));
            } catch (IllegalArgumentException malformed) {
                return Optional.empty();
            }
        }
        return Optional.of(new StartOptions(texts));
    }

    /** Encodes the options as the query of a URL. */
    public String encode() {
        return texts.entrySet().stream()
                .map(option ->
                        URLEncoder.encode(option.getKey(), UTF_8) + "=" + URLEncoder.encode(option.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
    }

    public Optional<String> valueOf(String path) {
        return Optional.ofNullable(texts.get(path));
    }

    /** Returns the sorted paths of the options that differ, including those that only one side has. */
    public List<String> differencesFrom(StartOptions other) {
        return Stream.concat(texts.keySet().stream(), other.texts.keySet().stream())
                .distinct()
                .filter(path -> !valueOf(path).equals(other.valueOf(path)))
                .sorted()
                .toList();
    }
}
