package io.foreshard.examples.shop;

import java.net.URI;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;

/** One instance runs in each region. Foreshard's starter makes the data source from {@code application.properties}. */
@SpringBootApplication
public class ShopApplication {

    private static final int REDIS_CONNECTIONS = 32;
    private static final int REDIS_TIMEOUT_MILLIS = 10_000;

    public static void main(String[] arguments) {
        var _ = SpringApplication.run(ShopApplication.class, arguments);
    }

    /** The sidecar may have to ask another region, so calls take longer and overlap more than those to a local Redis. */
    @Bean
    RedisClient redis(@Value("${shop.sidecar}") URI sidecar) {
        ConnectionPoolConfig pool = new ConnectionPoolConfig();
        pool.setMaxTotal(REDIS_CONNECTIONS);
        pool.setMaxIdle(REDIS_CONNECTIONS);
        return RedisClient.builder()
                .hostAndPort(sidecar.getHost(), sidecar.getPort())
                .clientConfig(DefaultJedisClientConfig.builder()
                        .timeoutMillis(REDIS_TIMEOUT_MILLIS)
                        .build())
                .poolConfig(pool)
                .build();
    }
}
