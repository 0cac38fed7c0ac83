package io.foreshard.sidecar.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses requests, arrays of bulk strings or inline commands, from the bytes that have arrived so far. Keeps its place
 * between calls, so that no byte is read twice, and allocates for what has arrived, never for what was announced.
 * Belongs to one connection.
 */
public final class RequestParser {

    /** An argument takes this much memory besides its content. */
    private static final long ARGUMENT_OVERHEAD_BYTES = 24;

    /** All GETs that are parsed in one step share this array as their name, so {@link #isGet} only compares references. */
    private static final byte[] GET = {'g', 'e', 't'};

    private static final int NO_LENGTH = -1;

    /** Stands for the end of a line that has not arrived. An optional would be allocated for each argument. */
    private static final int INCOMPLETE = -1;

    /** A GET begins with this many bytes before the length of its key: {@code *2\r\n$3\r\nGET\r\n$}. */
    private static final int GET_HEAD = 14;

    private static final long ARRAY_OF_TWO = asLong("*2\r\n$3\r\n");
    private static final long GET_OF_THREE = asLong("\0\0get\r\n$");
    private static final long LOWER_CASE = asLong("\0\0   \0\0\0");

    /** A GET with a longer key is parsed like any other command. */
    private static final int MAX_SHORT_KEY = 999;

    private static final int MIN_GET_LENGTH = GET_HEAD + 6;

    /** The list of arguments is not kept for the next request once it has grown beyond this. */
    private static final int MAX_KEPT_ARGUMENTS = 32;

    /** Stands for a request that was dropped while it arrived. */
    private static final byte[][] DROPPED = {{}};

    private RequestLimits limits;
    private List<byte[]> arguments = new ArrayList<>();
    private boolean isDropping;
    private int missingArguments;
    private int bulkLength = NO_LENGTH;
    private long requestBytes;
    private int scanned;

    public RequestParser(RequestLimits limits) {
        this.limits = limits;
    }

    /** Sets the limits for the following requests, since a connection may send larger ones after its login. */
    public void limit(RequestLimits changed) {
        this.limits = changed;
    }

    /**
     * Returns the next complete request, or null if more bytes are needed. Empty requests are skipped, as in Redis.
     *
     * @throws ProtocolException if the bytes are no request, or one beyond the limits
     */
    public byte @Nullable [][] next(ByteBuf in) throws ProtocolException {
        byte[] key = nextGet(in);
        if (key != null) {
            return new byte[][] {GET, key};
        }
        while (in.isReadable()) {
            byte[][] request = missingArguments > 0 ? continueArray(in) : begin(in);
            if (request == null) {
                return null;
            }
            if (request.length > 0) {
                return request;
            }
        }
        return null;
    }

    /** Returns whether the request is a GET that arrived complete. */
    @SuppressWarnings("ReferenceEquality") // the parser returns these very arrays
    public static boolean isGet(byte[][] request) {
        return request[0] == GET;
    }

    /** Parses a GET in one step, since it is the most frequent command. Returns its key, or null unless a complete GET in the usual form comes next. */
    byte @Nullable [] nextGet(ByteBuf in) {
        int start = in.readerIndex();
        int end = in.writerIndex();
        if (missingArguments > 0
                || scanned > 0
                || limits.arguments() < 2
                || end - start < MIN_GET_LENGTH
                || in.getLong(start) != ARRAY_OF_TWO
                || ((in.getLong(start + 8) >>> 16) | LOWER_CASE) != GET_OF_THREE) {
            return null;
        }
        byte first = in.getByte(start + GET_HEAD);
        if (first < '1' || first > '9') {
            return null;
        }
        int length = first - '0';
        int at = start + GET_HEAD + 1;
        byte next = in.getByte(at);
        while (next != '\r') {
            length = length * 10 + next - '0';
            at++;
            if (next < '0' || next > '9' || length > MAX_SHORT_KEY || at >= end) {
                return null;
            }
            next = in.getByte(at);
        }
        int key = at + 2;
        if (length > MAX_SHORT_KEY || length > limits.bulkBytes() || end < key + length + 2) {
            return null;
        }
        byte[] name = new byte[length];
        in.getBytes(key, name);
        in.readerIndex(key + length + 2);
        return name;
    }

    /** Returns the memory that the arguments of the incomplete request take. */
    public long heldBytes() {
        return missingArguments == 0 || isDropping
                ? 0
                : requestBytes - Math.max(0, bulkLength) + ARGUMENT_OVERHEAD_BYTES * arguments.size();
    }

    /** Returns the name of the incomplete request, or null if that has not arrived or has been dropped. */
    public byte @Nullable [] incompleteName() {
        return arguments.isEmpty() ? null : arguments.get(0);
    }

    /** Returns the bytes that the arguments of the incomplete request have announced so far. */
    public long announcedBytes() {
        return missingArguments == 0 ? 0 : requestBytes + ARGUMENT_OVERHEAD_BYTES * arguments.size();
    }

    /** Releases the incomplete request, and skips its rest as it arrives. {@link #next} then returns a request that {@link #isDropped}. */
    public void drop() {
        isDropping = missingArguments > 0;
        arguments = new ArrayList<>();
    }

    /** Skips what has arrived of the current argument, if its request has been dropped. */
    public void skipDropped(ByteBuf in) {
        if (isDropping && bulkLength != NO_LENGTH) {
            int skipped = Math.min(bulkLength, in.readableBytes());
            in.skipBytes(skipped);
            bulkLength -= skipped;
        }
    }

    @SuppressWarnings("ReferenceEquality") // the parser returns these very arrays
    public static boolean isDropped(byte[][] request) {
        return request == DROPPED;
    }

    /** Returns whether a request has begun and not ended; its first line may still be in the buffer. */
    public boolean isWithinRequest() {
        return missingArguments > 0;
    }

    /** Begins to parse a request. Returns null if more bytes are needed, and an empty array for an empty request. */
    private byte @Nullable [][] begin(ByteBuf in) throws ProtocolException {
        if (in.getByte(in.readerIndex()) != '*') {
            return inline(in);
        }
        int end = endOfLine(in, '\r', "too big mbulk count string");
        if (end == INCOMPLETE) {
            return null;
        }
        long count = number(in, in.readerIndex() + 1, end, "invalid multibulk length");
        if (count > limits.arguments()) {
            throw beyondLimits("multibulk length");
        }
        in.readerIndex(end + 2);
        if (count <= 0) {
            return new byte[0][];
        }
        missingArguments = (int) count;
        requestBytes = 0;
        return continueArray(in);
    }

    private byte @Nullable [][] continueArray(ByteBuf in) throws ProtocolException {
        while (missingArguments > 0) {
            if (bulkLength == NO_LENGTH && !readBulkLength(in)) {
                return null;
            }
            skipDropped(in);
            if (in.readableBytes() < bulkLength + 2) {
                return null;
            }
            if (!isDropping) {
                byte[] argument = new byte[bulkLength];
                in.readBytes(argument);
                arguments.add(argument);
            }
            in.skipBytes(2);
            bulkLength = NO_LENGTH;
            missingArguments--;
        }
        return takeRequest();
    }

    private byte[][] takeRequest() {
        byte[][] request = isDropping ? DROPPED : arguments.toArray(new byte[0][]);
        isDropping = false;
        if (request.length > MAX_KEPT_ARGUMENTS) {
            arguments = new ArrayList<>();
        } else {
            arguments.clear();
        }
        return request;
    }

    private boolean readBulkLength(ByteBuf in) throws ProtocolException {
        if (!in.isReadable()) {
            return false;
        }
        int first = in.getByte(in.readerIndex()) & 0xff;
        if (first != '$') {
            throw broken("expected '$', got '" + (char) first + "'");
        }
        int end = endOfLine(in, '\r', "too big bulk count string");
        if (end == INCOMPLETE) {
            return false;
        }
        long length = number(in, in.readerIndex() + 1, end, "invalid bulk length");
        requestBytes += length;
        if (length < 0 || length > limits.bulkBytes() || requestBytes > limits.requestBytes()) {
            throw beyondLimits("bulk length");
        }
        in.readerIndex(end + 2);
        bulkLength = (int) length;
        return true;
    }

    private byte @Nullable [][] inline(ByteBuf in) throws ProtocolException {
        int end = endOfLine(in, '\n', "too big inline request");
        if (end == INCOMPLETE) {
            return null;
        }
        byte[] line = new byte[end - in.readerIndex()];
        in.readBytes(line);
        in.skipBytes(1);
        byte[][] request = InlineArguments.split(line); // a CR at its end is white space
        if (request.length > limits.arguments()) {
            throw broken("too big inline request");
        }
        return request;
    }

    /** Returns the index of the byte that ends the line, or {@link #INCOMPLETE}. A CR counts only once its LF has arrived. */
    private int endOfLine(ByteBuf in, char ending, String tooLong) throws ProtocolException {
        int start = in.readerIndex();
        int found = in.indexOf(start + scanned, in.writerIndex(), (byte) ending);
        int length = (found < 0 ? in.writerIndex() : found) - start;
        if (length > limits.lineBytes()) {
            throw broken(tooLong);
        }
        boolean complete = found >= 0 && (ending == '\n' || found + 1 < in.writerIndex());
        scanned = complete ? 0 : length;
        return complete ? found : INCOMPLETE;
    }

    /** Returns eight characters as they are read from a buffer. */
    private static long asLong(String text) {
        return ByteBuffer.wrap(text.getBytes(US_ASCII)).getLong();
    }

    /** Parses a number as strictly as Redis does: an optional minus and a limited number of digits. */
    private static long number(ByteBuf in, int from, int to, String otherwise) throws ProtocolException {
        boolean negative = from < to && in.getByte(from) == '-';
        int digits = negative ? from + 1 : from;
        if (digits >= to || to - digits > 18 || (to - digits > 1 && in.getByte(digits) == '0')) {
            throw broken(otherwise);
        }
        long value = 0;
        for (int i = digits; i < to; i++) {
            int digit = in.getByte(i) - '0';
            if (digit < 0 || digit > 9) {
                throw broken(otherwise);
            }
            value = value * 10 + digit;
        }
        return negative ? -value : value;
    }

    private ProtocolException beyondLimits(String what) {
        return broken((limits.equals(RequestLimits.UNAUTHENTICATED) ? "unauthenticated " : "invalid ") + what);
    }

    static ProtocolException broken(String what) {
        return new ProtocolException("Protocol error: " + what);
    }
}
