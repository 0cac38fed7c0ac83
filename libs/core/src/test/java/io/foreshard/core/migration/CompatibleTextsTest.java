package io.foreshard.core.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The expected texts are those of release 0.6. Do not change one to make this test pass: its processes read them during an upgrade. */
class CompatibleTextsTest {

    @Test
    void every_text_is_the_released_one() throws IllegalAccessException {
        Map<String, Object> present = new TreeMap<>();
        for (Field text : CompatibleTexts.class.getDeclaredFields()) {
            present.put(text.getName(), text.get(null));
        }

        assertEquals(
                new TreeMap<>(Map.of(
                        "CAPACITY_PREFIX", "balance-",
                        "EVACUATION_PREFIX", "evacuation-",
                        "SIGN_UP_PREFIX", "sign-up-",
                        "PROBATION_SUFFIX", "-probation",
                        "CONFIRMATION_SUFFIX", "-confirmation",
                        "PART_SEPARATOR", "/",
                        "OVERRULED", "a move to another target was requested",
                        "NOT_FROZEN_IN_TIME", "the shadow was confirmed, but the cutover did not come in time",
                        "LAST_FAILURE", "the last try failed: ")),
                present);
    }
}
