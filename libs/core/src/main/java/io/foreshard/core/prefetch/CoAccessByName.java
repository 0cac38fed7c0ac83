package io.foreshard.core.prefetch;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Learns across all customers which item names follow each other, such as {@code cart} after {@code profile}. That is what to expect of a customer who has
 * not been seen here yet. It keeps the {@value #NAMES} most recently used names, each with {@value CoAccessCounts#ITEMS} followers. Not thread-safe.
 */
final class CoAccessByName {

    private static final int NAMES = 512;
    private static final int MAX_CHANCES = 128;

    /** A follower is expected without a listing once it has followed this often, and in most cases. */
    private static final int PROVEN = 8;

    /** After this many customers in a row had no item but one of a name, only one in as many is asked for more. */
    private static final int ALONE = 16;

    private final Outcomes allPairs;
    private final Map<String, Name> names = new LinkedHashMap<>(16, 0.75f, true);

    private static final class Name {
        private final Map<String, Pair> followers = new LinkedHashMap<>(16, 0.75f, true);
        private int alone;
        private int skipped;
    }

    private static final class Pair {
        private int chances;
        private int followed;
    }

    /** @param allPairs what to expect of names that have not been seen together */
    CoAccessByName(Outcomes allPairs) {
        this.allPairs = allPairs;
    }

    double share(String first, String next) {
        return pair(first, next)
                .map(pair -> Outcomes.share(pair.followed, pair.chances, allPairs.share()))
                .orElseGet(allPairs::share);
    }

    void chance(String first, String next) {
        Pair pair = recent(recent(names, first, NAMES, Name::new).followers, next, CoAccessCounts.ITEMS, Pair::new);
        if (pair.chances == MAX_CHANCES) {
            pair.chances /= 2;
            pair.followed /= 2;
        }
        pair.chances++;
        allPairs.chance();
    }

    void followed(String first, String next) {
        pair(first, next).ifPresent(pair -> pair.followed = Math.min(pair.chances, pair.followed + 1));
        allPairs.cameTrue();
    }

    /** Returns the names that have followed this one for most customers. */
    List<String> provenFollowers(String first) {
        Name name = names.get(first);
        if (name == null) {
            return List.of();
        }
        return name.followers.entrySet().stream()
                .filter(next ->
                        next.getValue().followed >= PROVEN && 2 * next.getValue().followed > next.getValue().chances)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether to ask the home for the other items of a customer who has one of this name. */
    boolean isWorthListing(String first) {
        Name name = names.get(first);
        return name == null || name.alone < ALONE || ++name.skipped % ALONE == 0;
    }

    void listed(String first, boolean isAlone) {
        Name name = recent(names, first, NAMES, Name::new);
        name.alone = isAlone ? Math.min(ALONE, name.alone + 1) : 0;
    }

    private Optional<Pair> pair(String first, String next) {
        return Optional.ofNullable(names.get(first)).map(name -> name.followers.get(next));
    }

    /** Returns the value of a key, for which the least recently used one gives way if it is new. */
    private static <V> V recent(Map<String, V> byAge, String key, int limit, Supplier<V> fresh) {
        V value = byAge.computeIfAbsent(key, unseen -> fresh.get());
        if (byAge.size() > limit) {
            byAge.remove(byAge.keySet().iterator().next());
        }
        return value;
    }
}
