package io.foreshard.sidecar.script;

import java.util.Random;

/** {@code math.random} and {@code math.randomseed} of one run of a script. After the same seed it gives the same numbers as Redis, by the rules of POSIX' lrand48. */
final class ScriptRandom {

    /** Java's generator has the same rules, but scrambles its seed with this. */
    private static final long MULTIPLIER = 0x5DEECE66DL;

    private final Random generator;

    ScriptRandom(long seed) {
        this.generator = new Random(seed);
    }

    void call(String function, LibraryCall call) {
        if (function.equals("randomseed")) {
            generator.setSeed((((long) (int) call.number(0) << 16) | 0x330E) ^ MULTIPLIER);
            return;
        }
        double fraction = (double) ((generator.nextInt() >>> 1) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
        if (call.arguments == 0) {
            call.lua.push((Number) fraction);
            return;
        }
        long low = call.arguments > 1 ? (int) call.number(0) : 1;
        long high = (int) call.number(call.arguments > 1 ? 1 : 0);
        if (call.arguments > 2 || low > high) {
            throw new LibraryCall.Failure(
                    call.arguments > 2 ? "wrong number of arguments" : "bad argument to 'random' (interval is empty)");
        }
        call.lua.push((long) (fraction * (high - low + 1)) + low);
    }
}
