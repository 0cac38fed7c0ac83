package io.foreshard.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.charset.Charset;
import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Decodes the text of a log, and shortens it for messages. Stateless. */
public final class LogText {

    private static final Charset WINDOWS = Charset.forName("windows-1252");
    private static final char UNREADABLE = '\uFFFD';
    private static final int MAX_SHOWN_CHARACTERS = 64;
    private static final int MAX_SHOWN_NAMES = 60;

    private static final Pattern PLACEHOLDER = Pattern.compile(
            "[(<]?(null|nil|none|nan|undefined|unknown|not set|#?n/a|n\\.a\\.|\\\\N|--+)[)>]?",
            Pattern.CASE_INSENSITIVE);

    private LogText() {}

    /** Whether a value is what databases, spreadsheets and programs write where they have none. NA is not, since it is the code of Namibia. */
    public static boolean isPlaceholder(String value) {
        return PLACEHOLDER.matcher(value).matches();
    }

    /** As {@link #isPlaceholder}, except for the two that are also names of people. */
    public static boolean isNobody(String value) {
        return isPlaceholder(value) && !value.equals("Nan") && !value.equals("Nil");
    }

    /** Reads a line as UTF-8, or as Windows-1252 if it is not UTF-8. A byte-order mark is dropped. */
    public static String decode(byte[] line) {
        String text = new String(line, UTF_8);
        if (text.indexOf(UNREADABLE) >= 0 && text.getBytes(UTF_8).length != line.length) {
            char[] characters = new String(line, WINDOWS).toCharArray();
            for (int i = 0; i < characters.length; i++) {
                // Five bytes mean nothing in Windows-1252. They stay distinct, so that two customers never become one.
                characters[i] = characters[i] == UNREADABLE ? (char) (line[i] & 0xFF) : characters[i];
            }
            return new String(characters);
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    static boolean isOneLine(String text) {
        return text.indexOf('\n') < 0 && text.indexOf('\r') < 0;
    }

    /** Decodes the percent signs in a part of a URL. Text in which they are not escapes stays as it is. */
    static String percentDecoded(String part) {
        if (part.indexOf('%') < 0) {
            return part;
        }
        try {
            String decoded = URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
            return decoded.indexOf(UNREADABLE) < 0 ? decoded : part;
        } catch (IllegalArgumentException noEscapes) {
            return part;
        }
    }

    /** Returns the beginning of a value in quotes. */
    public static String quoted(String value) {
        return "'" + shortened(value) + "'";
    }

    /** Lists the names of fields, as many as a message can hold. */
    public static String listed(Collection<String> names) {
        return names.stream().limit(MAX_SHOWN_NAMES).map(LogText::shortened).collect(Collectors.joining(", "))
                + (names.size() > MAX_SHOWN_NAMES ? ", …" : "");
    }

    private static String shortened(String text) {
        return text.length() <= MAX_SHOWN_CHARACTERS ? text : text.substring(0, MAX_SHOWN_CHARACTERS) + "…";
    }
}
