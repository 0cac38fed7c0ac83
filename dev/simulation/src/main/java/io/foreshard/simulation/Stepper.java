package io.foreshard.simulation;

/** A task in {@link ModelSnapshots}. It makes one call per step, may stall between any two, and begins again unless a step names the next one. Mutable. */
abstract class Stepper {

    private static final double STALL_CHANCE = 0.02;

    final ModelPolicyServers servers;
    private Runnable next = this::begin;
    private long asleepUntil;

    Stepper(ModelPolicyServers servers) {
        this.servers = servers;
    }

    abstract void begin();

    final void then(Runnable step) {
        next = step;
    }

    final void sleep(long steps) {
        asleepUntil = Math.max(asleepUntil, servers.now + steps);
    }

    final void step() {
        if (servers.now >= asleepUntil) {
            Runnable present = next;
            next = this::begin;
            present.run();
            if (servers.dice.chance(STALL_CHANCE)) {
                sleep(servers.dice.between(0, 3 * ModelPolicyServers.READ_LEASE_STEPS));
            }
        }
    }
}
