package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.ItemId;
import io.foreshard.partitions.tables.CustomerLookUps;
import io.foreshard.runtime.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers a proxy that asks where to forward a request of a table group's customer. It knows nothing of HTTP. Thread-safe; nothing blocks.
 *
 * <p>Only the first attempt of a request is logged as an access. A later attempt means that a partition has refused the customer, so its answer waits
 * for the move. Proxies cannot pause between attempts themselves.
 */
public final class ForwardingRoutes {

    /** The longest pause is 3.2 s, and the pauses before attempts 2 to 9 add up to 6.4 s. */
    private static final Backoff PAUSES = Backoff.doubling(Duration.ofMillis(25), Duration.ofMillis(3200));

    private final HomeCommands homes;
    private final Users users;
    private final Set<String> tableGroups;

    /**
     * What a proxy asks.
     *
     * @param item the customer to take if no look-up finds one, or null
     * @param lookUps the first that finds a customer decides
     * @param write whether the request is expected to change the customer's rows
     * @param attempt 1 when the request has just arrived, and one more after each refusal
     * @param signUp whether the request creates the customer
     */
    public record Question(
            @Nullable ItemId item, List<CustomerLookUps.Query> lookUps, boolean write, int attempt, boolean signUp) {
        /** Returns the keys to which the caller needs the right. */
        Stream<String> keys() {
            return Stream.concat(
                    Stream.ofNullable(item).map(ItemId::key), lookUps.stream().map(Object::toString));
        }
    }

    /** A name and a password of {@code sidecar.users}. */
    public record Login(String name, String password) {

        @Override
        public String toString() {
            return name;
        }
    }

    /** Whether a caller may ask a question. */
    public enum Permission {
        GRANTED,
        UNKNOWN_USER,
        NO_RIGHT
    }

    public ForwardingRoutes(HomeCommands homes, Users users, Set<String> tableGroups) {
        this.homes = homes;
        this.users = users;
        this.tableGroups = Set.copyOf(tableGroups);
    }

    /** A look-up needs the right to read the key, and a sign-up the right to write it, as the Redis commands do. Without users, the login is ignored. */
    public Permission check(Optional<Login> login, Question question) {

        return users.anonymous()
                .or(() -> login.flatMap(given ->
                        users.authenticate(given.name(), given.password().getBytes(UTF_8))))
                .map(user -> question.keys().allMatch(key -> user.mayAccess(key.getBytes(UTF_8), question.signUp()))
                        ? Permission.GRANTED
                        : Permission.NO_RIGHT)
                .orElse(Permission.UNKNOWN_USER);
    }

    /** Notes a login from this host, and returns how long its answer has to wait. */
    public Duration pauseAfterLogin(String host, boolean correct) {
        return users.pauseAfterLogin(host, correct);
    }

    /**
     * Returns the fields of {@link HomeCommands#locate} with the customer, and whether one was found.
     *
     * @throws IllegalArgumentException if the item is not that of a table group, or the group has no such look-up
     */
    public CompletableFuture<Map<String, Object>> answer(Question question) {
        ItemId item = question.item();
        if (item != null && !tableGroups.contains(item.itemId())) {
            throw new IllegalArgumentException(
                    "the path names no table group; foreshard.yaml has " + new TreeSet<>(tableGroups));
        }
        CompletableFuture<Optional<ItemId>> found = CompletableFuture.completedFuture(Optional.empty());
        for (CustomerLookUps.Query lookUp : question.lookUps()) {
            found = found.thenCombine(
                    homes.customerOf(lookUp, question.signUp()),
                    (earlier, customer) -> earlier.or(() -> customer.map(id -> new ItemId(id, lookUp.group()))));
        }
        return found.thenCompose(customer -> route(customer.orElse(item), question));
    }

    private CompletableFuture<Map<String, Object>> route(@Nullable ItemId item, Question question) {
        if (item == null) {
            return CompletableFuture.completedFuture(Map.of("found", false));
        }
        if (question.attempt() == 1) {
            return homes.route(item, question);
        }
        Duration pause = PAUSES.after(question.attempt() - 1L);
        return homes.awaitMove(item, pause).thenCompose(over -> homes.route(item, question));
    }
}
