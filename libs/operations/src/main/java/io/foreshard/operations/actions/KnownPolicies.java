package io.foreshard.operations.actions;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.members.Election;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.PublishedPolicies;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.workflows.policies.PolicyTopic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;

/** Reads and changes the placement policies, which etcd and their topic both hold. Thread-safe; calls block. */
public final class KnownPolicies {

    /** A command that is killed keeps the others waiting for this long. */
    private static final Duration TURN_LEASE = Duration.ofSeconds(15);

    private static final Duration MAX_WAIT_FOR_TURN = Duration.ofMinutes(1);
    private static final Duration TURN_POLL = Duration.ofMillis(100);

    private final Servers servers;
    private final PolicyTopic topic;

    /**
     * The newest policies that either server has.
     *
     * @param byId the policies that are set, by name
     * @param unreadable a line for each record that no process can use
     * @param lacksStep whether {@code foreshard init} has yet to convert etcd, and may report policies that are lost
     * @param unread why one of the two servers was not read
     */
    public record Content(
            SortedMap<String, PlacementPolicy> byId, List<String> unreadable, boolean lacksStep, List<String> unread) {

        /** Returns the policies as the processes apply them. */
        public PolicySet toPolicySet() {
            PolicySet policies = new PolicySet();
            policies.replaceAll(
                    byId.values().stream().map(PoliciesInForce::toPolicy).toList());
            return policies;
        }

        /** Returns a line for each reason why there may be other policies than these. */
        public List<String> doubts() {
            return unread.stream()
                    .map(why -> "there may be newer policies: " + why)
                    .map(VisibleText::of)
                    .toList();
        }
    }

    /** The names of the policies whose newest version a server lacks. */
    public record Gaps(List<String> inEtcd, List<String> inTopic) {}

    private record Copies(StoredPolicies stored, PublishedPolicies published) {

        PolicyVersions newest() {
            return stored.versions().importing(published);
        }

        Gaps gaps() {
            return new Gaps(names(newest().newerThan(stored.versions())), names(published.lacking(newest())));
        }

        private static List<String> names(List<PolicyVersion> versions) {
            return versions.stream().map(PolicyVersion::name).toList();
        }
    }

    public KnownPolicies(Servers servers) {
        this.servers = servers;
        this.topic = servers.keep(new PolicyTopic(servers.configuration().kafka(), servers.from()));
    }

    /** @throws OperationException if neither server can give all policies */
    public Content read() {
        List<String> unread = new ArrayList<>();
        StoredPolicies stored = StoredPolicies.NOTHING;
        try {
            stored = register().read();
        } catch (ControlPlaneException e) {
            unread.add(String.valueOf(e.getMessage()));
        }
        PolicyTopic.Content published = new PolicyTopic.Content(new PublishedPolicies(), List.of());
        try {
            published = readTopic();
        } catch (KafkaException e) {
            unread.add(String.valueOf(e.getMessage()));
            if (!stored.complete()) {
                throw OperationException.unavailable(String.join("; ", unread), e);
            }
        }
        PolicyVersions newest = stored.versions().importing(published.policies());
        return new Content(PolicyJson.parseAll(newest), published.unreadable(), stored.lacksStep(), unread);
    }

    /**
     * Changes policies in both servers. Commands take turns, so that each decides by the result of the one before. The topic comes first, so that the planner has
     * every version that etcd has.
     *
     * @param decision gets the present policies, and returns the changed ones by name, with empty for a removal. It refuses by throwing
     * @return the revision that the processes have to obey
     */
    public long change(Function<Content, Map<String, Optional<PlacementPolicy>>> decision) {
        boolean hasBegun = false;
        try (SessionLease lease = new SessionLease(servers.etcd(), TURN_LEASE, TURN_LEASE.dividedBy(5)).start()) {
            Election turn = awaitTurn(lease);
            StoredPolicies stored = register().read();
            PolicyTopic.Content published = readTopic();
            Copies copies = new Copies(stored, published.policies());
            PolicyVersions before = copies.newest();
            List<PolicyVersion> next = new ArrayList<>();
            decision.apply(new Content(
                            PolicyJson.parseAll(before), published.unreadable(), stored.lacksStep(), List.of()))
                    .forEach((name, policy) -> next.add(
                            before.change(name, policy.map(PolicyJson::text).orElse(null), Instant.now())));
            // The versions have their times now, so a write that is late from here on loses against a later change.
            if (turn.term().isEmpty()) {
                throw OperationException.refused(
                        "nothing was changed: etcd did not answer in time, so repeat the command");
            }
            hasBegun = true;
            return write(copies, before.with(next));
        } catch (ControlPlaneException | KafkaException e) {
            throw OperationException.unavailable(
                    (hasBegun ? "the change may have been made, so repeat it: " : "nothing was changed: ")
                            + e.getMessage(),
                    e);
        }
    }

    /** The turn ends with the lease. */
    private Election awaitTurn(SessionLease lease) {
        Election turn = new Election(servers.etcd(), lease, "policy-change", "a command");
        long deadline = System.nanoTime() + MAX_WAIT_FOR_TURN.toNanos();
        while (!turn.campaign()) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                throw OperationException.refused("nothing was changed: other commands are changing the policies");
            }
            LockSupport.parkNanos(TURN_POLL.toNanos());
        }
        return turn;
    }

    public Gaps gaps() {
        return readBoth().gaps();
    }

    /** Gives each server what only the other one has, and returns what that was. */
    public Gaps repair() {
        Copies copies = readBoth();
        var _ = write(copies, copies.newest());
        return copies.gaps();
    }

    private Copies readBoth() {
        StoredPolicies stored = register().read();
        return new Copies(stored, readTopic().policies());
    }

    private PolicyTopic.Content readTopic() {
        servers.brokers().requireListening();
        return topic.read();
    }

    private long write(Copies copies, PolicyVersions versions) {
        topic.publish(copies.published().lacking(versions));
        return register().store(copies.stored(), versions, true).revision();
    }

    private PolicyRegister register() {
        return new PolicyRegister(servers.etcd());
    }
}
