package io.foreshard.stack.chaos;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;

/** A rough estimate of how long a run takes until its verdict, on a machine with cores to spare and on two busy ones. Immutable. */
record ExpectedDuration(Duration shortest, Duration longest) {

    /** Starting a JVM under load takes this long, and that dominates a run. */
    private static final Duration FAST_START = Duration.ofSeconds(8);

    private static final Duration SLOW_START = Duration.ofSeconds(70);

    /** The start of the stack, the lagging failover and the final checks together take about as long as this many starts. */
    private static final int STARTS_AROUND_FAULTS = 5;

    private static final int SERVICES = 4;

    static ExpectedDuration of(ChaosPlan plan) {
        return new ExpectedDuration(total(plan, FAST_START), total(plan, SLOW_START));
    }

    static ExpectedDuration ofGameDay(int outages) {
        return new ExpectedDuration(Duration.ofSeconds(60 + 90L * outages), Duration.ofSeconds(180 + 180L * outages));
    }

    private static Duration total(ChaosPlan plan, Duration start) {
        Duration faults = Collections.max(List.of(plan.length(), endOf(plan.faults(), start)));
        return faults.plus(start.multipliedBy(STARTS_AROUND_FAULTS));
    }

    /** Plays the schedule through, in which a fault that is due waits for a free thread. Waiting for another fault's target is left out. */
    static Duration endOf(List<PlannedFault> faults, Duration start) {
        PriorityQueue<Duration> freeAt =
                new PriorityQueue<>(Collections.nCopies(ChaosRun.FAULTS_AT_ONCE, Duration.ZERO));
        for (PlannedFault fault : faults) {
            Duration begin = Collections.max(List.of(fault.at(), freeAt.remove()));
            freeAt.add(begin.plus(fault.duration()).plus(start.multipliedBy(startsOf(fault.kind()))));
        }
        return Collections.max(freeAt);
    }

    /** Filling etcd and building a new standby each take about as long as a start. */
    private static int startsOf(FaultKind kind) {
        return switch (kind) {
            case ROLLING_RESTART -> SERVICES;
            case EXECUTOR_KILL, SIDECAR_KILL, KAFKA_KILL, STORE_FAILOVER, ETCD_FULL -> 1;
            default -> 0;
        };
    }

    String inWords() {
        return "Expect the verdict in about " + roundedUp(shortest) + " min, or in " + roundedUp(longest)
                + " min on two busy cores.";
    }

    private static long roundedUp(Duration time) {
        return time.plusMinutes(1).minusNanos(1).toMinutes();
    }
}
