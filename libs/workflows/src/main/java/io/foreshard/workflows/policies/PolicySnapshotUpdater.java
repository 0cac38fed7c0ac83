package io.foreshard.workflows.policies;

import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.partitions.StoreGate;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.workflows.recovery.StoreGuard;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Has the snapshot of one store updated when the policies or the store's server have changed. Most rounds ask no server. Belongs to its task. */
public final class PolicySnapshotUpdater {
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Backoff RETRIES = Backoff.doubling(INTERVAL, Duration.ofSeconds(2));

    /** This finds what no process reports, such as key rules that a sidecar has changed just before its end. */
    private static final Duration COMPARE_EVERY = Duration.ofSeconds(10);

    private final PolicySnapshotWriter writer;
    private final PolicyFollower follower;
    private final StoreGuard guard;
    private final Ticker ticker;
    private @Nullable Compared compared;
    private long compareAtNanos;

    private record Compared(long revision, Optional<String> server, Optional<PartitionId> initializedAs) {}

    public PolicySnapshotUpdater(
            PolicySnapshotWriter writer, PolicyFollower follower, StoreGuard guard, Ticker ticker) {
        this.writer = writer;
        this.follower = follower;
        this.guard = guard;
        this.ticker = ticker;
    }

    public Task task(PolicySnapshotWriter.IfAbsent ifAbsent) {
        PartitionId partition = guard.store().id();
        return Task.every("policy-snapshot-" + partition, INTERVAL, () -> runRound(ifAbsent))
                .when(() -> follower.hasAcknowledged() && follower.stored().complete())
                .backingOff(RETRIES)
                .failureMeans(
                        "partition '" + partition + "' does not get the latest policies and key rules at present");
    }

    private void runRound(PolicySnapshotWriter.IfAbsent ifAbsent) throws InterruptedException {
        StoredPolicies stored = follower.stored();
        Optional<StoreProof> proof = guard.options().gate().flatMap(StoreGate::admitted);
        Compared present =
                new Compared(stored.revision(), proof.map(StoreProof::server), proof.flatMap(StoreProof::partition));
        if (present.equals(compared) && ticker.nanos() - compareAtNanos < 0) {
            return;
        }
        writer.offer(stored);
        if (writer.update(guard.store(), ifAbsent)) {
            compared = present;
            compareAtNanos = ticker.nanos() + COMPARE_EVERY.toNanos();
        }
    }
}
