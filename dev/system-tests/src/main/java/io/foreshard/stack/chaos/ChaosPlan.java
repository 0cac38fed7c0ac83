package io.foreshard.stack.chaos;

import io.foreshard.core.Region;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import io.foreshard.stack.shop.Shop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What one run consists of. Immutable.
 *
 * @param length while faults happen
 * @param rounds how often each kind of fault happens
 * @param clients connections that write and read all the time
 * @param tables whether the rows of a shop's customers migrate as well
 */
record ChaosPlan(
        Path runFolder, Duration length, long seed, List<FaultKind> kinds, int rounds, int clients, boolean tables) {

    /** The lease is shorter than the shipped one, so that it expires during a pause of an executor, and a short run sees a takeover. */
    static final long LEASE_MILLIS = 3_000;

    /** What a bounded read may be old. */
    static final Duration STALENESS_BOUND = Duration.ofSeconds(5);

    /** A kill costs the restart of a JVM, of which a small machine does one in a few seconds. */
    private static final Duration SPACING = Duration.ofMillis(6_500);

    private static final Region NEAR = new Region("us-east");
    private static final Region FAR = new Region("eu-west");
    private static final Duration ROUND_TRIP = Duration.ofMillis(12);
    private static final int CLIENTS = 16;

    /** Several times what a run leaves in etcd, and little enough to fill it in seconds. */
    private static final long ETCD_QUOTA = 48 << 20;

    /** A megabyte through etcd's HTTP gateway can take a second of a busy machine, and a run of less than a minute needs little room. */
    private static final long ETCD_QUOTA_OF_SHORT_RUN = 16 << 20;

    /** Each of these kinds of fault as often as the time allows, but for those of Redis partitions where tables leave no room for one. */
    static ChaosPlan of(Path runFolder, Duration length, long seed, List<FaultKind> wanted, boolean tables) {
        List<FaultKind> kinds = wanted.stream()
                .filter(kind -> !tables || kind.target() != FaultKind.Target.REDIS_STORE)
                .toList();
        long room = length.minus(FaultSchedule.QUIET.multipliedBy(2)).toMillis();
        int rounds = (int) Math.max(1, room / (SPACING.toMillis() * kinds.size()));
        return new ChaosPlan(runFolder, length, seed, kinds, rounds, CLIENTS, tables);
    }

    List<PlannedFault> faults() {
        return FaultSchedule.of(seed, kinds, rounds, length);
    }

    /** Two regions, a PostgreSQL and a Redis, or for tables two PostgreSQL; etcd with three members; migrations that end within seconds. */
    StackOptions stack() {
        return StackOptions.defaults(runFolder).with(stack -> {
            stack.regions = List.of(NEAR, FAR);
            stack.roundTrips = Map.of(NEAR, Map.of(FAR, ROUND_TRIP));
            stack.store = tables ? StoreKind.POSTGRES : StoreKind.MIXED;
            stack.standbys = true;
            stack.kafkaLogin = true;
            stack.kafkaReauthentication = kinds.contains(FaultKind.KAFKA_USER_REVOKED);
            stack.flink = FlinkMode.NONE;
            stack.etcdMembers = 3;
            long quota = length.toMinutes() == 0 ? ETCD_QUOTA_OF_SHORT_RUN : ETCD_QUOTA;
            stack.etcdFlags = Map.of("quota-backend-bytes", Long.toString(quota));
            stack.sidecarProgram = SidecarWithJumpingClock.class.getName();
            stack.settings.putAll(tables ? Shop.SETTINGS : Map.of());
            stack.settings.put("controlGroup.share", "0");
            stack.settings.put("shardMap.forgetAfter", "1m");
            stack.settings.put("executor.leaseTimeToLive", LEASE_MILLIS + "ms");
            // Long enough for records to be parked.
            stack.settings.put("executor.cooldown", "4s");
            stack.settings.put("executor.migrationDeadline", "30s");
            // The logs are cached because of this pattern, and the other keys only after READONLY.
            stack.settings.put("sidecar.boundedKeys", "log-*");
            stack.settings.put("sidecar.stalenessBound", STALENESS_BOUND.toMillis() + "ms");
        });
    }
}
