package io.foreshard.core.prefetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Against a plain recount of the whole past at every use. */
class CoAccessCountsTest {

    private static final long HOLD = 100;

    /** Something that happened to an item. */
    private record Event(String item, long at, boolean write) {}

    /** Remembers everything and counts by the definition; below the number of chances at which habits halve. */
    private static final class Recount {

        private final List<Event> past = new ArrayList<>();

        void add(Event event) {
            past.add(event);
        }

        private boolean isHeld(String item, long now, int until) {
            for (int i = until - 1; i >= 0; i--) {
                Event event = past.get(i);
                if (event.item().equals(item)) {
                    return !event.write() && now < event.at() + HOLD;
                }
            }
            return false;
        }

        private boolean isKnown(String item, int until) {
            return past.subList(0, until).stream()
                    .anyMatch(event -> event.item().equals(item));
        }

        /** Whether b was used within the hold after the use at this place, with neither a write of b nor another use of a before. */
        private boolean followed(int place, String b) {
            Event use = past.get(place);
            for (Event later : past.subList(place + 1, past.size())) {
                if (later.item().equals(b)) {
                    return !later.write() && later.at() < use.at() + HOLD;
                }
                if (later.item().equals(use.item()) && !later.write()) {
                    return false;
                }
            }
            return false;
        }

        /** The share of all earlier chances that were followed, this use included, beside 40 of 60 that are assumed. */
        double usualShareAfter(Event use) {
            int chances = 60;
            int followed = 40;
            past.add(use);
            for (int i = 0; i < past.size() - 1; i++) {
                Event event = past.get(i);
                for (String b : List.of("item0", "item1", "item2", "item3")) {
                    boolean chance =
                            !event.write() && !event.item().equals(b) && isKnown(b, i) && !isHeld(b, event.at(), i);
                    chances += chance ? 1 : 0;
                    followed += chance && followed(i, b) ? 1 : 0;
                }
            }
            past.remove(past.size() - 1);
            return (double) followed / chances;
        }

        double probability(String a, String b, double usual) {
            int chances = 0;
            int followed = 0;
            for (int i = 0; i < past.size(); i++) {
                Event event = past.get(i);
                boolean chance = !event.write() && event.item().equals(a) && isKnown(b, i) && !isHeld(b, event.at(), i);
                chances += chance ? 1 : 0;
                followed += chance && followed(i, b) ? 1 : 0;
            }
            // With a single customer, the counts by name are its own.
            double byName = (followed + 2 * usual) / (chances + 2);
            return (followed + 2 * byName) / (chances + 2);
        }
    }

    @Test
    void probabilities_are_those_of_a_recount_of_the_whole_past() {
        int compared = 0;
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Outcomes usual = new Outcomes(60);
            CoAccessCounts coAccess = new CoAccessCounts(new CoAccessByName(usual), new Outcomes(60));
            Recount recount = new Recount();
            long now = 0;
            for (int step = 0; step < 60; step++) {
                now += random.nextInt(60);
                String item = "item" + random.nextInt(4);
                boolean write = random.nextInt(5) == 0;
                if (write) {
                    coAccess.written(item, now);
                    recount.add(new Event(item, now, true));
                    continue;
                }
                double usualShare = recount.usualShareAfter(new Event(item, now, false));
                Map<String, Double> expected = new TreeMap<>();
                for (int other = 0; other < 4; other++) {
                    String name = "item" + other;
                    int end = recount.past.size();
                    if (!name.equals(item) && recount.isKnown(name, end) && !recount.isHeld(name, now, end)) {
                        expected.put(name, recount.probability(item, name, usualShare));
                    }
                }
                Map<String, Double> actual = new HashMap<>();
                coAccess.used(item, now, HOLD).forEach(next -> actual.put(next.name(), next.probability()));
                assertEquals(expected, actual, "seed " + seed + ", step " + step);
                compared += expected.size();
                recount.add(new Event(item, now, false));
            }
        }
        assertTrue(compared > 5_000, compared + " probabilities");
    }

    @Test
    void the_likeliest_comes_first_and_no_more_items_are_remembered_than_there_is_room_for() {
        CoAccessCounts coAccess = new CoAccessCounts(new CoAccessByName(new Outcomes(60)), new Outcomes(60));
        for (int i = 0; i < 40; i++) {
            coAccess.written("item" + i, i);
        }
        List<CoAccessCounts.Companion> companions = coAccess.used("item39", 50, HOLD);
        assertEquals(CoAccessCounts.ITEMS - 1, companions.size());
        assertTrue(companions.stream().noneMatch(one -> one.name().equals("item0")));
        long now = 1_000;
        for (int i = 0; i < 10; i++) {
            coAccess.used("item39", now, HOLD);
            coAccess.used("item30", now + 1, HOLD);
            now += 1_000;
        }
        assertEquals("item30", coAccess.used("item39", now, HOLD).get(0).name());
    }

    /** The first hint comes true, the second one is overtaken by a write, the third one expires. */
    @Test
    void hints_are_trusted_as_far_as_earlier_ones_came_true() {
        Outcomes usual = new Outcomes(60);
        CoAccessCounts coAccess = new CoAccessCounts(new CoAccessByName(new Outcomes(60)), usual);
        assertEquals(2 / 3.0, coAccess.hinted("a", 0, 100), 1e-12);
        coAccess.used("a", 50, HOLD);
        assertEquals((1 + 2 * 41 / 61.0) / 3, coAccess.hinted("a", 200, 300), 1e-12);
        coAccess.written("a", 250);
        assertEquals((1 + 2 * 41 / 62.0) / 4, coAccess.hinted("a", 400, 500), 1e-12);
        coAccess.used("a", 500, HOLD);
        assertEquals((1 + 2 * 41 / 63.0) / 5, coAccess.hinted("a", 600, 700), 1e-12);
        assertEquals(41 / 63.0, usual.share(), 1e-12);
    }

    @Test
    void old_habits_fade() {
        CoAccessCounts coAccess = new CoAccessCounts(new CoAccessByName(new Outcomes(60)), new Outcomes(60));
        coAccess.written("b", 0);
        long now = 1_000;
        for (int i = 0; i < 200; i++, now += 1_000) {
            coAccess.used("a", now, HOLD);
            coAccess.used("b", now + 1, HOLD);
        }
        double firm = coAccess.used("a", now, HOLD).get(0).probability();
        assertTrue(firm > 0.9, "p " + firm);
        for (int i = 0; i < 2 * CoAccessCounts.MAX_CHANCES; i++) {
            now += 1_000;
            coAccess.used("a", now, HOLD);
        }
        double faded = coAccess.used("a", now + 1_000, HOLD).get(0).probability();
        assertTrue(faded < 0.2, "p " + faded);
    }

    @Test
    void anItemThatIsReadBeforeTheListingArrivesIsLearnedLikeTheOthers() {
        CoAccessByName names = new CoAccessByName(new Outcomes(500));
        for (int customer = 0; customer < 8; customer++) {
            CoAccessCounts coAccess = new CoAccessCounts(names, new Outcomes(20));
            var unused = coAccess.used("banner", 0, HOLD);
            unused = coAccess.used("profile", 1, HOLD);
            unused = coAccess.used("cart", 2, HOLD);
            unused = coAccess.add("profile", List.of("banner", "cart", "orders", "profile"), 3, HOLD);
            unused = coAccess.used("orders", 4, HOLD);
        }

        assertEquals(Set.of("cart", "orders"), Set.copyOf(names.provenFollowers("profile")));
    }
}
