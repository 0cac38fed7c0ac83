package io.foreshard.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LogTimeTest {

    /** As {@code date -u -d 2026-02-01T08:00:00Z +%s} prints it, in milliseconds. */
    private static final long MORNING = 1_769_932_800_000L;

    private final LogTime auto = new LogTime("auto", ZoneOffset.UTC);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1769932800",
                "1769932800000",
                "1769932800000.0",
                "1769932800000000",
                "1769932800000000000",
                "1.7699328E9",
                "2026-02-01T08:00:00Z",
                "2026-02-01t09:00:00+01:00",
                "2026-02-01T09:00:00+0100",
                "2026-02-01 09:00:00+01",
                "2026-02-01 08:00",
                "2026-02-01 08:00:00 UTC",
                "2026-02-01 09:00:00 CET",
                "2026-02-01 09:00:00 Europe/Berlin",
                "2026-02-01 08:00:00 +0000 UTC",
                "01/Feb/2026:03:00:00 -0500",
                "[01/Feb/2026:08:00:00 +0000]",
                "2026/02/01 08:00:00",
                "01.02.2026 8:00:00",
                "Sun, 1 Feb 2026 08:00:00 GMT",
                "Feb 1, 2026 @ 08:00:00.000"
            })
    void theUsualFormsAreRecognized(String text) {
        assertEquals(OptionalLong.of(MORNING), auto.parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"1769932800.25", "1769932800250999", "2026-02-01T08:00:00.250999999Z", "2026-02-01 08:00:00,250"
            })
    void fractionsAreCutToMilliseconds(String text) {
        assertEquals(OptionalLong.of(MORNING + 250), auto.parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "soon", "512", "-1", "1e999999999", "01/02/2026 08:00:00", "2026-02-30 08:00:00", "08:00:00"
            })
    void whatIsAmbiguousOrNoTimeIsRefused(String text) {
        assertEquals(OptionalLong.empty(), auto.parse(text));
    }

    /** The offsets are those of the IANA database. Dublin has IST in summer, and Phoenix has MST all year. */
    @ParameterizedTest
    @CsvSource({
        "2026-02-01 13:30:00 IST, Asia/Kolkata, 2026-02-01T08:00:00Z",
        "2026-02-01 10:00:00 IST, Asia/Jerusalem, 2026-02-01T08:00:00Z",
        "2026-07-01 09:00:00 IST, Europe/Dublin, 2026-07-01T08:00:00Z",
        "2026-02-01 16:00:00 CST, Asia/Shanghai, 2026-02-01T08:00:00Z",
        "2026-03-02 09:00:00 BST, Europe/London, 2026-03-02T08:00:00Z",
        "2026-11-01 01:30:00 CDT, America/Chicago, 2026-11-01T06:30:00Z",
        "2026-11-01 01:30:00 CST, America/Chicago, 2026-11-01T07:30:00Z",
        "2026-07-01 01:00:00 MST, America/Phoenix, 2026-07-01T08:00:00Z",
        "2026-02-01 14:00:00 BST, Asia/Dhaka, 2026-02-01T08:00:00Z",
        "2026-02-01 11:00:00 AST, Asia/Riyadh, 2026-02-01T08:00:00Z",
        "2026-02-01 12:00:00 GST, Asia/Dubai, 2026-02-01T08:00:00Z",
        "2026-02-01 11:00:00 TRT, Europe/Istanbul, 2026-02-01T08:00:00Z",
        "2026-02-01 05:00:00 ART, America/Argentina/Buenos_Aires, 2026-02-01T08:00:00Z",
        "2026-02-01 16:00:00 PST, Asia/Manila, 2026-02-01T08:00:00Z",
        "2026-02-01 14:00:00 BST, +06:00, 2026-02-01T08:00:00Z",
        "2026-07-01 10:00:00 CEST, UTC, 2026-07-01T08:00:00Z",
        "2026-07-01 08:00:00 GMT, Europe/London, 2026-07-01T08:00:00Z",
        "2026-07-01 08:00:00 UTC, Asia/Tokyo, 2026-07-01T08:00:00Z"
    })
    void anAbbreviationIsResolvedByTheConfiguredZone(String text, ZoneId zone, Instant expected) {
        for (String format : List.of("auto", "yyyy-MM-dd HH:mm:ss z")) {
            MappingNotes notes = new MappingNotes(note -> {});
            assertEquals(
                    OptionalLong.of(expected.toEpochMilli()), new LogTime(format, zone, notes).parse(text), format);
            assertEquals(List.of(), notes.summary());
        }
    }

    @Test
    void anAmbiguityThatTheZoneLeavesOpenIsNamed() {
        assertEquals(OptionalLong.empty(), auto.parse("2026-02-01 13:30:00 IST"));
        assertEquals(
                OptionalLong.empty(),
                new LogTime("auto", ZoneId.of("America/New_York")).parse("2026-02-01 02:00:00 CST"));
        assertTrue(auto.refusal("2026-02-01 13:30:00 IST").contains("IST is ambiguous"));

        MappingNotes notes = new MappingNotes(note -> {});
        LogTime named = new LogTime("EEE MMM d HH:mm:ss zzz yyyy", ZoneOffset.UTC, notes);
        assertEquals(OptionalLong.of(MORNING), named.parse("Sun Feb 1 02:00:00 CST 2026"));
        assertTrue(notes.summary().get(0).contains("'CST = UTC-06:00' was assumed"));
    }

    @Test
    void aDateAloneIsMidnightButHalfATimeIsNone() {
        assertEquals(
                OptionalLong.of(MORNING - 8 * 3_600_000), new LogTime("yyyyMMdd", ZoneOffset.UTC).parse("20260201"));
        assertEquals(OptionalLong.empty(), new LogTime("yyyyMMdd hh", ZoneOffset.UTC).parse("20260201 08"));
    }

    @Test
    void aFormatAndAZoneSettleWhatTheTextLeavesOpen() {
        ZoneId tokyo = ZoneId.of("Asia/Tokyo");
        assertEquals(OptionalLong.of(MORNING), new LogTime("dd/MM/yyyy HH:mm:ss", tokyo).parse("01/02/2026 17:00:00"));
        assertEquals(OptionalLong.of(MORNING), new LogTime("auto", tokyo).parse("2026-02-01T08:00:00Z"));
        assertEquals(OptionalLong.of(512), new LogTime("milliseconds", tokyo).parse("512"));
        assertThrows(IllegalArgumentException.class, () -> new LogTime("fortnights", tokyo));
    }
}
