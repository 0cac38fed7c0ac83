package io.foreshard.partitions.postgres;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.foreshard.core.store.HashFields;
import io.foreshard.core.store.ItemValue.HashValue;
import java.sql.SQLException;
import java.util.HexFormat;

/**
 * Converts between a hash and the JSON object in which PostgreSQL keeps it. Names and values are hexadecimal, so nothing is escaped. A general parser limits
 * their lengths, and takes ten times the size of a large field in memory, which a sidecar does not have. Stateless.
 */
final class HashJson {

    private static final HexFormat HEX = HexFormat.of();
    private static final int PUNCTUATION_PER_FIELD = "\"\":\"\",".length();

    private HashJson() {}

    static String format(HashValue hash) {
        long length =
                2 * hash.size() + (long) PUNCTUATION_PER_FIELD * hash.fields().size() + 1;
        StringBuilder json = new StringBuilder(Math.toIntExact(length)).append('{');
        hash.fields().forEach((name, content) -> {
            HEX.formatHex(json.append('"'), name.array()).append("\":");
            HEX.formatHex(json.append('"'), content.array()).append("\",");
        });
        json.setCharAt(json.length() - 1, '}');
        return json.toString();
    }

    /** @param json as PostgreSQL prints it, such as <code>{"61": "31", "62": ""}</code> */
    static HashValue parse(byte[] json) throws SQLException {
        HashFields.Builder fields = new HashFields.Builder();
        Cursor cursor = new Cursor(json);
        for (String before = "{"; cursor.position < json.length - 1 || cursor.position == 0; before = ", ") {
            fields.add(cursor.stringAfter(before), cursor.stringAfter(": "));
        }
        return new HashValue(fields.build());
    }

    /** Reads the strings in their order. */
    private static final class Cursor {

        private final byte[] json;
        private int position;

        Cursor(byte[] json) {
            this.json = json;
        }

        byte[] stringAfter(String separator) throws SQLException {
            int start = position + separator.length() + 1;
            int end = start;
            while (end < json.length && HexFormat.isHexDigit(json[end])) {
                end++;
            }
            if (end >= json.length
                    || json[start - 1] != '"'
                    || json[end] != '"'
                    || (end - start) % 2 != 0
                    || !separator.equals(new String(json, position, separator.length(), US_ASCII))) {
                throw new SQLException("damaged data: not the JSON that was stored", "22032");
            }
            byte[] bytes = new byte[(end - start) / 2];
            for (int i = 0, at = start; at < end; i++, at += 2) {
                bytes[i] = (byte) (HexFormat.fromHexDigit(json[at]) << 4 | HexFormat.fromHexDigit(json[at + 1]));
            }
            position = end + 1;
            return bytes;
        }
    }
}
