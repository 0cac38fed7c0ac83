package io.foreshard.logs;

import io.foreshard.core.Region;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Knows roughly where countries, the edge locations of CDNs and the regions of clouds are: in which of eight areas of the world. Thread-safe. */
public final class Places {

    /** A part of the world, with the position of its data centres in degrees. */
    record Area(Region region, double latitude, double longitude) {

        /** The cosine of the angle between the two, seen from the centre of the earth: the nearer, the higher. */
        double closeness(Area other) {
            double from = Math.toRadians(latitude);
            double to = Math.toRadians(other.latitude);
            return Math.sin(from) * Math.sin(to)
                    + Math.cos(from) * Math.cos(to) * Math.cos(Math.toRadians(longitude - other.longitude));
        }
    }

    /** What the name of a field says about its values. It matters because IND is the code of India, and also that of Indianapolis. */
    public enum Kind {
        COUNTRIES,
        EDGES,
        ANY;

        public static Kind ofField(String name) {
            String words =
                    name.replaceAll("(?<=[a-z])(?=[A-Z])|[^A-Za-z]+", " ").toLowerCase(Locale.ROOT);
            if (words.contains("country")) {
                return COUNTRIES;
            }
            return words.matches(".*\\b(edge|colo|pop)\\b.*") ? EDGES : ANY;
        }
    }

    private static final double EARTH_RADIUS_KILOMETRES = 6371;
    private static final Set<String> ISO_COUNTRIES = Set.of(Locale.getISOCountries());
    private static final List<Area> AREAS = new ArrayList<>();
    private static final Map<String, Area> COUNTRIES = new HashMap<>();
    private static final Map<String, Area> EDGES = new HashMap<>();
    private static final Map<String, Area> CLOUDS = new HashMap<>();

    static {
        Properties table = load("places.properties");
        Properties otherNames = load("countries.properties");
        new TreeSet<>(table.stringPropertyNames())
                .stream()
                        .filter(key -> key.endsWith(".position"))
                        .forEach(key -> add(key.substring(0, key.indexOf('.')), table, otherNames));
    }

    private Places() {}

    private static Properties load(String resource) {
        Properties table = new Properties();
        try (InputStream file = Places.class.getResourceAsStream(resource)) {
            table.load(Objects.requireNonNull(file, resource + " is missing from the class path"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return table;
    }

    private static void add(String name, Properties table, Properties otherNames) {
        List<String> position = words(table, name + ".position");
        Area area =
                new Area(new Region(name), Double.parseDouble(position.get(0)), Double.parseDouble(position.get(1)));
        AREAS.add(area);
        CLOUDS.put(letters(name), area);
        words(table, name + ".clouds").forEach(cloud -> CLOUDS.put(cloud, area));
        words(table, name + ".edges").forEach(edge -> EDGES.put(letters(edge), area));
        for (String country : words(table, name + ".countries")) {
            Locale locale = new Locale("", country);
            COUNTRIES.put(letters(country), area);
            COUNTRIES.put(letters(locale.getDisplayCountry(Locale.ENGLISH)), area);
            if (ISO_COUNTRIES.contains(country)) {
                COUNTRIES.put(letters(locale.getISO3Country()), area);
            }
            Stream.of(otherNames.getProperty(country, country).split("\\|"))
                    .forEach(other -> COUNTRIES.put(letters(other), area));
        }
    }

    private static List<String> words(Properties table, String key) {
        return List.of(table.getProperty(key, "").strip().split(" +"));
    }

    /** Reduces a name to what its spellings have in common. */
    private static String letters(String text) {
        return Normalizer.normalize(text.strip().toLowerCase(Locale.ROOT), Normalizer.Form.NFD)
                .replaceAll("^the | (and|the)\\b", "")
                .replace("saint ", "st")
                .replaceAll("[^\\p{L}]", "");
    }

    /** The areas as regions, for a replay whose user has named no regions. */
    public static List<Region> areas() {
        return AREAS.stream().map(Area::region).toList();
    }

    /** Returns whether this is the name of an area, or of a cloud's region or zone. */
    public static boolean isCloud(String name) {
        return ofCloud(name).isPresent();
    }

    /** Returns the distance between the areas of two regions, if both are known. */
    public static Optional<Double> kilometres(Region from, Region to) {
        return ofCloud(from.name())
                .flatMap(one -> ofCloud(to.name())
                        .map(other -> EARTH_RADIUS_KILOMETRES * Math.acos(Math.min(1, one.closeness(other)))));
    }

    /** Returns the area of a country, by one of its codes or English names. */
    static Optional<Area> ofCountry(String name) {
        return in(COUNTRIES, name);
    }

    /** Returns the area of an edge location, by its airport code. */
    static Optional<Area> ofEdge(String code) {
        return in(EDGES, code);
    }

    private static Optional<Area> in(Map<String, Area> places, String name) {
        return name.chars().anyMatch(Character::isDigit)
                ? Optional.empty()
                : Optional.ofNullable(places.get(letters(name)));
    }

    /** Returns the area of a cloud's region or zone, such as {@code eu-west-1a} or {@code West Europe}. */
    static Optional<Area> ofCloud(String name) {
        return Optional.ofNullable(CLOUDS.get(letters(name.replaceFirst("[0-9].*", ""))));
    }
}
