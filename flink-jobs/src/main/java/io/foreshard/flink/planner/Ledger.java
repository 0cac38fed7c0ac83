package io.foreshard.flink.planner;

import io.foreshard.analysis.AnalyzerObservations;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.placement.PlacementDecision;
import io.foreshard.core.placement.PlacementDecision.Move;
import io.foreshard.core.placement.Population;
import io.foreshard.core.placement.ledger.LatencySavings;
import io.foreshard.core.placement.ledger.Stay;
import io.foreshard.core.placement.ledger.StayCosts;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Accounts for what the stays of items bring, and reports it while they last and when they are over. Not thread-safe. */
final class Ledger {

    private final Topology topology;
    private final RegionPrices configured;
    private final double moveCostPerMiB;
    private final ControlGroup controlGroup;
    private final Population population;
    private final PlannerMetrics metrics;
    private final OptionalLong startMillis;
    private final Set<String> tableGroups;

    /**
     * @param population learns from it
     * @param startMillis the event time at which the job has started without state; empty if it was restored
     */
    Ledger(PlannerSettings settings, Population population, PlannerMetrics metrics, OptionalLong startMillis) {
        this.startMillis = startMillis;
        this.topology = settings.topology();
        this.population = population;
        this.moveCostPerMiB = settings.placement().moveCostPerMiB();
        this.configured =
                new RegionPrices(settings.topology(), settings.placement().moveCostRoundTrips());
        this.controlGroup = settings.controlGroup();
        this.metrics = metrics;
        this.tableGroups = settings.tableGroups();
    }

    /**
     * Returns what is over now that the item has taken in a record. The stay that goes on is reported at its move, whenever its accesses have doubled, and
     * at each milestone of its answers, which keeps the entries few.
     *
     * @param asked the region that the planner was moving the item to before the record came
     */
    List<LedgerEntry> observe(PlannedItem item, PlannerRecord record, Optional<Region> asked, Instant now) {
        List<LedgerEntry> entries = new ArrayList<>();
        StayCosts book = item.book();
        Region home = item.placement().homeRegion();
        RegionPrices prices = item.placement().prices(configured, moveCostPerMiB);
        if (isFromBeforeStart(record, book)) {
            skip(item, record, prices, now);
            return entries;
        }
        long before = book.accesses();
        String markBefore = markOf(item.waiting());
        if (!home.equals(book.home())) {
            entries.add(arrive(item, record, asked.equals(Optional.of(home)), prices, now));
        }
        Optional<Region> origin = book.hasMoved() ? Optional.empty() : originOfMoveTo(home, record);
        if (origin.isPresent()) {
            book.cameFrom(origin.get());
            item.moved(record.value() instanceof MigrationEvent event
                    && (triggerOf(event).followsDemand() || item.waitsFor(event.getMigrationId())));
        }
        boolean corrected = showsOtherCause(item, record);
        if (corrected) {
            item.moved(/* asked= */ item.wasImposed());
        }
        if (record.value() instanceof AccessRun run) {
            RunObservation seen = AnalyzerObservations.of(run);
            book.observe(seen, prices, now).ifPresent(part -> entries.add(ended(item, part, prices)));
            bookAnswers(item, seen);
        } else if (record.value() instanceof MigrationEvent event
                && event.getState() == MigrationState.COMMITTED
                && originOfMoveTo(home, record).isPresent()) {
            item.waiting().moved(event.getBytes());
        }
        String mark = markOf(item.waiting());
        boolean hasGrown = Long.highestOneBit(book.accesses()) > before || !mark.equals(markBefore);
        if (!entries.isEmpty() || origin.isPresent() || corrected || hasGrown) {
            Stay open = item.waiting().withoutCachedReads(book.open(prices, now), prices);
            entries.add(entry(item, open, prices)
                    .setId("o:" + idOf(item, open) + ':' + home + ':' + open.accesses() + (open.moved() ? ":moved" : "")
                            + (corrected ? causeOf(item) : "") + mark)
                    .setKind(LedgerKind.OPEN_STAY)
                    .build());
        }
        return entries;
    }

    /** Returns the part of an open stay's id that changes when its waiting or its bytes are worth another entry. */
    private static String markOf(LatencySavings waiting) {
        return ":" + waiting.milestone() + ":" + waiting.movedBytes();
    }

    private void bookAnswers(PlannedItem item, RunObservation run) {
        item.waiting().observe(run.answers(), run.lastAccess().toEpochMilli(), startMillis.orElse(Long.MIN_VALUE));
    }

    /**
     * Returns whether the record is the event of the move that began this stay, and contradicts its booking. The map often brings a new home first, and the
     * planner then goes by what it has asked for. That is wrong for the items that move with their customer, and if an operator was faster.
     */
    private boolean showsOtherCause(PlannedItem item, PlannerRecord record) {
        if (!(record.value() instanceof MigrationEvent event)
                || event.getEpoch() != item.placement().home().epoch()
                || originOfMoveTo(item.placement().homeRegion(), record).isEmpty()) {
            return false;
        }
        Trigger trigger = triggerOf(event);
        // A drain may bring a customer's items to a home that an earlier move has chosen.
        boolean mayKeepHome = trigger == Trigger.DRAIN && event.getState() == MigrationState.DONE;
        return trigger != Trigger.UNKNOWN && !mayKeepHome && trigger.followsDemand() == item.wasImposed();
    }

    /** An event without a trigger gives {@link Trigger#UNKNOWN}. */
    private static Trigger triggerOf(MigrationEvent event) {
        return Trigger.named(event.getTrigger());
    }

    private static String causeOf(PlannedItem item) {
        return item.wasImposed() ? ":imposed" : ":planned";
    }

    /**
     * A job that starts without state reads its topics again, and its predecessor has booked what is in them. Entries of the map and scores do not show when
     * the item has moved, so they count only once something has been booked. A new move is then booked by its event.
     */
    private boolean isFromBeforeStart(PlannerRecord record, StayCosts book) {
        if (startMillis.isEmpty()) {
            return false;
        }
        return (record.value() instanceof AccessRun || record.value() instanceof MigrationEvent)
                ? record.eventTimeMillis().orElseThrow() < startMillis.getAsLong()
                : isEmpty(book);
    }

    private static boolean isEmpty(StayCosts book) {
        return book.accesses() == 0 && !book.hasMoved();
    }

    /** The first stay begins after the job's start, so that its entries cannot be taken for those of an earlier stay. */
    private void skip(PlannedItem item, PlannerRecord record, RegionPrices prices, Instant now) {
        StayCosts book = item.book();
        Region home = item.placement().homeRegion();
        if (isEmpty(book) || !home.equals(book.home())) {
            Instant begin = Instant.ofEpochMilli(Math.max(now.toEpochMilli(), startMillis.orElseThrow()));
            var unused = book.restart(home, prices, begin);
            item.forgetMove();
        }
        if (record.value() instanceof AccessRun run) {
            RunObservation seen = AnalyzerObservations.of(run);
            book.skip(seen);
            bookAnswers(item, seen);
        }
    }

    /**
     * Begins the stay at a new home, and returns the one that is over. A run or a score alone shows no move: a new customer's first accesses may be counted
     * before its first home is in the map. If it was a move after all, its event says so a moment later.
     */
    private LedgerEntry arrive(
            PlannedItem item, PlannerRecord record, boolean planned, RegionPrices prices, Instant now) {
        Region home = item.placement().homeRegion();
        if (!planned && record.showsAccesses()) {
            LedgerEntry over = ended(item, item.book().restart(home, prices, now), prices);
            item.forgetMove();
            return over;
        }
        double predicted = planned ? item.predictedMillis() : 0;
        LedgerEntry over =
                ended(item, item.book().move(home, predicted, item.placement().demand(), prices, now), prices);
        item.moved(planned);
        return over;
    }

    /** Returns the region that the item has come from, if the record reports the success of a move from another region to this one. */
    private Optional<Region> originOfMoveTo(Region home, PlannerRecord record) {
        if (!(record.value() instanceof MigrationEvent event)
                || !PlannerRecord.isSwitchOfHome(event)
                || !topology.regionOf(new PartitionId(event.getTargetPartition()))
                        .equals(Optional.of(home))) {
            return Optional.empty();
        }
        return topology.regionOf(new PartitionId(event.getSourcePartition())).filter(source -> !source.equals(home));
    }

    /** A prediction counts all accesses, so it is compared with a saving that does so too. That one is not published. */
    private LedgerEntry ended(PlannedItem item, Stay ofAllAccesses, RegionPrices prices) {
        population.learn(ofAllAccesses, prices);
        Stay stay = item.waiting().withoutCachedReads(ofAllAccesses, prices);
        metrics.book(stay);
        LedgerEntry entry = entry(item, stay, prices)
                .setId("s:" + idOf(item, stay))
                .setKind(LedgerKind.STAY)
                .build();
        item.waiting().close(stay, item.wasImposed());
        return entry;
    }

    /** A page takes several round trips, as measured. A key takes one, and its measured latency mostly shows a cold or busy machine. */
    private double waitingUnitMillis(ItemId item, RegionPrices prices) {
        return item.itemId().equals(ItemId.WHOLE_CUSTOMER) || tableGroups.contains(item.itemId())
                ? prices.unitMillis()
                : prices.meanRoundTripMillis();
    }

    private static String idOf(PlannedItem item, Stay stay) {
        return item.placement().item().key() + ':' + stay.begin().toEpochMilli();
    }

    private LedgerEntry.Builder entry(PlannedItem item, Stay stay, RegionPrices prices) {
        ItemId id = item.placement().item();
        LedgerEntry.Builder entry =
                LedgerEntry.newBuilder().setBytes(item.waiting().movedBytes());
        item.waiting()
                .of(stay, item.wasImposed(), prices, waitingUnitMillis(id, prices))
                .ifPresent(waiting -> entry.setWaitedMillis(waiting.waitedMillis())
                        .setSavedByMovesMillis(waiting.savedByMovesMillis())
                        .setSavedByCopiesMillis(waiting.savedByCopiesMillis()));
        return entry.setCustomerId(id.customerId())
                .setItemId(id.itemId())
                .setRegion(stay.home().name())
                .setPreviousRegion(stay.previous().map(Region::name).orElse(null))
                .setBegin(stay.begin().toEpochMilli())
                .setEnd(stay.end().toEpochMilli())
                .setControl(controlGroup.contains(id.customerId()))
                .setAccesses(stay.accesses())
                .setRemoteAccesses(stay.remote())
                .setExpectedAccesses(stay.expectedOrNull())
                .setMoved(stay.moved())
                .setPredictedMillis(stay.predictedMillis())
                .setSavedMillis(stay.savedMillis())
                .setCostMillis(stay.costMillis())
                .setLeastMillis(stay.minMillis())
                .setImposed(item.wasImposed())
                .setReturned(stay.returned());
    }

    /** The item does not move, for another reason than before. */
    static LedgerEntry reason(PlacementDecision.Stay stay, boolean control, Instant now) {
        return LedgerEntry.newBuilder()
                .setId("r:" + stay.item().key() + ':' + now.toEpochMilli())
                .setCustomerId(stay.item().customerId())
                .setItemId(stay.item().itemId())
                .setKind(LedgerKind.REASON)
                .setRegion(stay.wanted().name())
                .setPreviousRegion(stay.home().name())
                .setBegin(now.toEpochMilli())
                .setEnd(now.toEpochMilli())
                .setControl(control)
                .setReason(stay.reason())
                .build();
    }

    /** A move that is not requested, since the planner only advises. */
    static LedgerEntry advice(Move move, Instant now) {
        return LedgerEntry.newBuilder()
                .setId("a:" + move.item().key() + ':' + now.toEpochMilli())
                .setCustomerId(move.item().customerId())
                .setItemId(move.item().itemId())
                .setKind(LedgerKind.ADVICE)
                .setRegion(move.target().name())
                .setPreviousRegion(move.sourceRegion().name())
                .setBegin(now.toEpochMilli())
                .setEnd(now.toEpochMilli())
                .setControl(false)
                .setPredictedMillis(move.benefit().meanMillis())
                .setReason(move.reason())
                .build();
    }
}
