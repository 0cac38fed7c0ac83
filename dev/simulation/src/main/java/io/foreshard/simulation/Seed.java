package io.foreshard.simulation;

import java.util.List;
import java.util.Optional;

/** Runs one seed: single-threaded, and the same every time. Stateless. */
final class Seed {

    private static final long TURMOIL_MICROS = 8_000_000;
    private static final long SETTLING_MICROS = 60_000_000;
    private static final long SILENCE_MICROS = 7_000_000;

    private Seed() {}

    /**
     * What came of it.
     *
     * @param violation the invariant that broke, if one did
     * @param story what happened, if it was asked for
     * @param trace a digest of everything that happened, the same whenever the seed is run
     */
    record Outcome(long seed, Optional<String> violation, List<String> story, Tally tally, long trace) {}

    static Outcome run(long seed, Optional<Bug> bug, boolean kept) {
        World world = new World(seed, bug, kept);
        Cluster cluster = new Cluster(world);
        Optional<String> violation = Optional.empty();
        try {
            run(world, cluster);
        } catch (Violation e) {
            violation = Optional.of(String.valueOf(e.getMessage()));
            world.log(() -> "VIOLATION: " + e.getMessage());
        }
        world.tally.seeds = 1;
        world.tally.events = world.scheduler.happened();
        long trace = world.dice.nextLong() ^ world.scheduler.nowMicros();
        return new Outcome(seed, violation, world.story, world.tally, trace);
    }

    private static void run(World world, Cluster cluster) {
        world.log(() -> "faults: " + world.profile());
        if (world.losesAnswers) {
            new LostAnswers(world, world.separateDice()).run();
        }
        if (world.hasPolicies) {
            ModelSnapshots.run(world, world.separateDice());
        }
        cluster.start();
        ItemRollback rollback = new ItemRollback(cluster);
        WholeStoreRollback storeRollback = new WholeStoreRollback(cluster);
        if (world.endsWithStoreRollback) {
            cluster.invariants.add(storeRollback::requireNoAlarm);
        }
        runUntil(world, cluster, world.backUpMicros(TURMOIL_MICROS));
        rollback.backUp();
        storeRollback.backUp();
        runUntil(world, cluster, TURMOIL_MICROS);
        cluster.calm();
        // Otherwise nothing would be left for a retirement that meets a restore.
        cluster.retirers.forEach(retirer -> retirer.beginNewOnes(world.dice.chance(0.5)));
        // What is still under way may come late, but must not do harm.
        runUntil(world, cluster, TURMOIL_MICROS + SILENCE_MICROS);
        cluster.retirers.forEach(retirer -> retirer.beginNewOnes(false));
        long limit = TURMOIL_MICROS + SETTLING_MICROS;
        while (!cluster.isQuiet() && world.scheduler.step(limit)) {
            cluster.invariants.check();
        }
        if (!cluster.isQuiet()) {
            throw new Violation("every migration ends, and nothing stays frozen for ever", cluster.unfinished());
        }
        cluster.invariants.checkEnd();
        if (world.endsWithItemRollback) {
            rollback.run();
        } else if (world.endsWithStoreRollback) {
            storeRollback.run();
        } else if (world.endsWithErasure && world.migratesCustomers) {
            new LateErasure(cluster).run();
        }
    }

    private static void runUntil(World world, Cluster cluster, long untilMicros) {
        while (world.scheduler.step(untilMicros)) {
            cluster.invariants.check();
        }
    }
}
