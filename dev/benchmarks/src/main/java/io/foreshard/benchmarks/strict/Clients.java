package io.foreshard.benchmarks.strict;

import io.foreshard.stack.report.Percentiles;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a load to one server. Keys are drawn uniformly, and all of them exist. For one thread. */
interface Clients {

    /** The latencies are known only for a single client. */
    record Speed(
            double perSecond,
            @Nullable Double medianMicros,
            @Nullable Double p99Micros) {

        static Speed of(double perSecond) {
            return new Speed(perSecond, null, null);
        }

        /** Times each of so many requests, which get the number of their key. */
        static Speed ofSingleClient(int requests, int keys, IntConsumer request) {
            SplittableRandom random = new SplittableRandom();
            double[] micros = new double[requests];
            for (int i = 0; i < requests; i++) {
                int key = random.nextInt(keys);
                long sentNanos = System.nanoTime(); // a Stopwatch takes longer to start than a request
                request.accept(key);
                micros[i] = (System.nanoTime() - sentNanos) / 1e3;
            }
            return new Speed(
                    requests * 1e6 / Arrays.stream(micros).sum(),
                    Percentiles.nearestRank(micros, 50),
                    Percentiles.nearestRank(micros, 99));
        }
    }

    Speed send(Load load, int requests) throws IOException, InterruptedException;
}
