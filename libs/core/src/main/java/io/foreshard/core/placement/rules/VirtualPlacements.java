package io.foreshard.core.placement.rules;

import io.foreshard.core.placement.PlacementTime;
import io.foreshard.core.placement.StateBytes;
import io.foreshard.core.placement.prices.AccessCosts;
import io.foreshard.core.placement.prices.HorizonPlan;
import io.foreshard.core.placement.prices.RegionTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Runs every {@link Rule} virtually for one item, and elects the one that the item follows (follow the leader; Blum and Burch 2000 discuss how online
 * algorithms for such problems are combined).
 *
 * <p>A rule can only gain or lose when accesses change their region. Experience is therefore counted in such changes, and neither in accesses nor in time, so
 * the election works alike for one access per week and for a hundred per second. Costs are in remote accesses. Not thread-safe.
 */
public final class VirtualPlacements {

    /** The experience of all items counts as much as this many changes of the item itself. */
    private static final double SHARED_WEIGHT_CHANGES = 30;

    /** What a cost keeps of its weight with each change of region. */
    private static final double FADE = 1 - 1 / 200.0;

    /** An item teaches the others with at most this many changes per hour, so that a few hot items do not set the rules for all. */
    private static final int MAX_SHARED_CHANGES_PER_HOUR = 20;

    /** An item under {@link Contention} stops teaching when all its changes exceed this share of those that its price class remembers. */
    private static final double MAX_CONTENDED_SHARE = 0.1;

    private static final double VISITS_HALF_LIFE_MILLIS = 365 * 86_400_000.0;
    private static final double TIE = 1e-6;

    /** A move ahead gains one access. One such success may be chance, so it takes two. */
    private static final double MIN_GAIN = 1.5;

    private static final Rule[] TIMED = {Rule.AHEAD_BY_HABIT, Rule.AHEAD_WHEN_SURE};
    private static final int RULES = Rule.ALL.length;

    private final PlacementTrack[] tracks = new PlacementTrack[RULES];
    private final float[] costs = new float[RULES];
    private final float[] reserves = new float[RULES];

    /** Where the item really is. */
    private final PlacementTrack actual = new PlacementTrack();

    /** Accesses by region, faded by age. */
    private final float[] visits = new float[RegionTable.CAPACITY];

    /** By region: the most that being there would have saved over any period that began after the item's last move and ends now. */
    private final float[] missed = new float[RegionTable.CAPACITY];

    private final WorkFunction work = new WorkFunction();
    private final CostGuard guard = new CostGuard();
    private final Contention contention = new Contention();
    private Rule elected = Rule.AHEAD_BY_HABIT;

    /** The event time of the latest access that is booked. */
    private long bookedMillis = PlacementTime.NEVER;

    private long changes;
    private int changesInHour;

    /** Whether the item cannot follow its leader at present. What that costs is no fault of the leader. */
    private boolean heldBack;

    /** Whether the item has a forecast. It has none while old logs are read. */
    private boolean foreseen;

    public VirtualPlacements() {
        Arrays.setAll(tracks, rule -> new PlacementTrack());
    }

    public PlacementTrack track(Rule rule) {
        return tracks[rule.index()];
    }

    public void foresee(boolean hasForecast) {
        foreseen = hasForecast;
    }

    public void holdBack() {
        heldBack = true;
    }

    public void endHoldBack() {
        heldBack = false;
    }

    /**
     * Returns the rule that the item follows now.
     *
     * <p>An election needs much evidence, because most rules win or lose by chance. A move by habit or by a sure forecast differs from following the first access
     * in nothing but its timing, so the item's own record is enough to judge it. While such a rule is ahead of accesses, it leads if it has been cheaper for this
     * item than that. A forecast must also beat the elected rule. A habit need not, since it leaves out the stray accesses by which a patient rule wins.
     * {@code MoveProposer} then checks that the habit's visits pay for the way there and back.
     */
    public Rule leader() {
        if (guard.isUp()) {
            return Rule.WORK_FUNCTION;
        }
        Rule leader = elected;
        for (Rule rule : TIMED) {
            double following = costs[Rule.FOLLOW_LAST.index()];
            double bar = rule == Rule.AHEAD_BY_HABIT ? following : Math.min(costs[leader.index()], following);
            if (track(rule).isAhead() && costs[rule.index()] < bar - MIN_GAIN) {
                leader = rule;
            }
        }
        return leader;
    }

    /** Returns whether a habit leads although the elected rule has been cheaper. */
    public boolean isLedByCostlierHabit() {
        return leader() == Rule.AHEAD_BY_HABIT && costs[elected.index()] < costs[Rule.AHEAD_BY_HABIT.index()];
    }

    /** Returns what being in one place instead of another has already lost under optimal moves. */
    double regret(int from, int to) {
        return work.value(from) - work.value(to);
    }

    /** Returns what the item would recently have saved if it had been in a region instead of its home. */
    public double missedAt(int region) {
        return missed[region];
    }

    /** Returns the region that uses the item most. */
    public int mainRegion() {
        int best = 0;
        for (int region = 1; region < visits.length; region++) {
            best = visits[region] > visits[best] ? region : best;
        }
        return best;
    }

    /** Returns the accesses from a region, faded over about a year. */
    public double visits(int region) {
        return visits[region];
    }

    public double visits() {
        double sum = 0;
        for (float count : visits) {
            sum += count;
        }
        return sum;
    }

    /** Returns whether what happens to the item now may teach the other items. */
    public boolean teaches(RuleStatistics shared) {
        return changesInHour <= MAX_SHARED_CHANGES_PER_HOUR
                && (!isContended() || changes <= MAX_CONTENDED_SHARE * shared.changes());
    }

    /** Returns whether several regions use the item at the same time. */
    public boolean isContended() {
        return contention.isPresent();
    }

    /**
     * Books a finished visit.
     *
     * @param turnMillis from its first access to the first access of the next run
     */
    public void endRun(long length, long turnMillis, AccessCosts prices) {
        contention.endRun(length, turnMillis, prices);
    }

    /** Marks the regions in which a rule that goes by the forecast has the item. */
    public boolean[] placesByForecast() {
        boolean[] occupied = new boolean[RegionTable.CAPACITY];
        for (Rule rule : Rule.ALL) {
            occupied[track(rule).place()] |=
                    rule.foresight() == Rule.Foresight.WHEN_SURE || rule.foresight() == Rule.Foresight.BY_PLAN;
        }
        return occupied;
    }

    /** Books the accesses by which a run has grown. They lie within one hour. */
    public void book(RunIncrement increment, AccessCosts prices, RuleStatistics shared) {
        boolean change = increment.before() == 0
                && (bookedMillis != PlacementTime.NEVER || increment.region() != actual.place());
        book(increment, change, prices, shared);
    }

    /**
     * Books a read that no rule follows. It counts towards the accesses that a rule waits for, but is no change of region. A job that reads every key once
     * therefore changes no shared statistics.
     */
    public void bookSingleRead(RunIncrement read, AccessCosts prices, RuleStatistics shared) {
        advance(read.untilMillis());
        double[] paid = new double[RULES];
        Arrays.setAll(paid, rule -> tracks[rule].serve(read, Rule.ENDLESS, prices));
        addOwnCosts(paid, /* kept= */ 1);
        bookMissed(read, prices);
        elect(prices, shared);
    }

    /** Books the accesses after a single read. They are a change of region unless the home simply goes on. */
    public void bookAfterSingleRead(RunIncrement increment, AccessCosts prices, RuleStatistics shared) {
        book(increment, increment.before() > 0 || increment.region() != actual.place(), prices, shared);
    }

    private void book(RunIncrement increment, boolean change, AccessCosts prices, RuleStatistics shared) {
        int region = increment.region();
        boolean first = bookedMillis == PlacementTime.NEVER;
        advance(increment.untilMillis());
        if (change) {
            changes++;
            changesInHour++;
            bookBetweenAccesses(refundReserves(), shared);
            elect(prices, shared);
        }
        boolean misled = track(elected).awaitsAccessElsewhere(region);
        boolean toMain = region == mainRegion();
        boolean beforeFirstMove =
                changes == 1 && !change && toMain && track(Rule.FOLLOW_LAST).servedAtPlace(increment) == 0;
        double[] paid = new double[RULES];
        for (Rule rule : Rule.ALL) {
            paid[rule.index()] = rule == Rule.WORK_FUNCTION
                    ? serveByWorkFunction(increment, prices)
                    : track(rule).serve(increment, rule.patience(toMain, prices.move()), prices);
        }
        bookMissed(increment, prices);
        double own = actual.serve(increment, Rule.ENDLESS, prices);
        guard.book(heldBack ? 0 : own, heldBack ? 0 : paid[Rule.WORK_FUNCTION.index()], prices);
        visits[region] += (float) increment.count();
        reserve(region, prices, paid);
        addOwnCosts(paid, change ? FADE : 1);
        if (!first && !beforeFirstMove && teaches(shared)) {
            // Accesses that come before any move could end cost all rules the same. A stream of keys that have
            // no others would only wash out what other items have shown.
            shared.book(change, paid);
        }
        if (misled && !change) {
            // An expected change has failed to come, and the next real one may be months away.
            elect(prices, shared);
        }
    }

    /**
     * While a run lasts, quick rules have paid for their move and patient ones have it before them. Over many runs that evens out. But where most items have
     * changed their region only once, as after an import, waiting would look cheaper for good. So if an item's first change leads to the region that uses it
     * most, each rule reserves the price of that move, and gets it back when it has paid for it or the run ends.
     *
     * @param paid the costs by rule, to which the changes of the reserves are added
     */
    private void reserve(int region, AccessCosts prices, double[] paid) {
        for (int rule = 0; rule < RULES; rule++) {
            float needed = changes == 1 && region == mainRegion() && !tracks[rule].hasPaidToBeAt(region)
                    ? (float) prices.move()
                    : 0;
            paid[rule] += needed - reserves[rule];
            reserves[rule] = needed;
        }
    }

    /** Ends all reserves because the run is over, and returns them as negative costs by rule. */
    private double[] refundReserves() {
        double[] paid = new double[RULES];
        for (int rule = 0; rule < RULES; rule++) {
            paid[rule] -= reserves[rule];
            reserves[rule] = 0;
        }
        return paid;
    }

    private void advance(long nowMillis) {
        if (nowMillis <= bookedMillis) {
            return;
        }
        if (HorizonPlan.hourOf(nowMillis) != HorizonPlan.hourOf(bookedMillis)) {
            changesInHour = 0;
        }
        float kept = (float) Math.pow(0.5, (nowMillis - bookedMillis) / VISITS_HALF_LIFE_MILLIS);
        for (int region = 0; region < visits.length; region++) {
            visits[region] *= kept;
        }
        bookedMillis = nowMillis;
    }

    private void bookMissed(RunIncrement increment, AccessCosts prices) {
        long count = actual.servedAtPlace(increment);
        double paid = prices.access(actual.place(), increment.region());
        for (int region = 0; region < prices.regions(); region++) {
            double saved = count * (paid - prices.access(region, increment.region()));
            missed[region] = (float) Math.max(0, missed[region] + saved);
        }
    }

    private double serveByWorkFunction(RunIncrement increment, AccessCosts prices) {
        PlacementTrack track = track(Rule.WORK_FUNCTION);
        double cost = 0;
        RunIncrement rest = increment;
        for (long access = increment.before() + 1; access <= increment.after(); access++) {
            int next = work.serve(increment.region(), track.place(), prices);
            if (next != track.place()) {
                RunIncrement until = rest.upTo(access);
                cost += track.serve(until, Rule.ENDLESS, prices) + prices.move();
                track.move(next, until.untilMillis() + prices.moveMillis(), Long.MAX_VALUE);
                rest = rest.from(access);
            } else if (work.settled(increment.region(), prices)) {
                break;
            }
        }
        return cost + track.serve(rest, Rule.ENDLESS, prices);
    }

    /**
     * Lets the rules that go by the forecast move to where the plan wants the item.
     *
     * @param inUse whether a region has used the item within the plan's first hour. No rule leaves it, because the forecast may not know that visit yet.
     * @param confidence the least share of the coming hour's accesses that counts as sure
     */
    public void anticipate(
            HorizonPlan plan, IntPredicate inUse, double confidence, long nowMillis, AccessCosts prices) {
        int target = plan.cheapest();
        // Against following the first access, moving ahead gains that access if it is right, and loses two moves and
        // one access if it is wrong.
        double breakEven = (2 * prices.move() + 1) / (2 * prices.move() + 2);
        boolean sure = plan.shareOfFirstHour(target) >= Math.max(confidence, breakEven);
        for (Rule rule : Rule.ALL) {
            int place = track(rule).place();
            boolean dares = rule.foresight() == Rule.Foresight.BY_PLAN
                    || (rule.foresight() == Rule.Foresight.WHEN_SURE && sure);
            if (dares && !inUse.test(place) && plan.advantage(place, target) > TIE) {
                moveAhead(rule, target, nowMillis, prices);
            }
        }
    }

    public void moveAhead(Rule rule, int target, long nowMillis, AccessCosts prices) {
        track(rule).moveAhead(target, nowMillis, bookedMillis, prices);
    }

    /** Moves a rule's track, unless it is there already. */
    public void move(Rule rule, int target, long nowMillis, AccessCosts prices, RuleStatistics shared) {
        if (track(rule).place() != target) {
            track(rule).move(target, nowMillis + prices.moveMillis(), bookedMillis);
            double[] paid = new double[RULES];
            paid[rule.index()] = prices.move() - reserves[rule.index()];
            reserves[rule.index()] = 0;
            bookBetweenAccesses(paid, shared);
        }
    }

    /** The item has really moved, for whatever reason. Only new accesses or a new decision of the plan can move it again. */
    public void moved(int home, long nowMillis, AccessCosts prices) {
        if (home != actual.place()) {
            actual.move(home, nowMillis, bookedMillis);
            guard.book(prices.move(), 0, prices);
            heldBack = false;
            Arrays.fill(missed, 0);
            Arrays.stream(tracks).forEach(PlacementTrack::dropAhead);
        }
    }

    /**
     * Adds to the item's own costs.
     *
     * @param paid the costs by rule; they are corrected in place if the item has no forecast
     * @param kept the share of their weight that the earlier costs keep
     */
    private void addOwnCosts(double[] paid, double kept) {
        for (Rule rule : Rule.ALL) {
            int index = rule.index();
            if (!foreseen && rule.foresight() == Rule.Foresight.BY_PLAN) {
                // Without a forecast there is no plan to judge, and old logs must not ruin its reputation.
                paid[index] = paid[Rule.LEARNED.index()];
            }
            costs[index] = (float) (costs[index] * kept + paid[index]);
        }
    }

    /** Books the price of a move or a refund, for this item and for those that learn from it. */
    private void bookBetweenAccesses(double[] paid, RuleStatistics shared) {
        addOwnCosts(paid, /* kept= */ 1);
        if (teaches(shared)) {
            shared.addCosts(paid);
        }
    }

    private void elect(AccessCosts prices, RuleStatistics shared) {
        elected = cheapest(Rule.ALL, prices, shared);
    }

    /** Returns the rule that has been cheapest for this item and for others like it; of equal ones, the first. */
    Rule cheapest(Rule[] candidates, AccessCosts prices, RuleStatistics shared) {
        Rule best = candidates[0];
        double least = Double.POSITIVE_INFINITY;
        double weight = weightOfOthers(prices, shared);
        for (Rule rule : candidates) {
            double cost = costs[rule.index()] + weight * shared.costPerChange(rule, prices.move());
            if (cost < least - TIE) {
                least = cost;
                best = rule;
            }
        }
        return best;
    }

    /** Where other items gain by following the first access, their experience would only make a contended item commute. */
    private double weightOfOthers(AccessCosts prices, RuleStatistics shared) {
        boolean misleading = isContended()
                && shared.costPerChange(Rule.FOLLOW_LAST, prices.move())
                        < shared.costPerChange(Rule.WORK_FUNCTION, prices.move());
        return misleading ? 0 : SHARED_WEIGHT_CHANGES;
    }

    /**
     * The item has entered another price class. It keeps its rules' costs, since a habit or a good forecast does not depend on the price. The reserves were booked
     * with the former class, and must not be paid back to this one.
     *
     * @param weight what the past costs count from now on
     */
    public void reprice(double weight, AccessCosts prices, RuleStatistics shared) {
        for (int rule = 0; rule < RULES; rule++) {
            costs[rule] = (float) ((costs[rule] - reserves[rule]) * weight);
        }
        Arrays.fill(reserves, 0);
        elect(prices, shared);
    }

    /** An index is given to another region, so whatever was there is taken to be at the replacement. */
    public void forget(int region, int replacement) {
        Arrays.stream(tracks).forEach(track -> track.forget(region, replacement));
        actual.forget(region, replacement);
        visits[region] = 0;
        missed[region] = 0;
        work.forget(region);
    }

    public void writeTo(DataOutput out) throws IOException {
        for (PlacementTrack track : tracks) {
            track.writeTo(out);
        }
        actual.writeTo(out);
        StateBytes.write(out, costs);
        StateBytes.write(out, reserves);
        StateBytes.write(out, visits);
        StateBytes.write(out, missed);
        work.writeTo(out);
        guard.writeTo(out);
        out.writeByte(elected.index());
        out.writeLong(bookedMillis);
        out.writeLong(changes);
        out.writeInt(changesInHour);
        out.writeByte(contention.toBits() << 1 | (heldBack ? 1 : 0));
    }

    public void readFrom(DataInput in) throws IOException {
        for (PlacementTrack track : tracks) {
            track.readFrom(in);
        }
        actual.readFrom(in);
        StateBytes.read(in, costs);
        StateBytes.read(in, reserves);
        StateBytes.read(in, visits);
        StateBytes.read(in, missed);
        work.readFrom(in);
        guard.readFrom(in);
        elected = Rule.ALL[in.readUnsignedByte()];
        bookedMillis = in.readLong();
        changes = in.readLong();
        changesInHour = in.readInt();
        int flags = in.readUnsignedByte();
        heldBack = (flags & 1) != 0;
        contention.restore(flags >> 1);
    }
}
