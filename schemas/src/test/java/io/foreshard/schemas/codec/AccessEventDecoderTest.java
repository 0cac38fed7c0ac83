package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.ServedBy;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessEventDecoderTest {

    private static final String REQUIRED =
            "\"customerId\":\"ann\",\"itemId\":\"cart\",\"timestamp\":1700000000000,\"region\":\"eu-west\"";

    private final AccessEventDecoder decoder = new AccessEventDecoder(SchemaSource.NONE);

    @Test
    void fourFieldsAreEnough() {
        AccessEvent event = decode("{" + REQUIRED + "}");
        assertEquals(
                new AccessEvent("ann", "cart", 1_700_000_000_000L, "eu-west", Operation.READ, 0L, null, null), event);
    }

    @Test
    void readsTheOptionalOnesAndIgnoresTheUnknown() {
        AccessEvent event = decode("{\"trace\":{\"a\":[1,{}]}," + REQUIRED
                + ",\"operation\":\"write\",\"bytes\":12,\"latencyMicros\":840,\"servedBy\":\"REMOTE_HOME\"}\n");
        assertEquals(
                new AccessEvent(
                        "ann", "cart", 1_700_000_000_000L, "eu-west", Operation.WRITE, 12L, 840L, ServedBy.REMOTE_HOME),
                event);
    }

    @Test
    void nullStandsForAbsent() {
        assertEquals(
                Operation.READ,
                decode("{" + REQUIRED + ",\"operation\":null,\"bytes\":null}").getOperation());
    }

    @Test
    void aWayOfServingFromTheFutureIsUnknown() {
        assertEquals(
                ServedBy.UNKNOWN,
                decode("{" + REQUIRED + ",\"servedBy\":\"PEER\"}").getServedBy());
    }

    @Test
    void readsAvroFromTheSameTopic() {
        AccessEvent event = new AccessEvent("ann", "a:b", 5L, "us-east", Operation.WRITE, 1L, 2L, ServedBy.SHADOW);
        assertEquals(
                Decoded.of(event),
                decoder.decode(RecordCodec.of(AccessEvent.class).encode(event)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{                                        | MALFORMED_JSON   | end",
                "{\"customerId\":\"ann                    | MALFORMED_JSON   | end",
                "{}{}                                     | MALFORMED_JSON   | one JSON object",
                "{} x                                     | MALFORMED_JSON   | at character",
                "{\"customerId\":\"a\",\"itemId\":\"i\",\"timestamp\":1} | MISSING_FIELD | region is missing",
                "{\"customerId\":null}                    | MISSING_FIELD    | customerId is missing",
                "{\"customerId\":true}                    | INVALID_FIELD    | customerId is 'true'; expected a string",
                "{\"timestamp\":\"yesterday\"}            | INVALID_FIELD    | timestamp is 'yesterday'; expected milliseconds",
                "{\"timestamp\":\"2026-01-01 08:00\"}     | INVALID_FIELD    | has no time zone",
                "{\"timestamp\":1.5}                      | INVALID_FIELD    | timestamp is '1.5'",
                "{\"timestamp\":99999999999999999999}     | INVALID_FIELD    | expected milliseconds since 1970",
                "{\"region\":{\"name\":\"eu\"}}           | INVALID_FIELD    | region is a structure",
                "{\"operation\":\"SCAN\"}                 | INVALID_FIELD    | expected READ or WRITE",
                "[1]                                      | UNKNOWN_ENCODING | a JSON array",
                "\"{}\"                                  | UNKNOWN_ENCODING | JSON in a string",
                "hello                                    | UNKNOWN_ENCODING | expected a JSON object",
            })
    void saysPreciselyWhatIsWrong(String text, RejectionReason reason, String detail) {
        var rejected = assertInstanceOf(Decoded.Rejected.class, decoder.decode(text.getBytes(UTF_8)));
        assertEquals(reason, rejected.reason(), rejected.detail());
        assertTrue(rejected.detail().contains(detail), rejected.detail());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1767254400000",
                "1767254400000.0",
                "1.7672544E12",
                "\"1767254400000\"",
                "\"2026-01-01T08:00:00Z\"",
                "\"2026-01-01 09:00:00.000+01:00\"",
                "\"2026-01-01T03:00:00-0500\"",
                "\"2026-01-01 08:00:00 UTC\"",
            })
    void aTimeMayBeWrittenInSeveralWays(String time) {
        AccessEvent event = decode(
                "{\"customerId\":\"ann\",\"itemId\":\"cart\",\"region\":\"eu-west\",\"timestamp\":" + time + "}");
        assertEquals(1_767_254_400_000L, event.getTimestamp());
    }

    @Test
    void anAccessIsNotLostForAMeasurement() {
        AccessEvent event = decode("{" + REQUIRED + ",\"latencyMicros\":12.5,\"bytes\":\"512\"}");
        assertEquals(12L, event.getLatencyMicros());
        assertEquals(0L, event.getBytes());
        assertEquals(0L, decode("{" + REQUIRED + ",\"bytes\":-1}").getBytes());
    }

    @Test
    void whiteSpaceAndAByteOrderMarkMayComeFirst() {
        assertEquals("ann", decode(" \r\n{" + REQUIRED + "}").getCustomerId());
        assertEquals("ann", decode("\uFEFF{" + REQUIRED + "}").getCustomerId());
    }

    @Test
    void utf16NeedsItsByteOrderMark() {
        String json = "{" + REQUIRED + "}";
        assertEquals(
                "ann",
                decoder.decode(("\uFEFF" + json).getBytes(UTF_16LE))
                        .orElseThrow()
                        .getCustomerId());
        var unmarked = assertInstanceOf(Decoded.Rejected.class, decoder.decode(json.getBytes(UTF_16LE)));
        assertTrue(unmarked.detail().endsWith("if this is UTF-16, send it as UTF-8"), unmarked.detail());
    }

    /** The names are Latin-1, an overlong form of the letter n, and Python's escape for a bad byte. */
    @ParameterizedTest
    @ValueSource(strings = {"anë", "an\u00C1\u00AE", "an\\udceb"})
    void badBytesAreRefusedInAnIdAndHarmlessElsewhere(String name) {
        byte[] inId = ("{" + REQUIRED.replace("ann", name) + "}").getBytes(ISO_8859_1);
        var rejected = assertInstanceOf(Decoded.Rejected.class, decoder.decode(inId));
        assertEquals(RejectionReason.UNKNOWN_ENCODING, rejected.reason());
        assertTrue(rejected.detail().matches("customerId 'an\uFFFD+' has bytes .* as UTF-8"), rejected.detail());

        byte[] inNote = ("{" + REQUIRED + ",\"note\":\"" + name + "\"}").getBytes(ISO_8859_1);
        assertEquals("ann", decoder.decode(inNote).orElseThrow().getCustomerId());
    }

    @Test
    void aValidIdMayHoldTheReplacementCharacterAndSurrogatePairs() {
        String name = "an\uFFFD\uD83D\uDE00";
        assertEquals(name, decode("{" + REQUIRED.replace("ann", name) + "}").getCustomerId());
    }

    @Test
    void refusesWhatIsTooLarge() {
        byte[] large = ("{" + REQUIRED + ",\"note\":\"" + "x".repeat(20_000) + "\"}").getBytes(UTF_8);
        assertEquals(
                RejectionReason.OVERSIZE,
                assertInstanceOf(Decoded.Rejected.class, decoder.decode(large)).reason());
    }

    @Test
    void theCallerMayChooseTheLimit() {
        byte[] large = ("{" + REQUIRED + "}" + " ".repeat(20_000)).getBytes(UTF_8);
        assertInstanceOf(Decoded.Value.class, new AccessEventDecoder(SchemaSource.NONE, large.length).decode(large));
        Decoded<AccessEvent> refused = new AccessEventDecoder(SchemaSource.NONE, large.length - 1).decode(large);
        assertEquals(
                RejectionReason.OVERSIZE,
                assertInstanceOf(Decoded.Rejected.class, refused).reason());
    }

    @Test
    void neverThrowsWhateverComes() {
        Random random = new Random(20260102);
        byte[] valid = ("{" + REQUIRED + ",\"operation\":\"WRITE\"}").getBytes(UTF_8);
        for (int i = 0; i < 50_000; i++) {
            byte[] mutated = valid.clone();
            for (int changes = random.nextInt(4); changes >= 0; changes--) {
                mutated[1 + random.nextInt(mutated.length - 1)] = (byte) random.nextInt(256);
            }
            decoder.decode(mutated);
        }
    }

    private AccessEvent decode(String json) {
        return decoder.decode(json.getBytes(UTF_8)).orElseThrow();
    }
}
