package io.foreshard.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A {@link TreeMap} gives the expected values. */
class HashFieldsPropertyTest {

    private static final long SEED = Long.getLong("foreshard.test.seed", 1);
    private static final byte[] ALPHABET = {0, 'a', (byte) 0xff};

    private final Random random = new Random(SEED);

    /** There are 40 of these, so names often meet. */
    private Bytes shortBytes() {
        byte[] bytes = new byte[random.nextInt(4)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return Bytes.wrap(bytes);
    }

    @Test
    void fieldsThatAreSetAndRemovedAreThoseOfASortedMap() {
        Map<Bytes, Bytes> expected = new TreeMap<>();
        HashFields fields = HashFields.NONE;
        for (int step = 0; step < 2000; step++) {
            Map<Bytes, Bytes> changed = new HashMap<>();
            HashFields.Builder builder = new HashFields.Builder();
            for (int i = random.nextInt(12); i > 0; i--) {
                Bytes name = shortBytes();
                Bytes value = shortBytes();
                changed.put(name, value);
                builder.add(name.array(), value.array());
            }
            if (random.nextBoolean()) {
                expected.putAll(changed);
                fields = fields.with(builder.build());
            } else {
                expected.keySet().removeAll(changed.keySet());
                fields = fields.without(changed.keySet());
            }
            String where = "seed " + SEED + ", step " + step;
            assertEquals(List.copyOf(expected.entrySet()), List.copyOf(fields.entrySet()), where);
            Bytes name = shortBytes();
            assertEquals(expected.get(name), fields.get(name), where);
            assertEquals(expected.containsKey(name), fields.containsKey(name), where);
            assertEquals(
                    expected.entrySet().stream()
                            .mapToInt(field ->
                                    field.getKey().length() + field.getValue().length())
                            .sum(),
                    fields.contentBytes(),
                    where);
        }
    }
}
