package io.foreshard.operations.actions;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.PolicyAcks;
import io.foreshard.controlplane.controls.PolicyAcks.Ack;
import io.foreshard.controlplane.controls.PolicyAcks.Roll;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.Servers;
import io.foreshard.runtime.ClosedPorts;
import io.foreshard.workflows.policies.TableGroupFence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Finds out whether every executor, every sidecar, every snapshot in a store and every fence of a table group obeys a revision of the policies. Thread-safe; calls block. */
public final class PolicyConfirmation {

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration CATCHING_UP = Duration.ofSeconds(5);

    private final Servers servers;
    private final PolicyAcks acks;
    private final PolicySnapshotConfirmation snapshots;

    public PolicyConfirmation(Servers servers) {
        this.servers = servers;
        this.acks = new PolicyAcks(servers.etcd());
        this.snapshots = new PolicySnapshotConfirmation(servers);
    }

    /**
     * Waits until all obey the revision. While no executor runs, it writes the fences itself.
     *
     * @return a line for each process, fence or snapshot that has not confirmed the revision in time
     */
    public List<String> await(long revision, Duration timeout) throws InterruptedException {
        long helpFromNanos = System.nanoTime() + Math.min(CATCHING_UP.toNanos(), timeout.toNanos() / 2);
        return until(() -> attempt(revision, helpFromNanos), timeout);
    }

    /** Describes the processes of release 0.6 that may be running. */
    public List<String> processesOfEarlierRelease() {
        return acks.ofEarlierRelease().stream()
                .filter(ack -> !hasEnded(ack))
                .map(ack -> ack.participant().describe())
                .toList();
    }

    @FunctionalInterface
    private interface Look {
        List<String> missing() throws InterruptedException;
    }

    private static List<String> until(Look look, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            List<String> missing = look.missing();
            if (missing.isEmpty() || System.nanoTime() - deadline >= 0) {
                return missing;
            }
            TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
        }
    }

    /** Executors get some time to write the snapshots first, because this host need not reach the stores. */
    private List<String> missingSnapshots(long revision, long helpFromNanos) throws InterruptedException {
        if (executorsIn(acks.roll()).isEmpty()) {
            snapshots.findUnrecorded();
            return snapshots.write(revision);
        }
        return System.nanoTime() - helpFromNanos < 0 ? snapshots.missing(revision) : snapshots.write(revision);
    }

    private static List<Ack> executorsIn(Roll roll) {
        return roll.leased().stream()
                .filter(ack -> ack.participant().isExecutor())
                .toList();
    }

    /** The stores can take long, so the processes are asked after them. */
    private List<String> attempt(long revision, long helpFromNanos) throws InterruptedException {
        try {
            List<String> stores = missingSnapshots(revision, helpFromNanos);
            Roll roll = acks.roll();
            roll.lapsed().stream().filter(PolicyConfirmation::hasEnded).forEach(acks::forget);
            List<String> missing = new ArrayList<>(missingProcesses(roll, revision));
            List<Ack> executors = executorsIn(roll);
            List<TableGroupFence> fences = fences();
            executors.forEach(executor -> missing.addAll(missingFences(executor, fences)));
            if (executors.isEmpty() && !fences.isEmpty()) {
                missing.addAll(write(fences));
            }
            missing.addAll(stores);
            return List.copyOf(missing);
        } catch (ControlPlaneException e) {
            return List.of("what the processes obey is not known: " + e.getMessage());
        }
    }

    /** Returns a line for each process or snapshot that has not confirmed the revision, and changes nothing. */
    public List<String> missingProcesses(long revision) {
        return Stream.concat(missingProcesses(acks.roll(), revision).stream(), snapshots.missing(revision).stream())
                .toList();
    }

    private static List<String> missingProcesses(Roll roll, long revision) {
        List<String> missing = new ArrayList<>();
        roll.unacknowledged()
                .forEach(process ->
                        missing.add(process + " has confirmed no policies: it is starting, or cannot read them"));
        missing.addAll(lagging(roll, revision));
        return missing;
    }

    /** Returns a line for each process that is known to obey earlier policies than those in etcd, and does not catch up within seconds. */
    public static List<String> lagging(EtcdClient etcd) throws InterruptedException {
        long revision = new PolicyRegister(etcd).revision();
        return until(() -> lagging(new PolicyAcks(etcd).roll(), revision), CATCHING_UP);
    }

    private static List<String> lagging(Roll roll, long revision) {
        List<String> missing = new ArrayList<>();
        roll.leased().stream()
                .filter(ack -> ack.revision() < revision)
                .forEach(ack -> missing.add(behind(ack, revision)));
        roll.lapsed().stream()
                .filter(ack -> ack.revision() < revision && !hasEnded(ack))
                .forEach(ack -> missing.add(behind(ack, revision)
                        + ", and has lost contact with etcd; if it has ended, run: foreshard policy forget "
                        + ack.participant().address().orElseThrow().host()));
        return missing;
    }

    private static String behind(Ack ack, long revision) {
        return ack.participant().describe() + " has confirmed revision " + ack.revision() + ", not " + revision;
    }

    /** Only on its own host can a sidecar that was killed be distinguished from one that is cut off. */
    private static boolean hasEnded(Ack ack) {
        return ack.participant()
                .address()
                .filter(at -> at.isOnThisHost() && ClosedPorts.refusesConnections(at.bindAddress(), at.port()))
                .isPresent();
    }

    /** Takes the operator's word that those sidecars of a host have ended that hold no lease, or that the server of a partition has, and returns them. */
    public List<String> forget(String host) {
        List<Ack> ended = acks.roll().lapsed().stream()
                .filter(ack -> ack.participant()
                        .address()
                        .filter(at -> at.host().equals(host))
                        .isPresent())
                .toList();
        ended.forEach(acks::forget);
        // A host may have the name of a partition, and the word about its sidecars says nothing about that store.
        return ended.isEmpty()
                ? snapshots.forget(host)
                : ended.stream().map(ack -> ack.participant().describe()).toList();
    }

    private List<TableGroupFence> fences() {
        Set<String> groups = new ShardMap(servers.etcd())
                .rule()
                .map(rule -> rule.tableGroups().keySet())
                .orElse(Set.of());
        return groups.stream()
                .flatMap(group -> servers.configuration().partitions().keySet().stream()
                        .filter(partition -> servers.store(partition).tables().isPresent())
                        .map(partition -> new TableGroupFence(partition, group)))
                .toList();
    }

    /** Every executor has to confirm a fence, because a late write of any of them would put older policies back. */
    private static List<String> missingFences(Ack executor, List<TableGroupFence> fences) {
        return fences.stream()
                .filter(fence -> !executor.fences().contains(fence.name()))
                .map(fence -> executor.participant().describe() + " has not written the fence of " + fence.name())
                .toList();
    }

    private List<String> write(List<TableGroupFence> fences) {
        PolicyRegister register = new PolicyRegister(servers.etcd());
        StoredPolicies stored = register.read();
        if (stored.lacksStep()) {
            return List.of("the fences of table groups are not written until foreshard init has taken its steps");
        }
        PolicySet policies = new PolicySet();
        policies.replaceAll(PolicyJson.parseAll(stored.versions()).values().stream()
                .map(PoliciesInForce::toPolicy)
                .toList());
        List<String> missing = new ArrayList<>();
        for (TableGroupFence fence : fences) {
            try {
                fence.write(
                        servers.store(fence.partition()).tables().orElseThrow(),
                        policies,
                        new AllowedHomes(servers.topology()));
            } catch (StoreException e) {
                missing.add("the fence of " + fence.name() + " was not written: " + e.getMessage());
            }
        }
        if (register.revision() != stored.revision()) {
            missing.add("the policies changed again while the fences of table groups were written");
        }
        return List.copyOf(missing);
    }
}
