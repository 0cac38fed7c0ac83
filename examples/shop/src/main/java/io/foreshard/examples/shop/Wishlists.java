package io.foreshard.examples.shop;

import java.util.List;
import java.util.Objects;
import org.springframework.stereotype.Repository;
import redis.clients.jedis.RedisClient;

/** What needs no SQL is kept behind the region's sidecar, with an ordinary Redis client. A key begins with its customer. Thread-safe. */
@Repository
class Wishlists {

    private static final String SEPARATOR = ";";
    private static final String DEFAULT_LANGUAGE = "en";

    private final RedisClient redis;

    record Wishlist(String language, List<String> articles) {}

    Wishlists(RedisClient redis) {
        this.redis = redis;
    }

    void chooseLanguage(String customer, String language) {
        redis.set(customer + ":language", language);
    }

    void add(String customer, String article) {
        redis.append(customer + ":wishlist", article + SEPARATOR);
    }

    /** The sidecar learns that the second key follows the first, and fetches both from a distant home in one round trip. */
    Wishlist of(String customer) {
        String language = Objects.requireNonNullElse(redis.get(customer + ":language"), DEFAULT_LANGUAGE);
        String articles = redis.get(customer + ":wishlist");
        return new Wishlist(language, articles == null ? List.of() : List.of(articles.split(SEPARATOR)));
    }
}
