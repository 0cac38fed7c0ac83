package io.foreshard.core.prefetch;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * What one region fetches on a request itself: with the item asked for come those that its customer is likely to ask for next. The
 * same object decides in a sidecar and in the benchmark. It learns from uses (see {@link CoAccessCounts}) and writes, weighs what a fetch is
 * worth, and keeps to a budget for each region it fetches from. Not thread-safe; times are clock milliseconds and never go back by
 * much.
 */
public final class RequestPrefetch {

    /** A home is asked for this many items of a customer. */
    public static final int LISTED_ITEMS = CoAccessCounts.ITEMS;

    /** The change logs name a known customer's new items, so a listing is repeated only in case some were missed. */
    private static final long LISTING_LIFE_MILLIS = 86_400_000;

    /** Reckoned with for an item whose size was never seen. */
    static final long UNSEEN_BYTES = 1024;

    /** Of a customer, beside its name and habit. */
    private static final int ENTRY_BYTES = 130;

    private final Region here;
    private final Topology topology;
    private final Settings settings;
    private final FetchBudget budget;
    private final CoAccessByName usualPairs = new CoAccessByName(new Outcomes(500));
    private final Outcomes usualHints = new Outcomes(20);

    /** By customer, the least recently seen one first. */
    private final Map<String, CoAccessCounts> coAccesses = new LinkedHashMap<>(16, 0.75f, true);

    private long habitBytes;

    /**
     * @param holdMillis how long caches keep a copy at least
     * @param itemsPerSecond fetched from any one region at most
     * @param bytesPerSecond fetched from any one region at most
     * @param habitBytes of memory for what is learned
     */
    public record Settings(
            long holdMillis, FetchValue value, double itemsPerSecond, double bytesPerSecond, long habitBytes) {

        private static final double BYTES_PER_ITEM = 16 * 1024;
        private static final long HABIT_BYTES = 48L << 20;

        /** Returns these settings with at most so much memory for what is learned. */
        public Settings within(long maxHabitBytes) {
            return new Settings(holdMillis, value, itemsPerSecond, bytesPerSecond, Math.min(habitBytes, maxHabitBytes));
        }

        /** As a sidecar has them: 16 KiB per second for each item per second, 48 MiB to remember. */
        public static Settings of(long holdMillis, double itemsPerSecond) {
            return new Settings(
                    holdMillis, FetchValue.defaults(), itemsPerSecond, itemsPerSecond * BYTES_PER_ITEM, HABIT_BYTES);
        }
    }

    /**
     * An item that may be asked for next.
     *
     * @param probability that it is, while a copy fetched now would be held
     * @param bytes of its value, as far as known
     * @param hinted whether the planner expects it, and not an earlier request
     */
    public record Candidate(ItemId item, double probability, long bytes, boolean hinted) {

        /** @param factor of its kind, see {@link PrefetchLedger#trust} */
        public Candidate trusted(double factor) {
            return new Candidate(item, probability * factor, bytes, hinted);
        }
    }

    /** What becomes of a candidate. */
    public enum Verdict {
        FETCH,
        /** It lives here. */
        LOCAL,
        /** Too unlikely for its distance and size. */
        NOT_WORTH_IT,
        /** Enough has been fetched from its home's region for now. */
        OVER_BUDGET
    }

    public RequestPrefetch(Region here, Topology topology, Settings settings) {
        this.here = here;
        this.topology = topology;
        this.settings = settings;
        this.budget = new FetchBudget(new FetchBudget.Rate(settings.itemsPerSecond(), settings.bytesPerSecond()));
    }

    /** The item was asked for and no copy kept from an earlier request could answer. What may come next, the likeliest first. */
    public List<Candidate> used(ItemId item, long now) {
        return candidates(item, withCoAccess(item.customerId(), coAccess -> {
            boolean isNew = coAccess.items() == 0;
            List<CoAccessCounts.Companion> known = coAccess.used(item.itemId(), now, settings.holdMillis());
            return isNew
                    ? coAccess.add(item.itemId(), usualPairs.provenFollowers(item.itemId()), now, settings.holdMillis())
                    : known;
        }));
    }

    /** Returns whether to ask the distant home of an item that was just used for its customer's other items. That is paid from the budget. */
    public boolean beginListing(ItemId item, PartitionId home, long now) {
        CoAccessCounts coAccess = coAccesses.get(item.customerId());
        if (coAccess == null || !coAccess.lacksListing(home, now - LISTING_LIFE_MILLIS)) {
            return false;
        }
        if (coAccess.items() == 1 && !usualPairs.isWorthListing(item.itemId())) {
            return false;
        }
        boolean begins = topology.regionOf(home)
                .filter(far -> afford(far, UNSEEN_BYTES, now))
                .isPresent();
        if (begins) {
            coAccess.listing(home, now);
        }
        return begins;
    }

    /** The listing did not take place, so the customer's next miss begins another. */
    public void cancelListing(ItemId item, PartitionId home) {
        CoAccessCounts coAccess = coAccesses.get(item.customerId());
        if (coAccess != null) {
            coAccess.listing(home, Long.MIN_VALUE);
        }
    }

    /** The home has named the customer's items. Returns those that were not known, as candidates to follow the item that was used. */
    public List<Candidate> listed(ItemId item, List<String> names, long now) {
        if (names.isEmpty()) {
            return List.of(); // the home was a wrong guess
        }
        usualPairs.listed(item.itemId(), names.equals(List.of(item.itemId())));
        return candidates(
                item,
                withCoAccess(
                        item.customerId(), coAccess -> coAccess.add(item.itemId(), names, now, settings.holdMillis())));
    }

    private static List<Candidate> candidates(ItemId used, List<CoAccessCounts.Companion> companions) {
        return companions.stream()
                .map(next -> new Candidate(
                        new ItemId(used.customerId(), next.name()),
                        next.probability(),
                        next.bytes() == 0 ? UNSEEN_BYTES : next.bytes(),
                        false))
                .toList();
    }

    /**
     * The planner expects the item to be asked for.
     *
     * @param probability by the planner; how often its hints for this customer came true counts as well
     * @param until when a copy fetched now would be dropped
     */
    public Candidate hinted(ItemId item, double probability, long now, long until) {
        double cameTrue = withCoAccess(item.customerId(), coAccess -> coAccess.hinted(item.itemId(), now, until));
        return new Candidate(item, Math.min(probability, cameTrue), UNSEEN_BYTES, true);
    }

    /** The item was written, here or elsewhere. Only customers who have been here are remembered, since the writes of the whole world pass by. */
    public void written(ItemId item, long now) {
        if (!coAccesses.containsKey(item.customerId())) {
            return;
        }
        var unused = withCoAccess(item.customerId(), coAccess -> {
            coAccess.written(item.itemId(), now);
            return item;
        });
    }

    /** Whether to fetch a candidate from its home; if so it is paid from the budget. */
    public Verdict decide(Candidate candidate, Region home, long now) {
        if (home.equals(here)) {
            return Verdict.LOCAL;
        }
        double roundTrip = topology.roundTripMillis(here, home);
        if (!settings.value().isWorthIt(candidate.probability(), roundTrip, candidate.bytes())) {
            return Verdict.NOT_WORTH_IT;
        }
        return budget.take(home, candidate.bytes(), now) ? Verdict.FETCH : Verdict.OVER_BUDGET;
    }

    /** Returns whether the budget has room for a fetch that is decided already, and pays for it if so. */
    public boolean afford(Region home, long bytes, long now) {
        return budget.take(home, bytes, now);
    }

    /** Such a fetch has brought so many more bytes than were paid for. */
    public void charge(Region home, long moreBytes) {
        budget.charge(home, moreBytes);
    }

    /** A candidate came and is of this size. */
    public void fetched(Candidate candidate, Region home, long bytes) {
        budget.charge(home, bytes - candidate.bytes());
        ItemId item = candidate.item();
        if (coAccesses.containsKey(item.customerId())) {
            var unused = withCoAccess(item.customerId(), coAccess -> {
                coAccess.sized(item.itemId(), (int) Math.min(Integer.MAX_VALUE, Math.max(1, bytes)));
                return item;
            });
        }
    }

    /** Customers it remembers. */
    public int customers() {
        return coAccesses.size();
    }

    /** Bytes of memory for what is learned, about. */
    public long habitBytes() {
        return habitBytes;
    }

    /** Works on a customer's habit, a new one if the customer is not known. */
    private <T> T withCoAccess(String customer, Function<CoAccessCounts, T> work) {
        CoAccessCounts coAccess = coAccesses.get(customer);
        int before = coAccess == null ? 0 : coAccess.weight();
        if (coAccess == null) {
            coAccess = new CoAccessCounts(usualPairs, usualHints);
            coAccesses.put(customer, coAccess);
            habitBytes += entryBytes(customer);
        }
        T result = work.apply(coAccess);
        habitBytes += coAccess.weight() - before;
        trim();
        return result;
    }

    /** Evicts customers while their habits take more than the bound; the one at hand is kept in any case. */
    private void trim() {
        Iterator<Map.Entry<String, CoAccessCounts>> eldest =
                coAccesses.entrySet().iterator();
        while (habitBytes > settings.habitBytes() && coAccesses.size() > 1) {
            Map.Entry<String, CoAccessCounts> forgotten = eldest.next();
            habitBytes -= entryBytes(forgotten.getKey()) + forgotten.getValue().weight();
            eldest.remove();
        }
    }

    private static int entryBytes(String customer) {
        return ENTRY_BYTES + 2 * customer.length();
    }
}
