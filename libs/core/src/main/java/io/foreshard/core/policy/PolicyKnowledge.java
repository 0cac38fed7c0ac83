package io.foreshard.core.policy;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * What an executor or a sidecar knows of the policies. It decides which policies apply, whether they may be trusted, and which revision the process may confirm.
 * A driver reports every answer of etcd, of the topic and of the stores' snapshots, in any order. It has the process obey the {@link #policies} of the next
 * state before it uses any other answer of that state. Immutable.
 */
public final class PolicyKnowledge {

    /** Says what a starting sidecar needs of the snapshots in its region's stores. */
    public enum SnapshotUse {
        NONE,
        /** The sidecar has reached etcd and writes an acknowledgement, so it needs no read lease. The snapshot only stands in for the topic. */
        STAND_IN,
        READ_LEASE
    }

    /** Something that has happened since the process started. None of these is ever taken back. */
    private enum Milestone {
        ETCD_TRIED,
        ETCD_READ,
        TOPIC_TRIED,
        TOPIC_READ,
        POLICIES_APPLY,
        /** The policies have included all those of etcd or of the topic, so they do not rest on a snapshot alone. */
        CONFIRMED_BY_SERVER,
        /** The process has known every policy of an etcd that had all steps, so it misses none if etcd returns to an earlier state. */
        MATCHED_ETCD,
        ACKNOWLEDGED,
        USES_READ_LEASE
    }

    private final boolean isExecutor;
    private final StoredPolicies stored;
    private final PolicyVersions fromServers;
    private final PolicyVersions newest;
    private final Set<Milestone> reached;

    private PolicyKnowledge(
            boolean isExecutor,
            StoredPolicies stored,
            PolicyVersions fromServers,
            PolicyVersions newest,
            Set<Milestone> milestones) {
        this.isExecutor = isExecutor;
        this.stored = stored;
        this.fromServers = fromServers;
        this.newest = newest;
        this.reached = milestones;
        if (!stored.lacksStep()) {
            reached.addAll(milestonesWithAllSteps());
        }
    }

    public static PolicyKnowledge ofSidecar() {
        return initial(false);
    }

    public static PolicyKnowledge ofExecutor() {
        return initial(true);
    }

    private static PolicyKnowledge initial(boolean isExecutor) {
        return new PolicyKnowledge(
                isExecutor,
                StoredPolicies.NOTHING,
                PolicyVersions.NONE,
                PolicyVersions.NONE,
                EnumSet.noneOf(Milestone.class));
    }

    /** Returns what follows unless etcd has shown that it lacks a step. */
    private Set<Milestone> milestonesWithAllSteps() {
        Set<Milestone> following = EnumSet.noneOf(Milestone.class);
        boolean hasWholeList = stored.complete() || has(Milestone.TOPIC_READ);
        if (hasWholeList) {
            following.add(Milestone.CONFIRMED_BY_SERVER);
        }
        if ((hasWholeList || has(Milestone.CONFIRMED_BY_SERVER)) && has(Milestone.ETCD_READ)) {
            following.add(Milestone.MATCHED_ETCD);
        }
        // Either server may have lost its data, so both are asked first. A sidecar starts with one answer; an executor
        // needs both servers anyway.
        boolean hasAnswers = isExecutor ? has(Milestone.ETCD_READ) && has(Milestone.TOPIC_READ) : hasWholeList;
        if (hasAnswers && has(Milestone.ETCD_TRIED) && has(Milestone.TOPIC_TRIED)) {
            following.add(Milestone.POLICIES_APPLY);
        }
        return following;
    }

    public PolicyKnowledge afterEtcdRead(StoredPolicies read) {
        return learning(read, read.versions(), plus(Milestone.ETCD_TRIED, Milestone.ETCD_READ));
    }

    public PolicyKnowledge afterEtcdFailure() {
        return reaching(Milestone.ETCD_TRIED);
    }

    /** @param imported the {@link #fromServers} from before the topic was read, {@linkplain PolicyVersions#importing importing} its content */
    public PolicyKnowledge afterTopicRead(PolicyVersions imported) {
        return learning(stored, imported, plus(Milestone.TOPIC_TRIED, Milestone.TOPIC_READ));
    }

    public PolicyKnowledge afterTopicFailure() {
        return reaching(Milestone.TOPIC_TRIED);
    }

    /** Makes the {@linkplain #isTrusted trust} depend on a read lease. It has to precede the first {@link #afterSnapshotRead}. */
    public PolicyKnowledge relyingOnReadLease() {
        return reaching(Milestone.USES_READ_LEASE);
    }

    /** Lets the policies of a snapshot apply, or newer ones, without waiting for a silent server. */
    public PolicyKnowledge afterSnapshotRead(PolicyVersions snapshot) {
        if (has(Milestone.POLICIES_APPLY) && snapshot.newerThan(newest).isEmpty()) {
            return this;
        }
        return new PolicyKnowledge(
                isExecutor, stored, fromServers, newest.with(snapshot), plus(Milestone.POLICIES_APPLY));
    }

    /** Notes that etcd has taken an acknowledgement of this process. Changes wait for the process from then on. */
    public PolicyKnowledge afterSigning() {
        return reaching(Milestone.ACKNOWLEDGED);
    }

    /** Returns the policies that the process has to obey, or empty while it does not know them. */
    public Optional<PolicyVersions> policies() {
        return has(Milestone.POLICIES_APPLY) ? Optional.of(newest) : Optional.empty();
    }

    /**
     * Returns whether a sidecar may create and cache data by the policies that apply. It takes constant time, since a sidecar asks for every request.
     *
     * @param hasValidReadLease is asked only while the policies rest on a snapshot alone
     */
    public boolean isTrusted(BooleanSupplier hasValidReadLease) {
        boolean restsOnReadLease = has(Milestone.USES_READ_LEASE) && !has(Milestone.CONFIRMED_BY_SERVER);
        return !lacksPolicies() && (!restsOnReadLease || hasValidReadLease.getAsBoolean());
    }

    /** Returns what a sidecar needs of the snapshots, once etcd and the topic have had their time to answer. */
    public SnapshotUse neededSnapshotUse() {
        if (!has(Milestone.ETCD_READ)) {
            return SnapshotUse.READ_LEASE;
        }
        return has(Milestone.POLICIES_APPLY) ? SnapshotUse.NONE : SnapshotUse.STAND_IN;
    }

    /** Returns whether a sidecar that has started without etcd renews its read leases. Until its first acknowledgement, only those make a change wait for it. */
    public boolean needsReadLease() {
        return !has(Milestone.ACKNOWLEDGED) || !has(Milestone.CONFIRMED_BY_SERVER);
    }

    /** Returns the revision that the process may confirm with an acknowledgement, or empty if it does not obey all policies of one. */
    public OptionalLong revisionToSign() {
        return has(Milestone.ETCD_READ) && has(Milestone.POLICIES_APPLY) && !lacksPolicies()
                ? OptionalLong.of(stored.revision())
                : OptionalLong.empty();
    }

    /** Returns the versions that the process passes on to a server that lacks them. Those of snapshots stay out, as their store may be another deployment's. */
    public PolicyVersions fromServers() {
        return fromServers;
    }

    /** Returns whether {@link #fromServers} includes the policies of the topic, so that etcd is complete with them. */
    public boolean hasReadTopic() {
        return has(Milestone.TOPIC_READ);
    }

    /** Returns whether a policy may be lost, which only {@code foreshard init} can rule out. A sidecar that has started without etcd learns that late. */
    public boolean lacksPolicies() {
        return stored.lacksStep() && !has(Milestone.MATCHED_ETCD);
    }

    private PolicyKnowledge learning(StoredPolicies read, PolicyVersions versions, Set<Milestone> milestones) {
        return new PolicyKnowledge(isExecutor, read, fromServers.with(versions), newest.with(versions), milestones);
    }

    private PolicyKnowledge reaching(Milestone milestone) {
        return has(milestone) ? this : new PolicyKnowledge(isExecutor, stored, fromServers, newest, plus(milestone));
    }

    private Set<Milestone> plus(Milestone... milestones) {
        Set<Milestone> all = EnumSet.copyOf(reached);
        all.addAll(List.of(milestones));
        return all;
    }

    private boolean has(Milestone milestone) {
        return reached.contains(milestone);
    }
}
