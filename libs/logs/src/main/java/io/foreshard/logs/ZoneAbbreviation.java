package io.foreshard.logs;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The abbreviation of a time zone in a text. Java's parser takes any zone that has the name, such as Bougainville for BST, so the common ones are listed here.
 * Immutable.
 *
 * @param start where it begins in the text
 * @param offsets what it may mean, the most common meaning first
 */
record ZoneAbbreviation(String name, int start, List<ZoneOffset> offsets) {

    private static final Pattern WORD = Pattern.compile("(?<![A-Za-z/_])[A-Za-z]{3,4}(?![\\w/+-])");

    private static final DateTimeFormatter ZONE_NAME = DateTimeFormatter.ofPattern("z", Locale.ENGLISH);

    private static final String TABLE = """
            IST +05:30 +01 +02, CST -06 +08 -05, CDT -05 -04, BST +01 +06, PST -08 +08, AST -04 +03, GST +04 -02, AMT -04 +04,
            EST -05, EDT -04, MST -07, MDT -06, PDT -07, ADT -03, NST -03:30, NDT -02:30, AKST -09, AKDT -08, HST -10, BRT -03,
            WET +00, WEST +01, CET +01, CEST +02, EET +02, EEST +03, MSK +03, IDT +03, WAT +01, CAT +02, SAST +02, EAT +03,
            ART -03, UYT -03, CLST -03, CLT -04, BOT -04, VET -04, COT -05, PET -05, ECT -05,
            TRT +03, IRST +03:30, AZT +04, GET +04, AFT +04:30, UZT +05, YEKT +05, NPT +05:45, BDT +06, MMT +06:30, NOVT +07, MYT +08, FJT +12,
            PKT +05, ICT +07, WIB +07, SGT +08, HKT +08, JST +09, KST +09,
            AWST +08, ACST +09:30, ACDT +10:30, AEST +10, AEDT +11, NZST +12, NZDT +13""";

    private static final Map<String, List<ZoneOffset>> MEANINGS = Stream.of(TABLE.split(",\\s"))
            .map(entry -> List.of(entry.split(" ")))
            .collect(Collectors.toUnmodifiableMap(
                    words -> words.get(0),
                    words -> words.stream().skip(1).map(ZoneOffset::of).toList()));

    /** These are also the ids of zones with summer time, so programs write them all year. */
    private static final Set<String> ZONE_IDS = Set.of("WET", "CET", "EET");

    /** Some versions of Java have no name for these zones, or another than their inhabitants. A log has to mean the same in Flink and on the command line. */
    private static final Map<String, Set<String>> LOCAL_NAMES = Map.of(
            "BST", Set.of("Asia/Dhaka", "Asia/Dacca"),
            "PST", Set.of("Asia/Manila", "Pacific/Pitcairn"),
            "GST", Set.of("Asia/Dubai", "Asia/Muscat", "Atlantic/South_Georgia"),
            "AMT",
                    Set.of(
                            "Asia/Yerevan",
                            "America/Boa_Vista",
                            "America/Campo_Grande",
                            "America/Cuiaba",
                            "America/Manaus",
                            "America/Porto_Velho"),
            "AST", Set.of("Asia/Aden", "Asia/Baghdad", "Asia/Bahrain", "Asia/Kuwait", "Asia/Qatar", "Asia/Riyadh"));

    static Optional<ZoneAbbreviation> find(String text) {
        Matcher word = WORD.matcher(text);
        while (word.find()) {
            String name = word.group().toUpperCase(Locale.ROOT);
            List<ZoneOffset> offsets = MEANINGS.get(name);
            if (offsets != null) {
                return Optional.of(new ZoneAbbreviation(name, word.start(), offsets));
            }
        }
        return Optional.empty();
    }

    /** Returns the text with a zone in this one's place that every formatter knows. */
    String replaceByUtc(String text) {
        return text.substring(0, start) + "UTC" + text.substring(start + name.length());
    }

    /** Returns the meaning that the configured zone has in winter or in summer, or else the only one. */
    Optional<ZoneOffset> resolve(LocalDateTime time, ZoneId configured) {
        if (ZONE_IDS.contains(name)) {
            return Optional.of(
                    time.atZone(ZoneId.of(name)).withLaterOffsetAtOverlap().getOffset());
        }
        if (offsets.size() == 1) {
            return Optional.of(offsets.get(0));
        }
        // An offset alone proves nothing: New York shares one with Cuba's CST.
        return Stream.of(time.withMonth(1), time.withMonth(7))
                .map(season -> season.atZone(configured))
                .filter(season -> configured.getRules().isFixedOffset() || isNameOf(season))
                .map(ZonedDateTime::getOffset)
                .filter(offsets::contains)
                .findFirst();
    }

    private boolean isNameOf(ZonedDateTime time) {
        return nameAt(time).equals(name)
                || LOCAL_NAMES
                        .getOrDefault(name, Set.of())
                        .contains(time.getZone().getId());
    }

    static String nameAt(ZonedDateTime time) {
        return ZONE_NAME.format(time);
    }
}
