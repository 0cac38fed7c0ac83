package io.foreshard.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegionNamesTest {

    private static final Region US = new Region("us-east");
    private static final Region EU = new Region("eu-west");
    private static final Region ASIA = new Region("ap-northeast");

    private final RegionNames names = RegionNames.of(
            List.of(US, EU, ASIA),
            Map.of(
                    US, List.of("10.0.0.0/8", "IS", "Ashburn DC"),
                    EU, List.of("10.2.0.0/16", "2001:db8::/32", "192.0.2.1"),
                    ASIA, List.of("10.2.3.77/24", "LHR")));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            eu-west | eu-west
            EU_WEST | eu-west
            eu-west-1 | eu-west
            us-east-1a | us-east
            europe-west4 | eu-west
            West Europe | eu-west
            de | eu-west
            Brazil | us-east
            SG | ap-northeast
            USA | us-east
            U.S. | us-east
            United States of America | us-east
            UK | eu-west
            Great Britain | eu-west
            England | eu-west
            Holland | eu-west
            The Netherlands | eu-west
            Czech Republic | eu-west
            Türkiye | eu-west
            Russian Federation | eu-west
            UAE | ap-northeast
            Cote d'Ivoire | eu-west
            Bosnia and Herzegovina | eu-west
            Saint Lucia | us-east
            Korea | ap-northeast
            Korea, Republic of | ap-northeast
            Hong Kong | ap-northeast
            JPN | ap-northeast
            AND | eu-west
            NA | eu-west
            Town, County, JP | ap-northeast
            NRT57-P2 | ap-northeast
            IS | us-east
            LHR50-C1 | ap-northeast
            ashburn dc | us-east
            10.1.2.3 | us-east
            10.2.9.9:50000 | eu-west
            10.2.3.1 | ap-northeast
            ::ffff:10.2.3.1 | ap-northeast
            192.0.2.1, 10.1.1.1 | eu-west
            [2001:db8::7]:443 | eu-west
            """)
    void aValueStandsForItsRegion(String value, String region) {
        assertEquals(Optional.of(new Region(region)), names.find(value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"mars", "XX", "us-west-2", "192.0.2.2", "999.1.1.1", "localhost", ":::", ""})
    void anythingElseStandsForNone(String value) {
        assertEquals(Optional.empty(), names.find(value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"NULL", "null", "\\N", "n/a", "#N/A", "None", "(not set)", "unknown"})
    void aPlaceholderIsNoRegionUnlessAnAliasSaysSo(String value) {
        assertEquals(
                Optional.empty(), RegionNames.open(List.of(US, EU), Map.of()).find(value));
        assertEquals(
                Optional.of(US),
                RegionNames.of(List.of(US, EU), Map.of(US, List.of(value))).find(value));
    }

    @Test
    void theFieldDecidesBetweenACountryAndAnAirport() {
        assertEquals(Optional.of(ASIA), names.find("AUS", Places.Kind.ofField("shipCountry")));
        assertEquals(Optional.of(US), names.find("AUS", Places.Kind.ofField("EdgeColoCode")), "Austin");
        assertEquals(Optional.of(US), names.find("AUS"), "Austin");
        assertEquals(Optional.empty(), names.find("CAN", Places.Kind.ofField("colo")), "Guangzhou is not Canada");
        assertEquals(Optional.empty(), names.find("CAN50-P1"));
    }

    @Test
    void bothCodesOfACountryHaveTheSameRegion() {
        RegionNames areas = RegionNames.of(Places.areas(), Map.of());
        for (String code : Locale.getISOCountries()) {
            assertEquals(
                    areas.find(code), areas.find(Locale.of("", code).getISO3Country(), Places.Kind.COUNTRIES), code);
        }
    }

    @Test
    void everyCountryHasARegion() {
        assertEquals(
                List.of(),
                Stream.of(Locale.getISOCountries())
                        .filter(country -> names.find(country).isEmpty())
                        .toList());
    }

    @Test
    void aRegionWhosePlaceIsUnknownMightBeTheNearest() {
        RegionNames partly = RegionNames.of(List.of(US, new Region("basement")), Map.of());
        assertEquals(Optional.of(US), partly.find("US"));
        assertEquals(Optional.empty(), partly.find("DE"));
    }

    @Test
    void malformedAndContradictingAliasesAreRefused() {
        for (Map<Region, List<String>> aliases : List.of(
                Map.of(US, List.of("10.0.0.0/33")),
                Map.of(US, List.of("10.0.0/8")),
                Map.of(US, List.of("10.0.0.0/8"), EU, List.of("10.0.0.0/8")),
                Map.of(US, List.of("IE"), EU, List.of("ie")))) {
            assertThrows(
                    IllegalArgumentException.class, () -> RegionNames.of(List.of(US, EU), aliases), aliases::toString);
        }
    }

    @Test
    void aDamagedAddressDatabaseRejectsTheRecordAndIsNamed() {
        RegionNames names = RegionNames.of(List.of(new Region("eu-west")), Map.of())
                .locatingBy(address -> {
                    throw new IllegalArgumentException("the file is damaged");
                });
        assertEquals(Optional.empty(), names.find("192.0.2.1"));
        assertTrue(names.refusal("192.0.2.1").endsWith("the file is damaged"));
    }
}
