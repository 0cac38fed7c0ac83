package io.foreshard.stack.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import redis.clients.jedis.Jedis;

/**
 * One item as it must be read back.
 *
 * @param kind what TYPE returns; {@code none} for an item that was deleted or has expired
 * @param content the fields with their values in base64; a string has one field without a name
 * @param expiresAt in milliseconds, or -1 without an expiry
 */
record StoredItem(String key, String kind, Map<String, String> content, long expiresAt) {

    private static final long EXPIRY_TOLERANCE_MILLIS = 60_000;

    /**
     * A line of a manifest.
     *
     * @param keyBase64 the key's bytes, which need not be text
     * @param database the number of the Redis database in which the client wrote the key
     * @param itemName the item that key rules made of the key; empty before release 0.3
     */
    record Line(StoredItem item, String keyBase64, int database, String itemName, String home, boolean moved) {

        byte[] key() {
            return Base64.getDecoder().decode(keyBase64);
        }
    }

    static List<Line> manifest(String text) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<Line> lines = new ArrayList<>();
        for (String line : text.lines().toList()) {
            JsonNode entry = json.readTree(line);
            StoredItem item = of(entry);
            lines.add(new Line(
                    item,
                    entry.path("keyBase64").asText(base64(item.key().getBytes(UTF_8))),
                    entry.path("database").asInt(),
                    entry.path("item").asText(),
                    entry.path("home").asText(),
                    entry.path("moved").asBoolean()));
        }
        return lines;
    }

    private static StoredItem of(JsonNode entry) {
        String key = entry.path("key").asText();
        JsonNode value = entry.path("value");
        if (value.isNull()) {
            return new StoredItem(key, "none", Map.of(), -1);
        }
        long expiresAt = entry.path("expiresAt").asLong(-1);
        if (value.has("string")) {
            return new StoredItem(key, "string", Map.of("", value.path("string").asText()), expiresAt);
        }
        Map<String, String> fields = new TreeMap<>();
        value.path("hash")
                .properties()
                .forEach(field -> fields.put(field.getKey(), field.getValue().asText()));
        return new StoredItem(key, "hash", fields, expiresAt);
    }

    /** The item as a sidecar returns it. An expiry that is right to a minute is taken as the expected one. */
    static StoredItem read(Jedis sidecar, Line line) {
        byte[] name = line.key();
        long expectedExpiry = line.item().expiresAt();
        sidecar.select(line.database());
        String kind = sidecar.type(name);
        Map<String, String> content = new TreeMap<>();
        if (kind.equals("string")) {
            content.put("", base64(sidecar.get(name)));
        } else if (kind.equals("hash")) {
            sidecar.hgetAll(name).forEach((field, value) -> content.put(base64(field), base64(value)));
        }
        long left = sidecar.pttl(name);
        long expiresAt = left < 0 ? -1 : System.currentTimeMillis() + left;
        boolean asExpected = left >= 0 && Math.abs(expiresAt - expectedExpiry) < EXPIRY_TOLERANCE_MILLIS;
        return new StoredItem(line.item().key(), kind, content, asExpected ? expectedExpiry : expiresAt);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
