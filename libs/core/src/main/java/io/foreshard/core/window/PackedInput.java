package io.foreshard.core.window;

import java.nio.charset.StandardCharsets;

/**
 * Reads what {@link PackedOutput} wrote, in the same order. Not thread-safe.
 *
 * <p>Every read throws {@link IllegalArgumentException} when the bytes end early.
 */
public final class PackedInput {

    private final int length;

    /** These are the bytes, eight at a time. Zeros follow them, so that 64 bits can be looked at from any position. */
    private final long[] words;

    private int position;

    public PackedInput(byte[] bytes) {
        length = bytes.length;
        words = new long[length / Long.BYTES + 2];
        for (int i = 0; i < length; i++) {
            words[i >>> 3] |= (bytes[i] & 0xffL) << PackedOutput.shiftOfByte(i);
        }
    }

    /** @param count from 0 to 64 */
    public long bits(int count) {
        long value = leading(peek(), count);
        skip(count);
        return value;
    }

    /** Returns the next 64 bits. */
    private long peek() {
        int word = position >>> 6;
        int used = position & 63;
        // Java takes a shift by 64 for none, so the second word is shifted in two steps.
        return (words[word] << used) | (words[word + 1] >>> 1 >>> (63 - used));
    }

    private static long leading(long bits, int count) {
        return count == 0 ? 0 : bits >>> (Long.SIZE - count);
    }

    private void skip(int count) {
        if (position + count > length * Byte.SIZE) {
            throw new IllegalArgumentException("stored state of " + length + " bytes ends early");
        }
        position += count;
    }

    /** Reads a version of so many bits, which must be the expected one; {@code what} names the state in the message. */
    public void version(int count, int expected, String what) {
        long version = bits(count);
        if (version != expected) {
            throw new IllegalArgumentException(what + " of version " + version + ": expected " + expected);
        }
    }

    public boolean flag() {
        return bits(1) != 0;
    }

    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            long group = bits(8);
            value |= (group & 0x7f) << shift;
            if ((group & 0x80) == 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("stored state holds a number of more than 64 bits");
    }

    /** A varint that must lie in [0, limit]. */
    public int count(int limit) {
        long value = varint();
        if (value < 0 || value > limit) {
            throw new IllegalArgumentException("stored state counts " + value + ": expected at most " + limit);
        }
        return (int) value;
    }

    public long signedVarint() {
        long value = varint();
        return (value >>> 1) ^ -(value & 1);
    }

    public double float32() {
        return Float.intBitsToFloat((int) bits(32));
    }

    public double float64() {
        return Double.longBitsToDouble(bits(Long.SIZE));
    }

    public double float24() {
        return Float.intBitsToFloat((int) bits(24) << 8);
    }

    public double float16() {
        return Float.intBitsToFloat((int) (bits(16) << 16));
    }

    public String text() {
        byte[] encoded = new byte[count(1 << 16)];
        for (int i = 0; i < encoded.length; i++) {
            encoded[i] = (byte) bits(8);
        }
        return new String(encoded, StandardCharsets.UTF_8);
    }

    public int rice(int k) {
        long ahead = peek();
        int quotient = Long.numberOfLeadingZeros(~ahead);
        if (quotient >= PackedOutput.RICE_ESCAPE) {
            skip(PackedOutput.RICE_ESCAPE);
            return (int) bits(32);
        }
        skip(quotient + 1 + k);
        return (quotient << k) | (int) leading(ahead << (quotient + 1), k);
    }

    int[] riceAll(int count) {
        int k = (int) bits(PackedOutput.RICE_PARAMETER_BITS);
        int[] values = new int[count];
        int read = 0;
        while (read < count) {
            values[read] = rice(k);
            read = riceWithinWord(values, read + 1, k);
        }
        return values;
    }

    /** Most codes take a few bits, so this reads all that lie within the next 64, up to an escaped one. Returns the index of the first value that is left. */
    private int riceWithinWord(int[] values, int from, int k) {
        long ahead = peek();
        int used = 0;
        int next = from;
        while (next < values.length) {
            int quotient = Long.numberOfLeadingZeros(~ahead);
            int codeBits = quotient + 1 + k;
            if (quotient >= PackedOutput.RICE_ESCAPE || used + codeBits > Long.SIZE) {
                break;
            }
            values[next++] = (quotient << k) | (int) leading(ahead << (quotient + 1), k);
            ahead <<= codeBits;
            used += codeBits;
        }
        skip(used);
        return next;
    }
}
