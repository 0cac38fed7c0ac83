package io.foreshard.flink.analyzer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AccessValidationTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

    private final AccessValidation validation = new AccessValidation(
            AnalyzerSettings.of(TestConfiguration.with(Map.of("analyzer.lateness", "5m"))), InstantSource.fixed(NOW));

    @Test
    void goodAccessesPassAlsoVeryOldOnesAndThoseOfAClockThatIsABitFast() {
        assertTrue(check("anna", "cart", "eu-west", NOW) instanceof Decoded.Value);
        assertTrue(check("anna", "ca:rt", "eu-west", Instant.parse("2009-02-01T00:00:00Z")) instanceof Decoded.Value);
        assertTrue(check("anna", "cart", "eu-west", NOW.plusSeconds(299)) instanceof Decoded.Value);
    }

    @Test
    void whatCannotBeTrueIsRejectedWithTheReason() {
        assertEquals(RejectionReason.INVALID_IDENTITY, reason("", "cart", "eu-west", NOW));
        assertEquals(RejectionReason.INVALID_IDENTITY, reason("anna", "", "eu-west", NOW));
        assertEquals(RejectionReason.INVALID_IDENTITY, reason("an:na", "cart", "eu-west", NOW));
        assertEquals(RejectionReason.INVALID_IDENTITY, reason("anna", "x".repeat(600), "eu-west", NOW));
        assertEquals(RejectionReason.ABSURD_TIMESTAMP, reason("anna", "cart", "eu-west", NOW.plusSeconds(301)));
        assertEquals(
                RejectionReason.ABSURD_TIMESTAMP,
                reason("anna", "cart", "eu-west", Instant.ofEpochMilli(NOW.getEpochSecond())));
        assertEquals(RejectionReason.ABSURD_TIMESTAMP, reason("anna", "cart", "eu-west", Instant.ofEpochMilli(-1)));
    }

    @Test
    void anAccessFromAFastClockIsDatedWhenItIsRead() {
        assertEquals(NOW, countedAt(NOW.plusSeconds(240)));
        assertEquals(NOW, countedAt(NOW.plusSeconds(2)));
        assertEquals(NOW.plusMillis(900), countedAt(NOW.plusMillis(900)));
        assertEquals(NOW.minusSeconds(240), countedAt(NOW.minusSeconds(240)));
    }

    @Test
    void oneLineFromTheFutureDoesNotHideTheRunOfAnotherRegion() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(Map.of())) {
            long now = NOW.toEpochMilli();
            analysis.clock(now)
                    .access(
                            "anna",
                            "cart",
                            "eu-west",
                            countedAt(NOW.plusSeconds(240)).toEpochMilli());
            analysis.clock(now + 5_000).access("anna", "cart", "us-east", now + 5_000);

            assertEquals(
                    List.of("eu-west", "us-east"),
                    analysis.runs().stream().map(AccessRun::getRegion).toList());
        }
    }

    private Instant countedAt(Instant logged) {
        return Instant.ofEpochMilli(
                check("anna", "cart", "eu-west", logged).orElseThrow().getTimestamp());
    }

    private RejectionReason reason(String customer, String item, String region, Instant time) {
        return ((Decoded.Rejected<AccessEvent>) check(customer, item, region, time)).reason();
    }

    private Decoded<AccessEvent> check(String customer, String item, String region, Instant time) {
        return validation.check(Decoded.of(AccessEvent.newBuilder()
                .setCustomerId(customer)
                .setItemId(item)
                .setRegion(region)
                .setTimestamp(time.toEpochMilli())
                .build()));
    }
}
