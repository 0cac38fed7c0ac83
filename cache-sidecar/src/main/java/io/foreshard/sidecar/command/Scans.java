package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.ItemId;
import io.foreshard.core.StableHash;
import io.foreshard.core.keys.ClientKey;
import io.foreshard.core.store.Bytes;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.Listings;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * SCAN and KEYS. Items are sorted by a hash of their names and the cursor is the last hash returned, so that any sidecar can continue where another one
 * stopped, although items are written and deleted meanwhile. The connection that got a cursor continues with the same list for a while; everywhere else the
 * items are listed again. Thread-safe.
 */
final class Scans {

    /** A page is never smaller: each one may cost a listing of all. */
    private static final int MIN = 1_000;

    /** Of a hash, so that a cursor is a number that every client can hold, those with doubles too. */
    private static final int CURSOR_BITS = 52;

    /** In lists that are kept for a next page: about 30 MB. */
    private static final long MAX_KEPT_ITEMS = 200_000;

    private static final Duration KEPT = Duration.ofSeconds(30);

    private final KeySpace keys;
    private final Listings listings;
    private final Cache<Place, List<ItemId>> kept = Caffeine.newBuilder()
            .maximumWeight(MAX_KEPT_ITEMS)
            .weigher((Place place, List<ItemId> list) -> list.size())
            .expireAfterWrite(KEPT)
            .build();

    Scans(KeySpace keys, Listings listings) {
        this.keys = keys;
        this.listings = listings;
    }

    /** Where a connection stands in its list. Others may have begun later, and must not miss what was there by then. */
    private record Place(long connection, String user, int database, String pattern, long after) {
        Place next(long cursor) {
            return new Place(connection, user, database, pattern, cursor);
        }
    }

    Plan keys(Arguments arguments) throws CommandException {
        Supplier<CompletableFuture<List<ItemId>>> listing =
                listing(KeyPattern.of(arguments.bytes(1)), arguments.session());
        return new Plan.Inquiry(() -> listing.get().thenApply(Scans::names));
    }

    Plan scan(Arguments arguments) throws CommandException {
        long after = cursor(arguments.text(1));
        Options options = options(arguments, 2);
        ClientSession session = arguments.session();
        Supplier<CompletableFuture<List<ItemId>>> listing = listing(options.pattern(), session);
        Place place = new Place(
                session.id(),
                session.user().orElseThrow().name(),
                session.database(),
                options.pattern().toString(),
                after);
        return new Plan.Inquiry(() -> {
            List<ItemId> known = kept.asMap().remove(place);
            return (known == null ? listing.get() : CompletableFuture.completedFuture(known))
                    .thenApply(all -> page(all, place, options.count()))
                    .thenCompose(page -> reply(page, options.type()));
        });
    }

    /** What follows the cursor of SCAN or HSCAN. */
    record Options(KeyPattern pattern, int count, Optional<String> type) {}

    private record Page(long cursor, List<ItemId> items) {}

    static Options options(Arguments arguments, int start) throws CommandException {
        KeyPattern pattern = KeyPattern.ALL;
        int count = MIN;
        Optional<String> type = Optional.empty();
        for (int i = start; i < arguments.count(); i += 2) {
            if (i + 1 == arguments.count()) {
                throw new CommandException(Arguments.SYNTAX);
            }
            switch (arguments.word(i)) {
                case "match" -> pattern = KeyPattern.of(arguments.bytes(i + 1));
                case "count" -> count = count(arguments.integer(i + 1));
                case "type" -> type = Optional.of(arguments.word(i + 1));
                default -> throw new CommandException(Arguments.SYNTAX);
            }
        }
        return new Options(pattern, count, type);
    }

    /** Lists the items whose keys match and may be seen by the user, in the order of their positions. */
    private Supplier<CompletableFuture<List<ItemId>>> listing(KeyPattern pattern, ClientSession session)
            throws CommandException {
        User user = session.user().orElseThrow();
        int database = session.database();
        Optional<Set<String>> customers = keys.customersOf(pattern.prefix());
        if (!user.mayReadSomeWith(new String(pattern.prefix(), UTF_8))) {
            return () -> CompletableFuture.completedFuture(List.of());
        }
        Predicate<ItemId> wanted = item -> {
            ClientKey key = ClientKey.of(item);
            return key.database() == database
                    && pattern.matches(key.name())
                    && keys.reaches(key, item)
                    && user.mayAccess(nameOf(item).array(), false);
        };
        return () -> customers
                .map(known -> listings.itemsOf(known, wanted))
                .orElseGet(() -> listings.search(wanted))
                .thenApply(all -> all.stream()
                        .sorted(Comparator.comparingLong(Scans::position))
                        .toList());
    }

    static long cursor(String text) throws CommandException {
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

    /**
     * Keys of the same hash stay together, so a page may be longer by them. What the user may not see counts for nothing, so that
     * no cursor depends on it.
     */
    private Page page(List<ItemId> all, Place place, int count) {
        List<ItemId> rest =
                all.stream().filter(item -> position(item) > place.after()).toList();
        int end = Math.min(count, rest.size());
        while (end > 0 && end < rest.size() && position(rest.get(end)) == position(rest.get(end - 1))) {
            end++;
        }
        if (end == rest.size()) {
            return new Page(0, rest);
        }
        long next = position(rest.get(end - 1));
        kept.put(place.next(next), all);
        return new Page(next, rest.subList(0, end));
    }

    /** As in Redis, the type filters a page after it was chosen, so a page may be empty before the last one. */
    private CompletableFuture<Reply> reply(Page page, Optional<String> type) {
        if (type.isEmpty()) {
            return CompletableFuture.completedFuture(reply(page.cursor(), page.items()));
        }
        return listings.holding(page.items(), value -> Reads.typeName(value).equals(type.get()))
                .thenApply(found -> reply(page.cursor(), List.copyOf(found)));
    }

    private static Reply reply(long cursor, List<ItemId> page) {
        return new Reply.Array(List.of(Reply.Bulk.of(Long.toString(cursor)), names(page)));
    }

    private static Reply names(List<ItemId> items) {
        return Replies.array(items, item -> new Reply.Bulk(nameOf(item)));
    }

    /** A key that was too long to keep is listed under the identity of its item, which commands accept in its place. */
    private static Bytes nameOf(ItemId item) {
        ClientKey key = ClientKey.of(item);
        return key.complete() ? key.name() : Bytes.utf8(item.key());
    }

    private static long position(ItemId item) {
        return 1 + (StableHash.of(item.itemId()) >>> (Long.SIZE - CURSOR_BITS));
    }
}
