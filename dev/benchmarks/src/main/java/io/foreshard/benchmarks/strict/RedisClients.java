package io.foreshard.benchmarks.strict;

import io.foreshard.benchmarks.sidecar.Served;
import io.foreshard.stack.soak.Keys;
import io.foreshard.stack.soak.RedisBenchmark;
import java.io.IOException;
import redis.clients.jedis.Jedis;

/** Speaks Redis's protocol. A single client is timed here, because the percentiles of {@code redis-benchmark} come in steps of 8 µs. For one thread. */
record RedisClients(Keys keys, boolean isSidecar) implements Clients {

    @Override
    public Speed send(Load load, int requests) throws IOException, InterruptedException {
        if (!isSidecar || load.writes) {
            return sendAny(load, requests);
        }
        Served before = Served.ofHome(keys.port());
        Speed speed = sendAny(load, requests);
        if (Served.ofHome(keys.port()).shareSince(before) < 1) {
            throw new IllegalStateException("not all of the sidecar's strict reads were answered by the home");
        }
        return speed;
    }

    private Speed sendAny(Load load, int requests) throws IOException, InterruptedException {
        if (load.isSingle()) {
            return sendSingly(load, requests);
        }
        RedisBenchmark clients = new RedisBenchmark(keys.count(), load.connections);
        return Speed.of(
                load.writes
                        ? clients.set(keys.port(), load.pipeline, requests)
                        : clients.get(keys.port(), load.pipeline, requests));
    }

    private Speed sendSingly(Load load, int requests) {
        byte[] value = new byte[Keys.VALUE_BYTES];
        try (Jedis jedis = Keys.connect(keys.port())) {
            return Speed.ofSingleClient(requests, keys.count(), number -> {
                Object reply = load.writes ? jedis.set(Keys.name(number), value) : jedis.get(Keys.name(number));
                if (reply == null) {
                    throw new IllegalStateException("key " + number + " has no value");
                }
            });
        }
    }
}
