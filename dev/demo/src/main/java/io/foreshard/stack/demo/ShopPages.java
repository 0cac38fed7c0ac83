package io.foreshard.stack.demo;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.stack.StackException;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.shop.Shop;
import io.foreshard.stack.shop.ShopCustomer;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A browser at the shop's pages: each access is a page, each write a purchase or an entry in the wishlist. Thread-safe.
 *
 * @param ports of the shop's instances
 * @param sidecars their ports, to check the wishlists past the application
 * @param rows to check what is stored, past the application
 */
record ShopPages(
        HttpClient http,
        Map<Region, Integer> ports,
        Map<Region, Integer> sidecars,
        ForeshardDataSource rows,
        Failures failures)
        implements Client {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    static final Duration SIGN_UP_TIMEOUT = Duration.ofMinutes(10);
    static final int SIGN_UPS_AT_ONCE = 32;
    static final int SIGN_UP_ATTEMPTS = 5;
    private static final int CENTS = 1_000;

    private static final String ORDER =
            "{\"id\":\"%s\",\"lines\":[{\"article\":\"pen\",\"cents\":250},{\"article\":\"paper\",\"cents\":750}]}";

    /** Opens each customer's account and chooses a language, at the shop's instance in the region of the customer's first access. */
    void openAccounts(Workload workload) throws InterruptedException {
        try (Tasks browsers = new Tasks("sign-up", SIGN_UPS_AT_ONCE)) {
            workload.firstRegions()
                    .forEach((customer, region) -> browsers.start(() -> {
                        put(region, Shop.item(customer), "");
                        put(region, Shop.item(customer), "/language/en");
                    }));
            browsers.awaitAll(SIGN_UP_TIMEOUT);
        }
    }

    private void put(Region region, ItemId item, String page) {
        HttpRequest request =
                request(region, item, page).PUT(BodyPublishers.noBody()).build();
        ShopPages uncounted = new ShopPages(http, ports, sidecars, rows, new Failures());
        for (int attempt = 1; !uncounted.isAnswered(request); attempt++) {
            if (attempt == SIGN_UP_ATTEMPTS) {
                throw new StackException("customer " + item.customerId() + " could not sign up in " + region + ": "
                        + uncounted.failures().inWords().orElse("interrupted"));
            }
        }
    }

    @Override
    public boolean read(Region region, ItemId item) {
        return isAnswered(
                request(region, item, isWishlist(item) ? "/wishlist" : "").GET().build());
    }

    @Override
    public boolean write(Region region, ItemId item, WriteKind kind, String value) {
        if (isWishlist(item)) {
            return isAnswered(request(region, item, "/wishlist/" + value)
                    .POST(BodyPublishers.noBody())
                    .build());
        }
        return isAnswered(request(region, item, "/orders")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(ORDER.formatted(value)))
                .build());
    }

    private static boolean isWishlist(ItemId item) {
        return item.itemId().equals(Shop.WISHLIST);
    }

    private HttpRequest.Builder request(Region region, ItemId item, String page) {
        int port = Objects.requireNonNull(ports.get(region));
        String customer =
                URLEncoder.encode(item.customerId(), StandardCharsets.UTF_8).replace("+", "%20");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/customers/" + customer + page))
                .timeout(TIMEOUT);
    }

    private boolean isAnswered(HttpRequest request) {
        try {
            int status = http.send(request, BodyHandlers.ofString()).statusCode();
            boolean answered = status / 100 == 2;
            if (!answered) {
                failures.count("HTTP " + status);
            }
            return answered;
        } catch (IOException e) {
            failures.count(Failures.CONNECTION);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    @Override
    public Optional<String> readBack(Region region, ItemId item) {
        if (isWishlist(item)) {
            try (Client redis = new SidecarConnections(sidecars, failures)) {
                return redis.readBack(region, item);
            }
        }
        return Optional.of(new ShopCustomer(item.customerId(), rows).books(CENTS));
    }
}
