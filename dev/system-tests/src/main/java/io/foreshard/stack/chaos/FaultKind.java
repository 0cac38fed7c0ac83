package io.foreshard.stack.chaos;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** What is done to the system, to what, and for how long. */
enum FaultKind {
    EXECUTOR_KILL(Action.KILL, Target.EXECUTOR, 500, 3_000),
    /** Longer than the lease of the executors: a successor has taken over when it wakes up. */
    EXECUTOR_PAUSE(Action.PAUSE, Target.EXECUTOR, ChaosPlan.LEASE_MILLIS + 1_000, ChaosPlan.LEASE_MILLIS + 3_000),
    SIDECAR_KILL(Action.KILL, Target.SIDECAR, 500, 2_000),
    SIDECAR_PAUSE(Action.PAUSE, Target.SIDECAR, 3_000, 7_000),
    ETCD_LEADER_KILL(Action.KILL, Target.ETCD_LEADER, 1_000, 4_000),
    ETCD_LEADER_PAUSE(Action.PAUSE, Target.ETCD_LEADER, 2_000, 5_000),
    STORE_KILL(Action.KILL, Target.STORE, 500, 3_000),
    STORE_PAUSE(Action.PAUSE, Target.STORE, 2_000, 6_000),
    CACHE_KILL(Action.KILL, Target.CACHE, 500, 3_000),
    KAFKA_KILL(Action.KILL, Target.KAFKA, 500, 3_000),
    /** Kafka refuses the user of all services: longer than a session lasts without another login. */
    KAFKA_USER_REVOKED(Action.REVOKE_LOGIN, Target.KAFKA, 4_000, 8_000),
    /** Every packet of one way from a region to a server is lost. */
    LINK_CUT(Action.CUT, Target.LINK, 2_000, 6_000),
    /** Every connection of one way ends, and new ones are refused. */
    LINK_RESET(Action.RESET, Target.LINK, 1_000, 4_000),
    /** Connections to the stores of other regions are reset again and again, and the last request of each arrives afterwards. */
    LINK_LATE(Action.DELIVER_LATE, Target.STORE_LINKS, 4_000, 8_000),
    LINK_SLOW(Action.SLOW, Target.LINK, 3_000, 8_000),
    /** All links between the regions. */
    REGIONS_CUT(Action.CUT, Target.REGIONS, 2_000, 5_000),
    /** One member does not answer, and the others do not need it. */
    ETCD_FOLLOWER_PAUSE(Action.PAUSE, Target.ETCD_FOLLOWER, 4_000, 10_000),
    /** Out of space: etcd refuses what needs more of it. */
    ETCD_FULL(Action.FILL_ETCD, Target.ETCD, 2_000, 6_000),
    /** A Redis partition at its memory limit. */
    STORE_FULL(Action.FILL_REDIS, Target.REDIS_STORE, 2_000, 6_000),
    CACHE_FULL(Action.FILL_REDIS, Target.CACHE, 2_000, 6_000),
    /** The primary dies, and its standby takes over. */
    STORE_FAILOVER(Action.FAIL_OVER, Target.REPLICATED_STORE, 0, 0),
    /** The clock of a sidecar is some seconds ahead or behind. */
    CLOCK_JUMP(Action.CHANGE_CLOCK, Target.SIDECAR, 3_000, 8_000),
    /** Every service once, in the documented order. */
    ROLLING_RESTART(Action.RESTART_ALL, Target.SERVICES, 0, 0);

    private final Action action;
    private final Target target;
    private final long minMillis;
    private final long maxMillis;

    FaultKind(Action action, Target target, long minMillis, long maxMillis) {
        this.action = action;
        this.target = target;
        this.minMillis = minMillis;
        this.maxMillis = maxMillis;
    }

    /** What happens to the target. */
    enum Action {
        /** SIGKILL, and a restart at the end. */
        KILL,
        /** SIGSTOP, and SIGCONT at the end. */
        PAUSE,
        CUT,
        RESET,
        DELIVER_LATE,
        SLOW,
        /** Up to the quota; then compacted, defragmented and disarmed. */
        FILL_ETCD,
        /** {@code maxmemory} below what is in use. */
        FILL_REDIS,
        FAIL_OVER,
        REVOKE_LOGIN,
        CHANGE_CLOCK,
        /** SIGTERM, and the next one when it is ready again. */
        RESTART_ALL
    }

    /** What it happens to. */
    enum Target {
        EXECUTOR,
        SIDECAR,
        ETCD_LEADER,
        ETCD_FOLLOWER,
        /** All members. */
        ETCD,
        STORE,
        REDIS_STORE,
        /** With a standby. */
        REPLICATED_STORE,
        CACHE,
        KAFKA,
        LINK,
        /** All ways from a region to the store of another. */
        STORE_LINKS,
        REGIONS,
        /** All executors and sidecars. */
        SERVICES;

        boolean isEtcd() {
            return this == ETCD_LEADER || this == ETCD_FOLLOWER || this == ETCD;
        }
    }

    Action action() {
        return action;
    }

    Target target() {
        return target;
    }

    /** @param share 0 to 1 of the way from the shortest to the longest */
    Duration duration(double share) {
        return Duration.ofMillis(Math.round(minMillis + share * (maxMillis - minMillis)));
    }

    /** As options and reports name it, e.g. {@code executor-kill}. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @throws IllegalArgumentException listing those there are, if there is none of this label */
    static FaultKind parse(String label) {
        return Arrays.stream(values())
                .filter(kind -> kind.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("fault '" + label + "': expected "
                        + Arrays.stream(values()).map(FaultKind::label).collect(Collectors.joining(", "))));
    }
}
