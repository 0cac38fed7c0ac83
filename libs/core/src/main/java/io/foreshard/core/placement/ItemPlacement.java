package io.foreshard.core.placement;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.forecast.AccessForecast;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.placement.habits.DwellTable;
import io.foreshard.core.placement.habits.Timetable;
import io.foreshard.core.placement.ledger.StayReasons;
import io.foreshard.core.placement.observations.ScoreObservation;
import io.foreshard.core.placement.prices.ItemPrice;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.core.placement.prices.RegionTable;
import io.foreshard.core.placement.rules.LearnedRule;
import io.foreshard.core.placement.rules.VirtualPlacements;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the planner remembers of one item. Changed by {@link PlacementDecider} only; written and read as versioned bytes,
 * at most about {@link #MAXIMUM_BYTES}. Not thread-safe.
 */
public final class ItemPlacement {

    /** Upper bound of {@link #toBytes}: nine profiles of 168 floats, the virtual placements, sixteen comparisons, the timetable, names. */
    public static final int MAXIMUM_BYTES = 10 * 1024;

    private static final long DAY_MILLIS = 86_400_000;

    private static final int VERSION = 9;

    private final ItemId item;
    private Home home;
    private Region homeRegion;
    private ExpectedDemand demand = ExpectedDemand.NONE;

    final RegionTable regions = new RegionTable();
    final VirtualPlacements virtual = new VirtualPlacements();
    public final RunProgress run = new RunProgress();
    final ItemPrice price = new ItemPrice();
    final MoveState moves = new MoveState();
    final MoveDamping damping = new MoveDamping();
    final HomeNeed need = new HomeNeed();
    final ItemHints hints = new ItemHints();
    final StayReasons reasons = new StayReasons();
    final Timetable timetable = new Timetable();
    final DwellTable dwell = new DwellTable();
    final LearnedRule learned = new LearnedRule();

    /** Event time until which only a new record can make a move worth its price; 0 before the first plan. */
    long quietUntil;

    /** The latest mobility score for the present home; 0 before there is one. */
    double score;

    private long lookAgainMillis = Obstacle.UNTIL_NEWS;

    private ItemPlacement(ItemId item, Home home, Region homeRegion) {
        this.item = item;
        this.home = home;
        this.homeRegion = homeRegion;
    }

    /** The state of an item of which nothing is known but its home. */
    public static ItemPlacement create(ItemId item, Home home, Region homeRegion, Instant now) {
        ItemPlacement placement = new ItemPlacement(item, home, homeRegion);
        placement.regions.put(0, homeRegion, now.toEpochMilli());
        return placement;
    }

    public ItemId item() {
        return item;
    }

    /** The latest known home. */
    public Home home() {
        return home;
    }

    public Region homeRegion() {
        return homeRegion;
    }

    /** Returns whether the item has always been in one region, and no other region is known to have used it. Such an item has no forecast. */
    public boolean isResident() {
        return regions.size() == 1 && demand.regions().isEmpty();
    }

    /** The region of the move that was decided and has not ended yet, or empty. */
    public Optional<Region> pendingTarget(Instant now) {
        return moves.pendingTarget(now.toEpochMilli());
    }

    /** The move that was just decided will not be asked for, and no cooldown follows. */
    public void withdrawMove() {
        moves.withdraw();
    }

    /** Records that the item could not move during the accesses that are reported next. What they cost is then not held against its leading rule. */
    public void holdBack() {
        virtual.holdBack();
    }

    /** The prefetch that was just decided will not be hinted. */
    public void withdrawHint() {
        moves.withdrawHint();
    }

    /** The latest reason for staying will not be published or no longer holds, so the same one is news again. */
    public void withdrawReason() {
        reasons.clear();
    }

    /** Returns the configured prices, adjusted to what was measured of this item's accesses and size. */
    public RegionPrices prices(RegionPrices configured, double moveCostPerMiB) {
        return price.apply(configured, moveCostPerMiB);
    }

    /** Returns whether a plan has ever set {@link #quietUntil}. */
    boolean hasPlan() {
        return quietUntil != 0;
    }

    /** A new decision begins, which names again what it has to wait for. */
    void beginLook() {
        lookAgainMillis = Obstacle.UNTIL_NEWS;
    }

    /** Something that holds the item back may be over at this event time. */
    void lookAgainAt(long millis) {
        lookAgainMillis = Math.min(lookAgainMillis, millis);
    }

    long lookAgainMillis() {
        return lookAgainMillis;
    }

    /** The latest forecast that came with a score. */
    public ExpectedDemand demand() {
        return demand;
    }

    /** The accesses that are expected from a region in the next 24 hours; empty before there is a forecast. */
    Optional<AccessForecast> forecast(Region region, Instant now) {
        return demand.accesses(region, now.toEpochMilli(), now.toEpochMilli() + DAY_MILLIS);
    }

    /** Takes a score in, and returns the trigger of a move that may follow. A score for another home is ignored. */
    Optional<MoveTrigger> take(ScoreObservation observed) {
        if (observed.homeEpoch() != home().epoch()) {
            return Optional.empty();
        }
        score = observed.score();
        expect(observed.demand());
        return Optional.of(observed.anomaly() ? MoveTrigger.ANOMALY : MoveTrigger.SCORE);
    }

    /** No decision needs the forecast of an item that only its own region uses. The score that shows a second region brings it again. */
    void expect(ExpectedDemand forecast) {
        boolean onlyAtHome = regions.size() == 1 && forecast.regions().equals(List.of(homeRegion));
        demand = onlyAtHome ? ExpectedDemand.NONE : forecast;
        virtual.foresee(!demand.regions().isEmpty());
    }

    /** Returns whether a run from this region is the item's first, and comes from afar. Index 0 is the region of the item's first home. */
    boolean isFirstVisit(int region) {
        return region != 0 && !learned.moveInputs.hasFinishedRun();
    }

    /** The index of the home's region. */
    int homeIndex() {
        return regions.indexOf(homeRegion).orElse(0);
    }

    void moveHome(Home newHome, Region newRegion, long nowMillis) {
        home = newHome;
        if (!newRegion.equals(homeRegion)) {
            score = 0;
            reasons.clear();
        }
        lookAgainMillis = Obstacle.UNTIL_NEWS;
        homeRegion = newRegion;
        touch(newRegion, nowMillis);
    }

    /** The index of a region, which is tracked from now on; the least recently used one may be evicted for it. */
    int touch(Region region, long nowMillis) {
        int keep = homeIndex();
        int index = regions.slotFor(region, keep);
        if (index < regions.size() && !regions.region(index).equals(region)) {
            virtual.forget(index, keep);
            run.forget(index);
            timetable.forget(index);
            learned.forget(index, keep);
        }
        regions.put(index, region, nowMillis);
        return index;
    }

    public byte[] toBytes() {
        return StateBytes.pack(VERSION, this::writeTo);
    }

    private void writeTo(DataOutput out) throws IOException {
        out.writeUTF(item.customerId());
        out.writeUTF(item.itemId());
        out.writeUTF(home.partition().name());
        out.writeLong(home.epoch());
        out.writeUTF(homeRegion.name());
        regions.writeTo(out);
        demand.writeTo(out);
        virtual.writeTo(out);
        run.writeTo(out);
        out.writeDouble(score);
        moves.writeTo(out);
        price.writeTo(out);
        timetable.writeTo(out);
        reasons.writeTo(out);
        out.writeLong(lookAgainMillis);
        dwell.writeTo(out);
        learned.writeTo(out);
        out.writeLong(quietUntil);
        need.writeTo(out);
        hints.writeTo(out);
        if (!damping.isIdle()) {
            damping.writeTo(out);
        }
    }

    /** @throws IllegalArgumentException if the bytes are cut off or of another version */
    public static ItemPlacement fromBytes(byte[] bytes) {
        return StateBytes.unpack(bytes, "item placement", VERSION, ItemPlacement::readFrom);
    }

    private static ItemPlacement readFrom(DataInputStream in) throws IOException {
        ItemId item = new ItemId(in.readUTF(), in.readUTF());
        Home home = new Home(new PartitionId(in.readUTF()), in.readLong());
        ItemPlacement placement = new ItemPlacement(item, home, new Region(in.readUTF()));
        placement.regions.readFrom(in);
        placement.expect(ExpectedDemand.readFrom(in));
        placement.virtual.readFrom(in);
        placement.run.readFrom(in);
        placement.score = in.readDouble();
        placement.moves.readFrom(in);
        placement.price.readFrom(in);
        placement.timetable.readFrom(in);
        placement.reasons.readFrom(in);
        placement.lookAgainMillis = in.readLong();
        placement.dwell.readFrom(in);
        placement.learned.readFrom(in);
        placement.quietUntil = in.readLong();
        placement.need.readFrom(in);
        placement.hints.readFrom(in);
        if (in.available() > 0) {
            placement.damping.readFrom(in);
        }
        return placement;
    }
}
