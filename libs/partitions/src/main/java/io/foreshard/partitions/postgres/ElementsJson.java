package io.foreshard.partitions.postgres;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.Elements;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Set;

/**
 * Converts between elements and the JSON object in which PostgreSQL takes them, and keeps a small collection. Names and values are hexadecimal, so nothing is escaped. A general parser limits
 * their lengths, and takes ten times the size of a large element in memory, which a sidecar does not have. Stateless.
 */
final class ElementsJson {

    private static final HexFormat HEX = HexFormat.of();
    private static final int PUNCTUATION_PER_FIELD = "\"\":\"\",".length();

    private ElementsJson() {}

    /** @param removed these names get the value null; there must be a name or an element */
    static String format(Elements elements, Set<Bytes> removed) {
        long length = 2L * elements.contentBytes() + (long) PUNCTUATION_PER_FIELD * elements.size() + 1;
        StringBuilder json = new StringBuilder(Math.toIntExact(length)).append('{');
        for (Element element : elements) {
            HEX.formatHex(json.append('"'), element.name().array()).append("\":");
            HEX.formatHex(json.append('"'), element.value().array()).append("\",");
        }
        removed.forEach(name -> HEX.formatHex(json.append('"'), name.array()).append("\":null,"));
        json.setCharAt(json.length() - 1, '}');
        return json.toString();
    }

    /** @param json as PostgreSQL prints it, such as <code>{"61": "31", "62": ""}</code> */
    static Elements parse(byte[] json) throws SQLException {
        Elements.Builder fields = new Elements.Builder();
        Cursor cursor = new Cursor(json);
        for (String before = "{"; cursor.position < json.length - 1 || cursor.position == 0; before = ", ") {
            fields.add(cursor.stringAfter(before), cursor.stringAfter(": "));
        }
        return fields.build();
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
