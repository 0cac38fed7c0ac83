package io.foreshard.whatif.files;

import static io.foreshard.whatif.files.Guess.fullest;
import static io.foreshard.whatif.files.Guess.inOrder;
import static io.foreshard.whatif.files.Guess.part;

import io.foreshard.configuration.LogField;
import io.foreshard.core.Region;
import io.foreshard.logs.AddressDatabase;
import io.foreshard.logs.LogText;
import io.foreshard.logs.Places;
import io.foreshard.logs.RegionNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the field that shows where an access came from. In a log that was enriched by location, "region" means a state, so such a field is judged by its values.
 *
 * @param regions those that the user has named; empty if there are none
 */
record RegionGuess(
        LogSample sample, List<Region> regions, Map<Region, List<String>> aliases, AddressDatabase addresses) {

    private static final List<String> PLACES = List.of(
            "edge_location",
            "colo_code",
            "colo",
            "country",
            "country_code",
            "country_iso_code",
            "country_name",
            "country_or_region",
            "location");
    private static final List<String> ADDRESSES = List.of(
            "forwarded_for",
            "fwd",
            "remote_addr",
            "client_ip",
            "c_ip",
            "remote_ip",
            "client_host",
            "client_addr",
            "remote_host",
            "client",
            "remote_address",
            "addr_remote",
            "source_ips",
            "ip_address",
            "ip");
    private static final String REGION_IN_TEXT = "\\b((?:us|eu|ap|sa|ca|me|af)-(?:north|south|east|west|central)+)\\b";

    /** With these words, a place is not that of the client. */
    private static final Set<String> OF_OTHERS = Set.of(
            "destination",
            "dest",
            "dst",
            "server",
            "s",
            "upstream",
            "origin",
            "target",
            "backend",
            "observer",
            "local",
            "billing",
            "registered",
            "tr",
            "issuer");

    private static final Set<String> OF_GEOGRAPHY = Set.of("geo", "geoip", "geolocation", "location", "address");
    private static final Pattern CONTINENT =
            Pattern.compile("(?i)(eu|us|ap|na|sa|emea|apac|amer|latam|europe|asia|americas?)([ _-].*|[0-9].*)?");

    /** Whether any field is named like a region, a place or an address. */
    static boolean hasCandidate(LogSample sample) {
        return Stream.of(List.of("region"), PLACES, ADDRESSES)
                .flatMap(sample::endingIn)
                .anyMatch(sample::isUsed);
    }

    Guess guess() {
        LogSample useful = hasUselessForwarders() ? sample.only(name -> !name.endsWith("_x_forwarded_for")) : sample;
        return new RegionGuess(useful, regions, aliases, addresses).amongAllFields();
    }

    /** An address at the end of a web server's line shows no client if it is rare, or stays in one region while the peer does not. */
    private boolean hasUselessForwarders() {
        LogField forwarded = LogField.named("http_x_forwarded_for");
        return sample.names().containsAll(List.of("rest", "proxy_add_x_forwarded_for"))
                && (!sample.isUsed(forwarded) || (!varies(forwarded) && varies(LogField.named("remote_addr"))));
    }

    private Guess amongAllFields() {
        RegionNames known = RegionNames.of(regionsOrAreas(), aliases).locatingBy(addresses);
        return byValues(known).orFirstOf(() -> byName(known), this::isClearlyWorse);
    }

    private Stream<LogField> byName(RegionNames known) {
        Stream<LogField> named = inOrder(
                sample.endingIn(List.of("region")).filter(sample::isUsed),
                inOrder(sample.endingIn(ADDRESSES), sample.endingIn(PLACES))
                        .filter(field -> holdsRegions(field, known)));
        return inOrder(fullest(named, field -> sample.count(field, isRegion(field, names(field)))), inText(known));
    }

    /** A field that is named just "region" is never worse. Any other is if it holds states, or seems to be the server's while its rival does not. */
    private boolean isClearlyWorse(LogField field, LogField rival) {
        String name = LogSample.plain(field.name());
        return !name.equals("region")
                && ((name.endsWith("region") && !holdsDataCentres(field) && holdsStates(field))
                        || (LogSample.hasWord(field, OF_OTHERS) && !LogSample.hasWord(rival, OF_OTHERS))
                        || (!varies(field) && varies(rival)));
    }

    private Stream<LogField> inText(RegionNames known) {
        return sample.fields().map(field -> part(field, REGION_IN_TEXT)).filter(field -> holdsRegions(field, known));
    }

    private Guess byValues(RegionNames known) {
        // The user's own ranges come before a country in the log, but that was looked up at the time and a database is
        // not.
        Stream<LogField> candidates = addresses.equals(AddressDatabase.NONE)
                ? inOrder(sample.endingIn(ADDRESSES), sample.endingIn(PLACES))
                : inOrder(sample.endingIn(PLACES), sample.endingIn(ADDRESSES));
        List<LogField> places = candidates
                .filter(field -> !LogSample.hasWord(field, OF_OTHERS) && holdsRegions(field, known))
                .toList();
        List<LogField> named = sample.endingIn(List.of("region"))
                .filter(field -> sample.isUsed(field) && !places.contains(field))
                .toList();
        Stream<LogField> credible = named.stream()
                .filter(field ->
                        holdsDataCentres(field) || (places.isEmpty() ? !holdsStates(field) : holdsOwnNames(field)));
        Guess guess = Guess.among(
                fullest(
                        inOrder(credible, places.stream()),
                        field -> sample.count(field, isRegion(field, names(field)))),
                (better, other) -> (named.contains(better) && !holdsDataCentres(better))
                        || compete(better, other, named.contains(other)));
        if (!guess.fields().isEmpty()) {
            return guess;
        }
        if (!named.isEmpty()) {
            return new Guess(
                    List.of(named.get(0)),
                    "A state or a province is no region, and the only candidate seems to hold such. --alias us-west=CA,WA assigns them to one.");
        }
        return Guess.among(inText(known), (better, other) -> compete(better, other, false));
    }

    /** Returns the field with the client's address, if there is one. */
    Optional<LogField> addressField() {
        return sample.endingIn(ADDRESSES)
                .filter(field -> !field.name().equals("proxy_add_x_forwarded_for"))
                .filter(field -> !LogSample.hasWord(field, OF_OTHERS) && sample.mostly(field, RegionNames::isAddress))
                .findFirst();
    }

    /** Fields of one kind compete if they disagree. One that never changes may be the place of the server, so any that does change competes with it. */
    private boolean compete(LogField better, LogField other, boolean areBothNamedRegion) {
        Function<String, Optional<Region>> first = reader(better);
        Function<String, Optional<Region>> second = reader(other);
        boolean areBothCountries =
                Stream.of(better, other).allMatch(field -> Places.Kind.ofField(field.name()) == Places.Kind.COUNTRIES);
        if (areBothNamedRegion || areBothCountries) {
            return sample.disagree(
                    better, other, (one, two) -> !first.apply(one).equals(second.apply(two)));
        }
        return !varies(better) && varies(other);
    }

    private boolean varies(LogField field) {
        return sample.distinct(field).stream()
                        .map(reader(field))
                        .flatMap(Optional::stream)
                        .distinct()
                        .count()
                > 1;
    }

    private Function<String, Optional<Region>> reader(LogField field) {
        RegionNames names = names(field);
        Places.Kind kind = Places.Kind.ofField(field.name());
        return value -> names.find(value, kind);
    }

    private boolean holdsDataCentres(LogField field) {
        Set<String> own = Stream.concat(
                        regions.stream().map(Region::name),
                        aliases.values().stream().flatMap(List::stream))
                .map(LogSample::plain)
                .collect(Collectors.toSet());
        return shareOfValues(
                        field,
                        value -> Places.isCloud(value)
                                || own.contains(LogSample.plain(value))
                                || CONTINENT.matcher(value).matches())
                >= 0.5;
    }

    /** Names such as dc1 or fra-2. */
    private boolean holdsOwnNames(LogField field) {
        return shareOfValues(field, value -> value.matches("[A-Za-z-]{2,}[0-9].*")) >= 0.5;
    }

    private boolean holdsStates(LogField field) {
        return LogSample.hasWord(field, OF_GEOGRAPHY) || shareOfValues(field, States::contains) >= 0.7;
    }

    private double shareOfValues(LogField field, Predicate<String> test) {
        List<String> values = sample.distinct(field);
        return values.stream().filter(test).count() / Math.max(1.0, values.size());
    }

    /** Whether the field is used, and at least half of its values other than NULL and the like stand for a region. */
    private boolean holdsRegions(LogField field, RegionNames names) {
        long regions = sample.count(field, isRegion(field, names));
        return sample.isUsed(field)
                && regions > 0
                && regions * 2 >= sample.count(field, value -> !LogText.isPlaceholder(value));
    }

    private static Predicate<String> isRegion(LogField field, RegionNames names) {
        Places.Kind kind = Places.Kind.ofField(field.name());
        return value -> names.find(value, kind).isPresent();
    }

    private List<Region> regionsOrAreas() {
        return regions.isEmpty() ? Places.areas() : regions;
    }

    /**
     * Returns what the values of a field stand for. Countries and edge locations are too many to be regions, so they
     * are assigned to the user's regions or to the areas of the world. Any other name is a region of its own, unless it is a spelling of a known one.
     */
    RegionNames names(@Nullable LogField field) {
        List<String> values = field == null
                ? List.of()
                : sample.values(field).stream()
                        .filter(value -> !LogText.isPlaceholder(value))
                        .toList();
        RegionNames closed = RegionNames.of(regionsOrAreas(), aliases).locatingBy(addresses);
        if (field != null && sample.mostly(field, RegionNames::isAddress)) {
            return closed;
        }
        if (field != null && !LogSample.plain(field.name()).endsWith("region") && holdsRegions(field, closed)) {
            return closed;
        }
        // A stray value must not change what the others mean, so places count only from a tenth of the values on.
        long places = values.stream()
                .filter(value -> !value.matches("[a-z0-9][a-z0-9-]*")
                        && closed.find(value).isPresent())
                .count();
        return RegionNames.open(places * 10 > values.size() ? regionsOrAreas() : regions, aliases)
                .locatingBy(addresses);
    }
}
