package io.foreshard.sidecar.resp;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits an inline command as Redis does: white space separates, double quotes know {@code \n \r \t \b \a \xHH} and take any other
 * escaped character literally, single quotes know {@code \'} only, and a closing quote must end its argument.
 */
final class InlineArguments {

    private final byte[] line;
    private int at;

    private InlineArguments(byte[] line) {
        this.line = line;
    }

    /** @throws ProtocolException if a quote is not closed where it must be */
    static byte[][] split(byte[] line) throws ProtocolException {
        InlineArguments scanner = new InlineArguments(line);
        List<byte[]> arguments = new ArrayList<>();
        while (scanner.skipSpace()) {
            arguments.add(scanner.argument());
        }
        return arguments.toArray(new byte[0][]);
    }

    private boolean skipSpace() {
        while (at < line.length && isSpace(line[at])) {
            at++;
        }
        return at < line.length;
    }

    private byte[] argument() throws ProtocolException {
        ByteArrayOutputStream argument = new ByteArrayOutputStream();
        while (at < line.length && !isSpace(line[at])) {
            byte c = line[at++];
            if (c != '"' && c != '\'') {
                argument.write(c);
            } else if (!quoted(c, argument)) {
                throw RequestParser.broken("unbalanced quotes in request");
            }
        }
        return argument.toByteArray();
    }

    /** The rest of an argument after its opening quote. @return whether it was closed, and by the end of the argument */
    private boolean quoted(byte quote, ByteArrayOutputStream argument) {
        while (at < line.length) {
            byte c = line[at++];
            if (c == quote) {
                return at == line.length || isSpace(line[at]);
            }
            argument.write(c == '\\' && at < line.length ? escaped(quote) : c);
        }
        return false;
    }

    private int escaped(byte quote) {
        byte next = line[at];
        if (quote == '\'') {
            if (next != '\'') {
                return '\\';
            }
            at++;
            return next;
        }
        int high = at + 2 < line.length ? Character.digit(line[at + 1], 16) : -1;
        int low = at + 2 < line.length ? Character.digit(line[at + 2], 16) : -1;
        if (next == 'x' && high >= 0 && low >= 0) {
            at += 3;
            return high * 16 + low;
        }
        at++;
        return switch (next) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'a' -> 7;
            default -> next;
        };
    }

    private static boolean isSpace(byte c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }
}
