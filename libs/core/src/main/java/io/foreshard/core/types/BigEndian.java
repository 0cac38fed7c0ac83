package io.foreshard.core.types;

import io.foreshard.core.store.Bytes;

/** Numbers as eight bytes, the highest first, so that their unsigned order is that of the bytes. */
final class BigEndian {

    private BigEndian() {}

    static Bytes encode(long number) {
        byte[] bytes = new byte[Long.BYTES];
        for (int i = 0; i < Long.BYTES; i++) {
            bytes[i] = (byte) (number >>> (Byte.SIZE * (Long.BYTES - 1 - i)));
        }
        return Bytes.wrap(bytes);
    }

    static long decode(Bytes bytes) {
        long number = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            number = (number << Byte.SIZE) | Byte.toUnsignedLong(bytes.array()[i]);
        }
        return number;
    }
}
