package io.foreshard.core.window;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.IntToLongFunction;

/**
 * A growing string of bits, most significant bit first, for state that is stored millions of times. Not thread-safe.
 *
 * <p>Rice code of {@code v} with parameter {@code k} (Rice 1979): {@code v >> k} in unary, then the low {@code k} bits;
 * quotients from {@value #RICE_ESCAPE} on are escaped to 32 plain bits, so that one huge value costs 7 bytes at most.
 */
public final class PackedOutput {

    static final int RICE_ESCAPE = 20;
    static final int RICE_PARAMETER_BITS = 5;

    private long[] words = new long[32];

    /** So many words are full. */
    private int length;

    /** The bits after them from the left on, and how many there are, below 64. */
    private long open;

    private int openBits;

    /** Appends the low {@code count} bits of a value, {@code count} in [0, 64]. */
    public void bits(long value, int count) {
        if (count == 0) {
            return;
        }
        long left = value << (Long.SIZE - count);
        open |= left >>> openBits;
        openBits += count;
        if (openBits >= Long.SIZE) {
            if (length == words.length) {
                words = Arrays.copyOf(words, 2 * length);
            }
            words[length++] = open;
            openBits -= Long.SIZE;
            open = openBits == 0 ? 0 : left << (count - openBits);
        }
    }

    public void flag(boolean value) {
        bits(value ? 1 : 0, 1);
    }

    /** Appends an unsigned value in groups of 7 bits, the least significant first. */
    public void varint(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            bits((rest & 0x7f) | 0x80, 8);
            rest >>>= 7;
        }
        bits(rest, 8);
    }

    /** Appends a signed value; small magnitudes are short. */
    public void signedVarint(long value) {
        varint((value << 1) ^ (value >> 63));
    }

    public void float32(double value) {
        bits(Float.floatToIntBits((float) value), 32);
    }

    public void float64(double value) {
        bits(Double.doubleToLongBits(value), Long.SIZE);
    }

    /** A number rounded as {@link #float24} stores it. */
    public static double rounded24(double value) {
        return Float.intBitsToFloat((Float.floatToIntBits((float) value) + 0x80) & 0xffffff00);
    }

    /** A number rounded as {@link #float16} stores it. */
    public static double rounded16(double value) {
        return Float.intBitsToFloat((Float.floatToIntBits((float) value) + 0x8000) & 0xffff0000);
    }

    /** Appends a number rounded to 24 bits (a float without its last 8: relative error 2^-16), of magnitude below 1e38. */
    public void float24(double value) {
        bits((Float.floatToIntBits((float) value) + 0x80L) >>> 8, 24);
    }

    /** Appends a number rounded to 16 bits (the upper half of a float: 8 significant bits, relative error 2^-9). */
    public void float16(double value) {
        bits((Float.floatToIntBits((float) value) + 0x8000L) >>> 16, 16);
    }

    public void text(String value) {
        byte[] encoded = value.getBytes(StandardCharsets.UTF_8);
        varint(encoded.length);
        for (byte b : encoded) {
            bits(b, 8);
        }
    }

    /** Appends a value of at least 0 in Rice code. */
    public void rice(int value, int k) {
        int quotient = value >>> k;
        if (quotient >= RICE_ESCAPE) {
            bits((1L << RICE_ESCAPE) - 1, RICE_ESCAPE);
            bits(value, 32);
            return;
        }
        long unary = (1L << (quotient + 1)) - 2;
        bits(unary << k | (value & ((1L << k) - 1)), quotient + 1 + k);
    }

    /** Appends a Rice parameter and values in its code; how many is not stored. */
    void riceAll(int[] values, int k) {
        bits(k, RICE_PARAMETER_BITS);
        for (int value : values) {
            rice(value, k);
        }
    }

    /** The Rice parameter in [0, 31] that packs values shortest. */
    static int bestRiceParameter(int[] values) {
        int all = 0;
        for (int value : values) {
            all |= value;
        }
        if (all == 0) {
            return 0;
        }
        // A long history repeats few values, so each is priced only once.
        int[] frequencies = all > 0 && all < values.length ? frequencies(values, all) : null;
        // Where every value fits into the low bits, more of them only cost more.
        int enough = Integer.SIZE - Integer.numberOfLeadingZeros(all);
        return cheapestParameter(
                Math.min(31, enough),
                values.length,
                k -> frequencies != null ? riceBitsByFrequency(frequencies, k) : riceBits(values, k));
    }

    private static int cheapestParameter(int highest, int valueCount, IntToLongFunction bitsWith) {
        int best = highest;
        long bestBits = Long.MAX_VALUE;
        for (int k = highest; k >= 0; k--) {
            long bits = bitsWith.applyAsLong(k);
            if (bits <= bestBits) {
                best = k;
                bestBits = bits;
            } else if (bits - (long) valueCount * k > bestBits) {
                break; // a smaller parameter saves at most the k low bits of each value
            }
        }
        return best;
    }

    /** How many bits values take in Rice code. */
    static long riceBits(int[] values, int k) {
        long bits = 0;
        for (int value : values) {
            bits += riceLength(value, k);
        }
        return bits;
    }

    private static int[] frequencies(int[] values, int maxValue) {
        int[] frequencies = new int[maxValue + 1];
        for (int value : values) {
            frequencies[value]++;
        }
        return frequencies;
    }

    private static long riceBitsByFrequency(int[] frequencies, int k) {
        long bits = 0;
        for (int value = 0; value < frequencies.length; value++) {
            bits += (long) frequencies[value] * riceLength(value, k);
        }
        return bits;
    }

    private static int riceLength(int value, int k) {
        int quotient = value >>> k;
        return quotient >= RICE_ESCAPE ? RICE_ESCAPE + 32 : quotient + 1 + k;
    }

    /** What was appended so far, zero bits filling the last byte. */
    public byte[] toByteArray() {
        int full = length * Long.BYTES;
        byte[] all = new byte[full + ((openBits + 7) >>> 3)];
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) ((i < full ? words[i >>> 3] : open) >>> shiftOfByte(i));
        }
        return all;
    }

    /** Returns where the byte with this index lies in its word, whose first byte is the highest. */
    static int shiftOfByte(int index) {
        return Long.SIZE - Byte.SIZE * ((index & 7) + 1);
    }
}
