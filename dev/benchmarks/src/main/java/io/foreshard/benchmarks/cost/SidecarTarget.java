package io.foreshard.benchmarks.cost;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.servers.Await;
import io.foreshard.stack.LocalStack;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.exceptions.JedisDataException;

/** Sends each request to the sidecar of its region. For one thread. */
final class SidecarTarget implements LiveClients.Target {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int PIPELINE = 200;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<Jedis> sidecars;

    SidecarTarget(LocalStack stack) {
        sidecars = CostPlan.REGIONS.stream()
                .map(region -> new Jedis("127.0.0.1", stack.sidecarPort(region), TIMEOUT_MILLIS))
                .toList();
    }

    /** Stores the items. A sidecar that has just started may refuse some, which are then sent again. */
    void create(List<CustomerRequest> writes) {
        writes.stream().collect(Collectors.groupingBy(CustomerRequest::region)).forEach((region, local) -> {
            for (int from = 0; from < local.size(); from += PIPELINE) {
                List<CustomerRequest> some = local.subList(from, Math.min(local.size(), from + PIPELINE));
                Await.atMost(TIMEOUT).until("the sidecar stores the items", () -> setAll(sidecars.get(region), some));
            }
        });
    }

    private static boolean setAll(Jedis sidecar, List<CustomerRequest> writes) {
        try (Pipeline pipeline = sidecar.pipelined()) {
            writes.forEach(write -> pipeline.set(write.key().getBytes(UTF_8), write.value()));
            return pipeline.syncAndReturnAll().stream().allMatch("OK"::equals);
        }
    }

    @Override
    public void perform(CustomerRequest request) throws IOException {
        Jedis sidecar = sidecars.get(request.region());
        byte[] key = request.key().getBytes(UTF_8);
        try {
            if (request.isWrite()) {
                sidecar.set(key, request.value());
            } else if (sidecar.get(key) == null) {
                throw new IllegalStateException("the sidecar has no value for " + request);
            }
        } catch (JedisDataException refused) {
            throw new IOException(refused);
        }
    }

    @Override
    public void close() {
        sidecars.forEach(Jedis::close);
    }
}
