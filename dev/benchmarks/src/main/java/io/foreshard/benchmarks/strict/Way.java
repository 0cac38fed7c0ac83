package io.foreshard.benchmarks.strict;

import io.foreshard.benchmarks.measure.ProcessCpu;
import java.io.IOException;
import java.util.List;

/**
 * One way to the data, with the ids of its processes. No other way uses them, so all that they do counts for its requests.
 *
 * @param proxies the sidecar or the proxy, if there is one
 */
record Way(String name, Clients clients, List<Long> proxies, List<Long> redis, List<Long> postgres) {

    /** CPU seconds. Those of the proxy are without its JIT compiler. */
    record Cpu(double proxy, double compiler, double redis, double postgres) {
        Cpu since(Cpu before) {
            return new Cpu(
                    proxy - before.proxy, compiler - before.compiler, redis - before.redis, postgres - before.postgres);
        }
    }

    Cpu cpu() throws IOException {
        double compiler =
                proxies.stream().mapToDouble(ProcessCpu::compilerSeconds).sum();
        return new Cpu(seconds(proxies) - compiler, compiler, seconds(redis), seconds(postgres));
    }

    private static double seconds(List<Long> processIds) throws IOException {
        double seconds = 0;
        for (long id : processIds) {
            seconds += ProcessCpu.secondsWithChildren(id);
        }
        return seconds;
    }
}
