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

    /** Every second seed begins with {@link LostAnswers}. */
    final boolean losesAnswers;
    /** Every fourth seed has a residency policy that keeps changing. */
    final boolean hasPolicies;

    /** Two of three seeds park their cooldowns. The others stand for cooldowns that are too short for that. */
    final boolean parks;

    /** Two of five seeds end with a {@link ItemRollback}. */
    final boolean endsWithItemRollback;

    /** Another one ends with a {@link WholeStoreRollback}. */
    final boolean endsWithStoreRollback;

    /** And another one with a {@link LateErasure}. */
    final boolean endsWithErasure;

    /** In every seventh seed, processes are often late with the steps of a handover that a later handover can overtake. */
    final boolean hasSlowHandovers;

    /** In another seventh, customers are often handed over while one of their items is frozen. */
    final boolean handsOverDuringFreeze;

    /** Sidecars refresh their copies, except in the search for a bug that has nothing to do with it. */
    final boolean refreshes;

    /** Sidecars ask their region's stores for homes, with the same exception. */
    final boolean looksUp;

    /** In a third of the seeds, the stores forget keys that have ended. Clients then delete more often, and moves begin later. */
    final boolean forgets;

    /** In most of those, executors also retire keys and customers. */
    final boolean retires;

    /** Wherever keys are forgotten, {@link Transactions} are paused for whole lives of them. */
    final boolean transacts;

    /** In every fourth seed, {@link Transfers} write two keys jointly. */
    final boolean transfers;

    /** In every seventh seed, an executor that was taken over still reads a customer's keys, and is a pass ahead of its successor. */
    final boolean readsAhead;

    /** In two of five seeds whole customers migrate too. */
    final boolean migratesCustomers;

    /** Once a store has gone back in time, it may refuse commands that it would otherwise have to obey. */
    boolean hasRolledBack;

    final List<String> story = new ArrayList<>();
    final Tally tally = new Tally();
    final StoreRules rules;
    private final long seed;
    private final boolean keepsStory;
    private Profile profile;

    World(long seed, Optional<Bug> bug, boolean keepsStory) {
        this.seed = seed;
        this.losesAnswers = bug.map(LostAnswers.BUGS::contains).orElse(seed % 2 == 1);
        this.hasPolicies = seed % 4 == 0;
        this.parks = seed % 3 != 1;

        this.endsWithItemRollback = seed % 5 < 2;
        this.endsWithStoreRollback =
                seed % 5 == 2 && bug.map(WholeStoreRollback.BUGS::contains).orElse(true);
        this.endsWithErasure = seed % 5 == 3 && bug.isEmpty();
        this.hasSlowHandovers = seed % 7 == 0;
        this.handsOverDuringFreeze = seed % 7 == 1;
        this.readsAhead = seed % 7 == 2;
        this.refreshes = bug.map(Bug.REFRESH_WITHOUT_TOKEN::equals).orElse(true);
        this.looksUp = bug.map(ModelLookUps.BUGS::contains).orElse(true);
        this.migratesCustomers = bug.map(CustomerCalls.BUGS::contains).orElse(seed % 13 < 5);
        this.retires = bug.map(Retirer.BUGS::contains).orElse(seed % 11 < 3);
        this.transacts = bug.map(Transactions.BUGS::contains).orElse(seed % 11 < 4);
        this.transfers = bug.map(Bug.JOINT_WRITES_NOT_CHECKED::equals).orElse(seed % 4 == 1);
        this.forgets =
                retires || transacts || bug.filter(Sweeper.BUGS::contains).isPresent();
        this.dice = new Dice(seed);
        this.keepsStory = keepsStory;
        this.rules = new StoreRules(bug);
        this.profile = Profile.draw(dice);
    }

    /** Returns when the backup for the {@link ItemRollback} is taken. It draws from other dice, so that it changes nothing else of the seed. */
    long backUpMicros(long maxMicros) {
        return separateDice().between(0, maxMicros);
    }

    /** Returns dice whose use changes nothing else of the seed. */
    Dice separateDice() {
        return new Dice(~seed);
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
