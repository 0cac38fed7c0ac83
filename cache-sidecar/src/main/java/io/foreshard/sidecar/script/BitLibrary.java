package io.foreshard.sidecar.script;

import java.util.HexFormat;
import java.util.function.IntBinaryOperator;
import java.util.stream.IntStream;

/** The library {@code bit} of scripts, which works on 32 bits as LuaBitOp does. Stateless. */
final class BitLibrary {

    /** Adding this rounds a number to a whole one in the low bits of its mantissa. */
    private static final double ROUNDING = 0x1.8p52;

    private BitLibrary() {}

    static void call(String function, LibraryCall call) {
        int first = argument(call, 0);
        if (function.equals("tohex")) {
            call.lua.push(hex(first, call.has(1) ? argument(call, 1) : 8));
            return;
        }
        call.lua.push((long)
                switch (function) {
                    case "bnot" -> ~first;
                    case "bswap" -> Integer.reverseBytes(first);
                    case "band" -> fold(call, (a, b) -> a & b);
                    case "bor" -> fold(call, (a, b) -> a | b);
                    case "bxor" -> fold(call, (a, b) -> a ^ b);
                    case "lshift" -> first << argument(call, 1);
                    case "rshift" -> first >>> argument(call, 1);
                    case "arshift" -> first >> argument(call, 1);
                    case "rol" -> Integer.rotateLeft(first, argument(call, 1));
                    case "ror" -> Integer.rotateRight(first, argument(call, 1));
                    default -> first;
                });
    }

    private static int argument(LibraryCall call, int index) {
        return (int) Double.doubleToRawLongBits(call.number(index) + ROUNDING);
    }

    private static int fold(LibraryCall call, IntBinaryOperator operation) {
        return IntStream.range(0, call.arguments)
                .map(index -> argument(call, index))
                .reduce(operation)
                .orElseThrow();
    }

    /** A negative number of digits asks for capitals. */
    private static String hex(int value, int digits) {
        HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
        return format.toHexDigits(value, (int) Math.min(8, Math.abs((long) digits)));
    }
}
