package io.foreshard.sidecar.resp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.types.Scores;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.List;
import java.util.Optional;

/** One reply, written in the protocol version of its connection. Immutable. */
public sealed interface Reply {

    Reply OK = new Simple("OK");
    Reply NULL = new Null();
    Reply ZERO = new Amount(0);
    Reply ONE = new Amount(1);

    /** What stands around the content of a bulk string, at most. */
    int BULK_FRAME = 16;

    /** @param protocol 2 or 3 */
    void write(ByteBuf out, int protocol);

    /** A line of status. */
    record Simple(String text) implements Reply {
        @Override
        public void write(ByteBuf out, int protocol) {
            line(out, '+', text);
        }
    }

    /**
     * An error; line breaks in it become spaces, since they would end it.
     *
     * @param isInDoubt whether its write, or one before it, may still take effect
     */
    record Failure(String text, boolean isInDoubt, Kind kind) implements Reply {

        /** Separates the errors that have to share the code of ordinary ones, because clients expect it. */
        public enum Kind {
            ORDINARY,
            UNKNOWN_COMMAND,
            UNKNOWN_SUBCOMMAND,
            NO_SCRIPTS,
            /** The sidecar could not reach a home that would do it, so nothing was done. */
            NOT_DONE,
            /** The key's home kept changing for as long as a command waits, so nothing was done. */
            MOVING,
            /** A budget of memory had no room, so nothing was done. */
            NO_ROOM
        }

        /** Starts the refusal of what Redis would do. Some clients turn an error that starts with ERR into an ordinary result, and nobody would notice. */
        public static final String UNSUPPORTED = "UNSUPPORTED ";

        public static final Failure NO_SCRIPTS = new Failure(
                "NOPERM this user may not run scripts; grant that with sidecar.users.NAME.scripts: true",
                false,
                Kind.NO_SCRIPTS);

        public static final String UNKNOWN_COMMAND = "ERR unknown command ";

        public Failure(String text) {
            this(text, false);
        }

        public Failure(String text, boolean isInDoubt) {
            this(text, isInDoubt, Kind.ORDINARY);
        }

        public static Failure unknownCommand(String rest) {
            return new Failure(UNKNOWN_COMMAND + rest, false, Kind.UNKNOWN_COMMAND);
        }

        public static Failure unknownSubcommand(String rest) {
            return new Failure("ERR unknown subcommand " + rest, false, Kind.UNKNOWN_SUBCOMMAND);
        }

        /** Returns the first word, which RESP defines as the code of an error. */
        public String code() {
            int space = text.indexOf(' ');
            return space < 0 ? text : text.substring(0, space);
        }

        /** Returns whether the sidecar promises that the command had no effect. A script's own error promises nothing, whatever its code. */
        public boolean isNotDone() {
            return kind == Kind.NOT_DONE || kind == Kind.MOVING || kind == Kind.NO_ROOM;
        }

        /** Returns the same error under another code. */
        public Failure withCode(String code) {
            return new Failure(code + text.substring(code().length()), isInDoubt, kind);
        }

        /** Whether the sidecar refuses what Redis would do, in its own words. */
        public boolean isRefusal() {
            return text.startsWith(UNSUPPORTED) || kind == Kind.NO_SCRIPTS;
        }

        /**
         * What an operator should learn of this error, or empty if it is an ordinary one. An unknown command counts, since some Redis may know it. Its error
         * quotes the request, which may hold secrets.
         */
        public Optional<String> refusal() {
            if (kind == Kind.UNKNOWN_COMMAND) {
                return Optional.of("the sidecar has no such command");
            }
            return isRefusal() || kind == Kind.UNKNOWN_SUBCOMMAND ? Optional.of(text) : Optional.empty();
        }

        @Override
        public void write(ByteBuf out, int protocol) {
            line(out, '-', text.replace('\r', ' ').replace('\n', ' '));
        }
    }

    record Amount(long value) implements Reply {
        @Override
        public void write(ByteBuf out, int protocol) {
            header(out, ':', value);
        }
    }

    record Bulk(Bytes value) implements Reply {
        public static Bulk of(String text) {
            return new Bulk(Bytes.utf8(text));
        }

        @Override
        public void write(ByteBuf out, int protocol) {
            bulk(out, value.array());
        }
    }

    /** Text that RESP3 marks as such: INFO, CLIENT LIST. */
    record Verbatim(String text) implements Reply {
        @Override
        public void write(ByteBuf out, int protocol) {
            if (protocol < 3) {
                bulk(out, text.getBytes(UTF_8));
                return;
            }
            byte[] bytes = text.getBytes(UTF_8);
            header(out, '=', bytes.length + 4L);
            ByteBufUtil.writeAscii(out, "txt:");
            out.writeBytes(bytes);
            crlf(out);
        }
    }

    record Null() implements Reply {
        @Override
        public void write(ByteBuf out, int protocol) {
            ByteBufUtil.writeAscii(out, protocol < 3 ? "$-1\r\n" : "_\r\n");
        }
    }

    /** What EXEC answers if a watched key has changed. */
    record NullArray() implements Reply {
        @Override
        public void write(ByteBuf out, int protocol) {
            ByteBufUtil.writeAscii(out, protocol < 3 ? "*-1\r\n" : "_\r\n");
        }
    }

    /** A reply that is a flat array of its elements before RESP3. */
    sealed interface Aggregate extends Reply {
        List<Reply> elements();
    }

    /** A number that is a string before RESP3. */
    record Score(double value) implements Reply {

        @Override
        public void write(ByteBuf out, int protocol) {
            if (protocol < 3) {
                bulk(out, Scores.format(value).getBytes(UTF_8));
            } else {
                line(out, ',', Scores.format(value));
            }
        }
    }

    /** The members of a set. */
    record Members(List<Reply> elements) implements Aggregate {

        public Members {
            elements = ElementReplies.immutable(elements);
        }

        @Override
        public void write(ByteBuf out, int protocol) {
            header(out, protocol < 3 ? '*' : '~', elements.size());
            elements.forEach(element -> element.write(out, protocol));
        }
    }

    /** Members and their scores or values in turn, which RESP3 nests in arrays of two. */
    record Tuples(List<Reply> elements) implements Aggregate {

        public Tuples {
            elements = ElementReplies.immutable(elements);
        }

        @Override
        public void write(ByteBuf out, int protocol) {
            header(out, '*', protocol < 3 ? elements.size() : elements.size() / 2);
            for (int i = 0; i < elements.size(); i++) {
                if (protocol >= 3 && i % 2 == 0) {
                    header(out, '*', 2);
                }
                elements.get(i).write(out, protocol);
            }
        }
    }

    record Array(List<Reply> elements) implements Aggregate {
        public Array {
            elements = ElementReplies.immutable(elements);
        }

        @Override
        public void write(ByteBuf out, int protocol) {
            header(out, '*', elements.size());
            elements.forEach(element -> element.write(out, protocol));
        }
    }

    /** A set of status lines, e.g. the flags of a command. */
    record Labels(List<String> labels) implements Reply {
        @Override
        public void write(ByteBuf out, int protocol) {
            header(out, protocol < 3 ? '*' : '~', labels.size());
            labels.forEach(label -> line(out, '+', label));
        }
    }

    /** Keys and values in turn. */
    record Pairs(List<Reply> elements) implements Aggregate {
        public Pairs {
            elements = ElementReplies.immutable(elements);
        }

        @Override
        public void write(ByteBuf out, int protocol) {
            header(out, protocol < 3 ? '*' : '%', protocol < 3 ? elements.size() : elements.size() / 2);
            elements.forEach(element -> element.write(out, protocol));
        }
    }

    /** A bulk string, in replies and in requests. */
    static void bulk(ByteBuf out, byte[] value) {
        out.ensureWritable(value.length + BULK_FRAME);
        header(out, '$', value.length);
        out.writeBytes(value);
        crlf(out);
    }

    private static void line(ByteBuf out, char kind, String text) {
        out.writeByte(kind);
        ByteBufUtil.writeUtf8(out, text);
        crlf(out);
    }

    static void header(ByteBuf out, char kind, long number) {
        out.writeByte(kind);
        if (number >= 0 && number < 1000) {
            digits(out, (int) number);
        } else {
            ByteBufUtil.writeAscii(out, Long.toString(number));
        }
        crlf(out);
    }

    /** Of a number of at most three. */
    private static void digits(ByteBuf out, int number) {
        if (number < 10) {
            out.writeByte('0' + number);
        } else if (number < 100) {
            out.writeShort(('0' + number / 10) << 8 | ('0' + number % 10));
        } else {
            out.writeMedium(('0' + number / 100) << 16 | ('0' + number / 10 % 10) << 8 | ('0' + number % 10));
        }
    }

    static void crlf(ByteBuf out) {
        out.writeShort('\r' << 8 | '\n');
    }
}
