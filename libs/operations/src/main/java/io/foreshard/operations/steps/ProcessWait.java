package io.foreshard.operations.steps;

import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.controlplane.members.Membership;
import io.foreshard.core.Region;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Lets a step wait until processes have gone, or have done something. For one thread; calls block. */
record ProcessWait(Servers servers, Consumer<String> onWait) {

    /** A sidecar's lease lasts five seconds, and an etcd that has just started adds its election timeout to every lease. */
    private static final Duration LEASE_MARGIN = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofMillis(200);

    /** A region that is cut off shows no process. That is expected only of a deployment that is stopped as a whole. */
    Optional<String> silentRegions() {
        Set<String> heard = new KeyRuleRegister(servers.etcd()).countByRegion().keySet();
        List<String> silent = servers.configuration().sidecars().keySet().stream()
                .map(Region::name)
                .filter(region -> !heard.contains(region))
                .toList();
        boolean isStopped = heard.isEmpty() && Membership.list(servers.etcd()).isEmpty();
        return isStopped || silent.isEmpty()
                ? Optional.empty()
                : Optional.of("no sidecar of " + String.join(", ", silent)
                        + " is in contact with etcd, so one of an earlier release may be running there;"
                        + " start or reconnect one, or stop all processes");
    }

    /** Returns the obstacle if it outlasts the leases. A process that was killed, or is in a backup of etcd, shows until its lease ends. */
    Optional<String> await(Supplier<Optional<String>> obstacle) {
        return await(servers.configuration().executor().leaseTimeToLive(), obstacle);
    }

    Optional<String> await(Duration expected, Supplier<Optional<String>> obstacle) {
        Duration timeout = expected.plus(LEASE_MARGIN);
        long deadline = System.nanoTime() + timeout.toNanos();
        Optional<String> found = obstacle.get();
        found.ifPresent(why -> onWait.accept("for up to " + timeout.toSeconds() + " s: " + why));
        while (found.isPresent() && System.nanoTime() - deadline <= 0) {
            try {
                Thread.sleep(POLL.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw OperationException.unavailable("interrupted; run foreshard init again", e);
            }
            found = obstacle.get();
        }
        return found;
    }
}
