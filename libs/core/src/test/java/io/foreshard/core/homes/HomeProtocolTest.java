package io.foreshard.core.homes;

import static io.foreshard.core.homes.HomeSignal.Answered.DONE;
import static io.foreshard.core.homes.HomeSignal.Answered.REFUSED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each test is the dialogue of one process with the servers. The simulation covers what several processes do to each other. */
class HomeProtocolTest {

    private static final String ANNA = "anna";
    private static final PartitionId US = new PartitionId("us-1");
    private static final PartitionId EU = new PartitionId("eu-1");
    private static final PartitionId UK = new PartitionId("uk-1");
    private static final Home PRESENT = new Home(US, 2);
    private static final Home NEXT = new Home(EU, 1_007);
    private static final Reservation ASSIGNMENT = new Reservation(ANNA, PRESENT, 0, NEXT, 7, Optional.empty());
    private static final Reservation HANDOVER = new Reservation(ANNA, PRESENT, 0, NEXT, 7, Optional.of("move"));
    private static final CustomerView UNKNOWN = view(0, false, Optional.empty());
    private static final HomeGoal ONLY_EU = new HomeGoal.AllowedHome(PRESENT, EU, EU::equals);
    private static final ItemId CART = new ItemId(ANNA, "cart");

    private HomeChange change = HomeChange.begin(ANNA, new HomeGoal.Completion());

    @Test
    void a_first_home_is_reserved_closed_opened_and_published() {
        begin(new HomeGoal.FirstHome(EU), UNKNOWN);
        reserve(Optional.empty());
        expect(new HomeEffect.Assign(US, NEXT), DONE);
        assertEquals(Optional.empty(), change.home(), "no store is open");
        expect(new HomeEffect.Assign(EU, NEXT), DONE);
        assertEquals(Optional.of(NEXT), change.home(), "writes do not depend on the publication");
        expect(new HomeEffect.End(ASSIGNMENT, true), DONE);
        assertSettledAt(NEXT);
    }

    @Test
    void a_customer_that_the_map_knows_gets_no_first_home() {
        for (CustomerView known : List.of(view(5, false, Optional.empty()), view(0, true, Optional.empty()))) {
            begin(new HomeGoal.FirstHome(EU), known);
            assertSettledAt(PRESENT);
        }
    }

    @Test
    void a_handover_transfers_the_records_that_it_finds_after_the_closing() {
        ItemId moved = new ItemId(ANNA, "moved");
        ItemId forgotten = new ItemId(ANNA, "forgotten");
        begin(new HomeGoal.Handover(EU, "move"), UNKNOWN);
        reserve(Optional.of("move"));
        expect(new HomeEffect.ListKnown(US), listed(moved));
        expect(new HomeEffect.HandOver(US, NEXT), DONE);
        expect(new HomeEffect.ListKnown(US), listed(CART, moved));
        expect(
                new HomeEffect.ReadEntries(),
                new HomeSignal.Entries(Map.of(moved, new Home(EU, 3), forgotten, new Home(UK, 4))));
        expect(new HomeEffect.Keep(US, List.of(CART), PRESENT.epoch(), NEXT), DONE);
        expect(new HomeEffect.ListKnown(EU), listed(moved));
        expect(new HomeEffect.Disown(EU, List.of(CART, forgotten), NEXT), DONE);
        expect(new HomeEffect.AddEntries(HANDOVER, List.of(CART)), DONE);
        expect(new HomeEffect.HandOver(EU, NEXT), DONE);
        expect(new HomeEffect.End(HANDOVER, true), DONE);
        assertSettledAt(NEXT);
    }

    @Test
    void the_records_of_many_items_are_transferred_before_the_closing_too() {
        List<ItemId> many = IntStream.range(0, 101)
                .mapToObj(i -> new ItemId(ANNA, "item" + i))
                .toList();
        begin(new HomeGoal.Completion(), with(HANDOVER));
        List<ItemId> withForgotten =
                Stream.concat(many.stream(), Stream.of(CART)).toList();
        expect(new HomeEffect.ListKnown(US), new HomeSignal.Listed(withForgotten));
        expect(new HomeEffect.Pin(US, withForgotten), new HomeSignal.Listed(many));
        expect(new HomeEffect.ReadEntries(), new HomeSignal.Entries(Map.of()));
        expect(new HomeEffect.ListKnown(EU), listed());
        expect(new HomeEffect.Disown(EU, many, NEXT), DONE);
        expect(new HomeEffect.AddEntries(HANDOVER, many), DONE);
        expect(new HomeEffect.HandOver(US, NEXT), DONE);
        assertEquals(HomePhase.LISTING, change.phase());
    }

    @Test
    void a_reservation_is_never_cancelled_once_the_present_home_has_closed() {
        begin(new HomeGoal.FirstHome(UK), with(ASSIGNMENT));
        answer(DONE, REFUSED);
        expect(new HomeEffect.HandOver(EU, NEXT), REFUSED);
        expect(new HomeEffect.End(ASSIGNMENT, true), REFUSED);
        assertSettledAt(NEXT);
    }

    @Test
    void the_goal_decides_what_follows_a_refusal_of_the_present_home() {
        Map<HomeGoal, HomePhase> outcomes = Map.of(
                new HomeGoal.FirstHome(EU),
                HomePhase.SETTLED,
                new HomeGoal.Completion(),
                HomePhase.SETTLED,
                ONLY_EU,
                HomePhase.HAS_DATA,
                new HomeGoal.Handover(EU, "move"),
                HomePhase.LOOKING);
        for (HomeSignal removed : List.of(DONE, REFUSED)) {
            outcomes.forEach((goal, outcome) -> {
                begin(goal, with(ASSIGNMENT));
                answer(REFUSED);
                assertEquals(Optional.of(PRESENT), change.home());
                expect(new HomeEffect.End(ASSIGNMENT, false), removed);
                assertEquals(outcome, change.phase());
            });
        }
    }

    @Test
    void a_handover_looks_again_unless_it_has_published_its_target_itself() {
        begin(new HomeGoal.Handover(UK, "move"), with(ASSIGNMENT));
        answer(DONE, DONE, DONE);
        assertEquals(HomePhase.LOOKING, change.phase());

        begin(new HomeGoal.Handover(EU, "move"), with(ASSIGNMENT));
        answer(DONE, DONE, REFUSED);
        assertEquals(HomePhase.LOOKING, change.phase());
    }

    @Test
    void a_policy_reserves_nothing_for_a_customer_with_data() {
        begin(ONLY_EU, view(0, true, Optional.empty()));
        assertEquals(HomePhase.HAS_DATA, change.phase());

        begin(ONLY_EU, UNKNOWN);
        expect(new HomeEffect.FindValue(US), listed(CART));
        assertEquals(HomePhase.HAS_DATA, change.phase());
    }

    @Test
    void a_home_that_the_map_has_lost_is_restored_before_the_policy_is_judged() {
        begin(new HomeGoal.AllowedHome(NEXT, US, US::equals), UNKNOWN);
        expect(new HomeEffect.Restore(UNKNOWN, NEXT), DONE);
        assertEquals(HomePhase.LOOKING, change.phase());
    }

    @Test
    void a_process_that_loses_every_race_gives_up() {
        change = HomeChange.begin(ANNA, new HomeGoal.FirstHome(EU));
        for (int attempt = 1; attempt <= HomeProtocol.MAX_ATTEMPTS; attempt++) {
            answer(new HomeSignal.Seen(UNKNOWN), REFUSED);
        }
        assertEquals(HomePhase.CONTENDED, change.phase());
        assertEquals(Optional.empty(), change.home());
    }

    @Test
    void a_signal_that_does_not_answer_the_effect_is_an_error() {
        assertThrows(IllegalStateException.class, () -> answer(DONE));
    }

    private static CustomerView view(long entryRevision, boolean hasItems, Optional<Reservation> reservation) {
        return new CustomerView(
                ANNA, PRESENT, entryRevision, hasItems, new CustomerView.EpochOffset(1_000, 1), 0, reservation);
    }

    private static CustomerView with(Reservation reservation) {
        return view(0, false, Optional.of(reservation));
    }

    private static HomeSignal listed(ItemId... items) {
        return new HomeSignal.Listed(List.of(items));
    }

    private void begin(HomeGoal goal, CustomerView view) {
        change = HomeChange.begin(ANNA, goal);
        expect(new HomeEffect.Look(ANNA), new HomeSignal.Seen(view));
    }

    private void reserve(Optional<String> handover) {
        HomeEffect.Reserve reserve = new HomeEffect.Reserve(UNKNOWN, EU, handover);
        expect(reserve, new HomeSignal.Reserved(reserve.madeAt(7)));
    }

    private void expect(HomeEffect effect, HomeSignal signal) {
        assertEquals(effect, change.effect());
        answer(signal);
    }

    private void answer(HomeSignal... signals) {
        for (HomeSignal signal : signals) {
            change = HomeProtocol.DEFAULT.step(change, signal);
        }
    }

    private void assertSettledAt(Home home) {
        assertEquals(HomePhase.SETTLED, change.phase());
        assertEquals(Optional.of(home), change.home());
    }
}
