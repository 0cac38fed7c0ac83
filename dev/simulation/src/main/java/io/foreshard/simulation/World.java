package io.foreshard.simulation;

import io.foreshard.core.migration.MigrationState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** What everything in one seed shares: time, chance, the story, the faults. Mutable; belongs to one thread. */
final class World {

    final Scheduler scheduler = new Scheduler();
    final Dice dice;

    /** Every fourth seed has a residency policy that keeps changing. */
    final boolean hasPolicies;

    final List<String> story = new ArrayList<>();
    final Tally tally = new Tally();
    final StoreRules rules;
    private final boolean keepsStory;
    private Profile profile;

    World(long seed, Optional<Bug> bug, boolean keepsStory) {
        this.hasPolicies = seed % 4 == 0;
        this.dice = new Dice(seed);
        this.keepsStory = keepsStory;
        this.rules = new StoreRules(bug);
        this.profile = Profile.draw(dice);
    }

    Profile profile() {
        return profile;
    }

    boolean has(Bug asked) {
        return rules.has(asked);
    }

    /** From now on there are no faults. */
    void calm() {
        profile = profile.calmed();
        log(() -> "no more faults from now on");
    }

    void met(Optional<MigrationState> state, Fault fault) {
        state.ifPresent(in -> tally.met(in, fault, 1));
    }

    void log(Supplier<String> line) {
        if (keepsStory) {
            story.add(String.format(Locale.ROOT, "%10.3f ms  %s", scheduler.nowMicros() / 1_000.0, line.get()));
        }
    }
}
