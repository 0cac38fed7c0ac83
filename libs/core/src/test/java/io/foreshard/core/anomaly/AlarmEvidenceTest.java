package io.foreshard.core.anomaly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.forecast.ClosedWindow;
import io.foreshard.core.forecast.NegativeBinomial;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import io.foreshard.core.window.WindowSize;
import org.junit.jupiter.api.Test;

/** The expected quantiles come from adding up each distribution's probabilities in Python 3. */
class AlarmEvidenceTest {

    private static final long HOUR = 3_600_000;
    private static final NegativeBinomial FORECAST = NegativeBinomial.ofMoments(2, 4);
    private static final CountSum FIVE_HOURS =
            CountSum.EMPTY.plus(new ClosedWindow(100, 1, 1, FORECAST)).plus(new ClosedWindow(104, 4, 0, FORECAST));

    @Test
    void windowsHaveTheIntervalOfTheirSum() {
        assertEquals(new AlarmEvidence(100 * HOUR, 1, 10, 3, 20), FIVE_HOURS.evidence(WindowSize.HOURLY));
    }

    @Test
    void aPeriodNeverSpansWindowsWithoutAForecast() {
        assertEquals(new CountSum(200, 201, 9, 2, 4), FIVE_HOURS.plus(new ClosedWindow(200, 1, 9, FORECAST)));
    }

    @Test
    void aSumIsStoredInTenBytes() {
        PackedOutput out = new PackedOutput();
        FIVE_HOURS.writeTo(out, 105);
        assertEquals(10, out.toByteArray().length);
        assertEquals(FIVE_HOURS, CountSum.readFrom(new PackedInput(out.toByteArray()), 105));
    }

    @Test
    void aShareHasTheBinomialIntervalOfAllAccessesSinceTheEarliest() {
        ShareSum sum = ShareSum.EMPTY.plus(7, 36, 36, 0.25).plus(5, 4, 0, 0.25);
        assertEquals(new AlarmEvidence(5, 36, 10, 5, 16), sum.evidence());
    }

    @Test
    void moreAccessesThanAnIntHoldsStillShowAShift() {
        assertTrue(ShareSum.EMPTY.plus(0, 1L << 32, 1L << 32, 0.25).evidence().shows(AnomalyKind.REGION_SHIFT));
    }
}
