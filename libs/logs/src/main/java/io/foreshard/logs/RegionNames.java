package io.foreshard.logs;

import inet.ipaddr.IPAddress;
import inet.ipaddr.IPAddressString;
import inet.ipaddr.IPAddressStringParameters;
import inet.ipaddr.format.util.AssociativeAddressTrie.AssociativeTrieNode;
import inet.ipaddr.format.util.DualIPv4v6AssociativeTries;
import io.foreshard.core.Region;
import io.foreshard.logs.Places.Area;
import io.foreshard.logs.Places.Kind;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the region that a value in a log stands for. The user's own words come first: the names of the regions, their aliases and address ranges.
 * Otherwise a cloud's region stands for the region in its area, and a country or an edge location for the nearest region. No name is ever looked up
 * in the network. Not thread-safe.
 */
public final class RegionNames {

    private static final int MAX_REMEMBERED = 20_000;
    private static final int MAX_LENGTH = 256;

    /** An address with or without a port. Of a list as in X-Forwarded-For, the first address is the client's. */
    private static final Pattern ADDRESS = Pattern.compile(
            "(?:([0-9]+(?:\\.[0-9]+){3})(?::[0-9]+)?|\\[([0-9a-fA-F:.]+)](?::[0-9]+)?|([0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*))(?: *,.*)?");

    /** CloudFront writes DUB56-P1 for an edge location in Dublin. */
    private static final Pattern EDGE = Pattern.compile("([A-Z]{3})[0-9]+(?:-[A-Z0-9]+)?");

    /** The number of a cloud's region, perhaps with the letter of a zone. */
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]+-?[a-z]?$");

    static final IPAddressStringParameters STRICT = new IPAddressStringParameters.Builder()
            .allow_inet_aton(false)
            .allowSingleSegment(false)
            .allowEmpty(false)
            .allowAll(false)
            .allowPrefixOnly(false)
            .toParams();

    private final List<Region> regions;
    private final Map<String, Region> names = new HashMap<>();
    private final Map<Region, Area> areas = new LinkedHashMap<>();
    private final DualIPv4v6AssociativeTries<Region> ranges = new DualIPv4v6AssociativeTries<>();
    private final Map<Kind, Map<String, Optional<Region>>> remembered = new EnumMap<>(Kind.class);
    private final CountryCodes countryCodes = new CountryCodes();
    private final boolean open;
    private AddressDatabase addresses = AddressDatabase.NONE;
    private String damage = "";

    private RegionNames(List<Region> regions, Map<Region, List<String>> aliases, boolean open) {
        this.regions = List.copyOf(regions);
        this.open = open;
        aliases.forEach((region, list) -> list.forEach(alias -> add(alias.strip(), region)));
        aliases.keySet().forEach(region -> names.put(region.name(), region));
        for (Region region : regions) {
            names.put(region.name(), region);
            Places.ofCloud(region.name()).ifPresent(area -> areas.put(region, area));
        }
    }

    /**
     * Every value must stand for one of these regions.
     *
     * @throws IllegalArgumentException if an address range is malformed, or two regions have the same alias
     */
    public static RegionNames of(List<Region> regions, Map<Region, List<String>> aliases) {
        return new RegionNames(regions, aliases, false);
    }

    /** As {@link #of}, but a name that stands for none of the regions is a region of its own. */
    public static RegionNames open(List<Region> regions, Map<Region, List<String>> aliases) {
        return new RegionNames(regions, aliases, true);
    }

    /** Lets a database locate the addresses that lie in none of the user's own ranges. Call it before the first look-up. */
    public RegionNames locatingBy(AddressDatabase database) {
        addresses = database;
        return this;
    }

    private void add(String alias, Region region) {
        Region other;
        if (alias.matches("[0-9a-fA-F:.]+/.*") || ADDRESS.matcher(alias).matches()) {
            IPAddress range = new IPAddressString(alias, STRICT).getAddress();
            IPAddress block = range == null || !range.isPrefixed() ? range : range.toPrefixBlock();
            if (block == null || (block.isMultiple() && !block.isSinglePrefixBlock())) {
                throw new IllegalArgumentException("accessLogs.aliases." + region + " has " + LogText.quoted(alias)
                        + "; expected an address range such as 198.51.100.0/24 or 2001:db8::/32");
            }
            other = ranges.put(block, region);
        } else {
            other = names.put(plain(alias), region);
        }
        if (other != null && !other.equals(region)) {
            throw new IllegalArgumentException("accessLogs.aliases has " + LogText.quoted(alias) + " for both " + other
                    + " and " + region + "; remove one of them");
        }
    }

    /** Whether the value is an IP address, which only a range can assign to a region. */
    public static boolean isAddress(String value) {
        return value.length() <= MAX_LENGTH && ADDRESS.matcher(value).matches();
    }

    public Optional<Region> find(String value) {
        return find(value, Kind.ANY);
    }

    /** @param kind what the value's field is known to hold */
    public Optional<Region> find(String value, Kind kind) {
        if (value.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        Map<String, Optional<Region>> known = remembered.computeIfAbsent(kind, first -> new HashMap<>());
        if (known.size() >= MAX_REMEMBERED) {
            known.clear();
        }
        return known.computeIfAbsent(value, unseen -> lookUp(unseen, kind));
    }

    /** Returns which of the values so far were read as the codes of countries. */
    public CountryCodes countryCodes() {
        return countryCodes;
    }

    /** Explains why a value stands for no region, and what the user can do. */
    public String refusal(String value) {
        if (isAddress(value)) {
            return "the address " + LogText.quoted(value) + " lies in no range of accessLogs.aliases"
                    + (addresses.equals(AddressDatabase.NONE)
                            ? "; set accessLogs.addressDatabase (--addresses on the command line) to "
                                    + AddressDatabase.SOURCES
                            : ", and the address database gives it no country near a region" + damage);
        }
        String expected = regions.isEmpty()
                ? "the name of a region"
                : "one of " + regions.stream().sorted().toList();
        return "region " + LogText.quoted(value) + " is not " + expected + "; accessLogs.aliases can assign it to one";
    }

    private Optional<Region> lookUp(String value, Kind kind) {
        Matcher address = ADDRESS.matcher(value);
        if (address.matches()) {
            return inRange(address.group(address.group(1) != null ? 1 : address.group(2) != null ? 2 : 3));
        }
        String name = plain(value);
        if (LogText.isPlaceholder(value)) {
            return named(name);
        }
        Matcher edge = EDGE.matcher(value);
        boolean isEdge = edge.matches();
        String place = isEdge ? edge.group(1) : country(value);
        return named(name)
                .or(() -> named(plain(place)))
                .or(() -> named(NUMBER.matcher(name).replaceFirst("")))
                .or(() -> Places.ofCloud(name).flatMap(this::inArea))
                .or(() -> ofClient(place, isEdge ? Kind.EDGES : kind))
                .or(() -> open ? own(name) : Optional.empty());
    }

    /** Sign-in logs write "Town, County, IE", but the comma in "Korea, Republic of" is a part of the name. */
    private static String country(String value) {
        return Places.ofCountry(value).isPresent() ? value : value.substring(value.lastIndexOf(',') + 1);
    }

    /** Three letters can be a country and an airport at once. They are the airport, unless the field is known to hold countries. */
    private Optional<Region> ofClient(String place, Kind kind) {
        Optional<Area> edge = Places.ofEdge(place);
        boolean airport = place.strip().length() == 3 && (kind == Kind.EDGES || (kind == Kind.ANY && edge.isPresent()));
        Optional<Area> country = airport ? Optional.empty() : Places.ofCountry(place);
        if (country.isEmpty()) {
            countryCodes.addOther(place);
            return edge.flatMap(this::nearest);
        }
        Optional<Region> region = country.flatMap(this::nearest);
        region.ifPresent(found -> countryCodes.addCountry(place, found));
        return region;
    }

    private static Optional<Region> own(String name) {
        try {
            return Optional.of(new Region(name));
        } catch (IllegalArgumentException noName) {
            return Optional.empty();
        }
    }

    private Optional<Region> named(String name) {
        return Optional.ofNullable(names.get(name));
    }

    private Optional<Region> inRange(String text) {
        IPAddress address = new IPAddressString(text, STRICT).getAddress();
        if (address == null) {
            return Optional.empty();
        }
        boolean wrapped = address.isIPv6() && address.toIPv6().isIPv4Mapped();
        IPAddress bare = wrapped ? address.toIPv4() : address;
        AssociativeTrieNode<?, Region> node = ranges.longestPrefixMatchNode(bare);
        return node == null ? located(bare) : Optional.of(node.getValue());
    }

    /** A damaged record must not end the analyzer, which would meet the same address again after each restart. */
    private Optional<Region> located(IPAddress address) {
        try {
            return addresses.find(address).flatMap(this::ofLocation);
        } catch (IllegalArgumentException e) {
            damage = "; " + e.getMessage();
            return Optional.empty();
        }
    }

    private Optional<Region> ofLocation(AddressDatabase.Location location) {
        String place = location.isAmericanWest() ? "us-west" : location.place();
        return named(plain(location.place()))
                .or(() ->
                        Places.ofCountry(place).or(() -> Places.ofCloud(place)).flatMap(this::nearest));
    }

    private Optional<Region> inArea(Area area) {
        return nearest(area).filter(region -> area.equals(areas.get(region)));
    }

    /** If the place of any region is unknown, that region might be the nearest one; then only a region in the same area counts. */
    private Optional<Region> nearest(Area area) {
        return areas.entrySet().stream()
                .filter(entry ->
                        areas.size() == regions.size() || entry.getValue().equals(area))
                .min(Comparator.comparingDouble(entry -> -entry.getValue().closeness(area)))
                .map(Map.Entry::getKey);
    }

    private static String plain(String name) {
        return name.strip().toLowerCase(Locale.ROOT).replace(' ', '-').replace('_', '-');
    }
}
