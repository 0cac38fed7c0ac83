package io.foreshard.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The expected texts are those of release 0.5. Do not change one to make this test pass: records in users' topics still have it. */
class StoredTextsTest {

    @Test
    void every_text_is_the_released_one() throws IllegalAccessException {
        Map<String, Object> present = new TreeMap<>();
        for (Field text : StoredTexts.class.getFields()) {
            present.put(text.getName(), text.get(null));
        }

        assertEquals(new TreeMap<>(Map.of("ASSUMED_HOME_PREFIX", "first-used-in-")), present);
    }
}
