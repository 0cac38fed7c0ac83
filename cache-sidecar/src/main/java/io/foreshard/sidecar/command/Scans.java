package io.foreshard.sidecar.command;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.StableHash;
import io.foreshard.sidecar.resp.Reply;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * SCAN over the items of one customer. They are sorted by a hash of their names and the cursor is the last hash returned, so that any
 * sidecar can continue where another one stopped, although items are written and deleted meanwhile. The connection that got a cursor
 * continues with the same list for a while; everywhere else the customer is listed again. Thread-safe.
 */
final class Scans {

    private static final String PATTERN = "ERR SCAN lists the items of one customer: expected MATCH customerId:pattern,"
            + " such as MATCH cust42:*, with no wildcards but * and ? and none before the colon";

    /** A page is never smaller: each one may cost a listing of all. */
    private static final int MIN = 1_000;

    /** Of a hash, so that a cursor is a number that every client can hold, those with doubles too. */
    private static final int CURSOR_BITS = 52;

    /** In lists that are kept for a next page: about 30 MB. */
    private static final long MAX_KEPT_ITEMS = 200_000;

    private static final Duration KEPT = Duration.ofSeconds(30);

    private final Function<String, CompletableFuture<Set<ItemId>>> items;
    private final Cache<Place, List<ItemId>> kept = Caffeine.newBuilder()
            .maximumWeight(MAX_KEPT_ITEMS)
            .weigher((Place place, List<ItemId> list) -> list.size())
            .expireAfterWrite(KEPT)
            .build();

    /** @param items what a customer has */
    Scans(Function<String, CompletableFuture<Set<ItemId>>> items) {
        this.items = items;
    }

    /** Where a connection stands in its list of a customer. Others may have begun later, and must not miss what was there by then. */
    private record Place(long connection, String customer, long after) {

        Place next(long cursor) {
            return new Place(connection, customer, cursor);
        }
    }

    private record Scan(Place place, int count, Predicate<String> wanted) {}

    Plan scan(Arguments arguments) throws CommandException {
        long after = cursor(arguments.text(1));
        String pattern = "";
        int count = MIN;
        for (int i = 2; i < arguments.count(); i += 2) {
            if (i + 1 == arguments.count()) {
                throw new CommandException(Arguments.SYNTAX);
            }
            switch (arguments.word(i)) {
                case "match" -> pattern = arguments.text(i + 1);
                case "count" -> count = count(arguments.integer(i + 1));
                case "type" -> throw new CommandException("ERR SCAN with TYPE is not supported; ask TYPE for each key");
                default -> throw new CommandException(Arguments.SYNTAX);
            }
        }
        String customer = customer(pattern);
        Glob glob = new Glob(pattern);
        User user = arguments.session().user().orElseThrow();
        if (!user.mayReadSomeOf(customer)) {
            return new Plan.Answer(reply(0, List.of()));
        }
        Place place = new Place(arguments.session().id(), customer, after);
        Scan scan = new Scan(place, count, key -> glob.matches(key) && user.mayRead(key));
        return new Plan.Inquiry(() -> list(place).thenApply(all -> page(all, scan)));
    }

    private CompletableFuture<List<ItemId>> list(Place place) {
        List<ItemId> known = kept.asMap().remove(place);
        return known != null
                ? CompletableFuture.completedFuture(known)
                : items.apply(place.customer())
                        .thenApply(all -> all.stream()
                                .sorted(Comparator.comparingLong(Scans::position))
                                .toList());
    }

    private static long cursor(String text) throws CommandException {
        if (!text.matches("\\d{1,18}")) {
            throw new CommandException("ERR invalid cursor");
        }
        return Long.parseLong(text);
    }

    private static int count(long requested) throws CommandException {
        if (requested < 1) {
            throw new CommandException(Arguments.SYNTAX);
        }
        return (int) Math.min(Math.max(requested, MIN), Integer.MAX_VALUE);
    }

    /** The text before the first colon, if it is one customer and no pattern. */
    private static String customer(String pattern) throws CommandException {
        StringBuilder customer = new StringBuilder();
        int at = 0;
        while (at < pattern.length() && pattern.charAt(at) != ':') {
            if ("*?[".indexOf(pattern.charAt(at)) >= 0) {
                throw new CommandException(PATTERN);
            }
            at += pattern.charAt(at) == '\\' && at + 1 < pattern.length() ? 1 : 0;
            customer.append(pattern.charAt(at++));
        }
        boolean classes = pattern.replace("\\[", "").indexOf('[') >= 0;
        if (customer.isEmpty() || at == pattern.length() || classes || pattern.length() > ItemId.MAX_BYTES) {
            throw new CommandException(PATTERN);
        }
        return customer.toString();
    }

    /**
     * Keys of the same hash stay together, so a page may be longer by them. What the user may not see counts for nothing, so that
     * no cursor depends on it.
     */
    private Reply page(List<ItemId> all, Scan scan) {
        List<ItemId> rest = all.stream()
                .filter(item ->
                        position(item) > scan.place().after() && scan.wanted().test(item.key()))
                .toList();
        int end = Math.min(scan.count(), rest.size());
        while (end > 0 && end < rest.size() && position(rest.get(end)) == position(rest.get(end - 1))) {
            end++;
        }
        if (end == rest.size()) {
            return reply(0, rest);
        }
        long next = position(rest.get(end - 1));
        kept.put(scan.place().next(next), all);
        return reply(next, rest.subList(0, end));
    }

    private static Reply reply(long cursor, List<ItemId> page) {
        Reply keys = Replies.array(page, item -> Reply.Bulk.of(item.key()));
        return new Reply.Array(List.of(Reply.Bulk.of(Long.toString(cursor)), keys));
    }

    private static long position(ItemId item) {
        return 1 + (StableHash.of(item.itemId()) >>> (Long.SIZE - CURSOR_BITS));
    }
}
