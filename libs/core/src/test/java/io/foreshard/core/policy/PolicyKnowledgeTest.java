package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.policy.PolicyKnowledge.SnapshotUse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class PolicyKnowledgeTest {

    private static final PolicyVersions OLD = setting(PolicyVersions.NONE, "eu", "old");
    private static final PolicyVersions NEW = setting(OLD, "eu", "new");
    private static final StoredPolicies COMPLETE = new StoredPolicies(NEW, 7, true, false);
    private static final StoredPolicies UNCONVERTED = new StoredPolicies(NEW, 7, true, true);
    private static final PolicyKnowledge SIDECAR = PolicyKnowledge.ofSidecar();
    private static final PolicyKnowledge LEASING = SIDECAR.relyingOnReadLease().afterSnapshotRead(OLD);

    private static PolicyVersions setting(PolicyVersions before, String name, String content) {
        return before.with(List.of(before.change(name, content, Instant.EPOCH)));
    }

    @Test
    void aSidecarAsksBothServersAndStartsWithOneAnswer() {
        PolicyKnowledge withEtcd = SIDECAR.afterEtcdRead(COMPLETE);
        assertEquals(Optional.empty(), withEtcd.policies());
        assertEquals(OptionalLong.empty(), withEtcd.revisionToSign());
        assertEquals(Optional.of(NEW), withEtcd.afterTopicFailure().policies());
        assertEquals(OptionalLong.of(7), withEtcd.afterTopicFailure().revisionToSign());

        PolicyKnowledge withTopic = SIDECAR.afterTopicRead(NEW);
        assertEquals(Optional.empty(), withTopic.policies());
        assertEquals(Optional.of(NEW), withTopic.afterEtcdFailure().policies());
        assertEquals(OptionalLong.empty(), withTopic.afterEtcdFailure().revisionToSign());
    }

    @Test
    void anEtcdThatHasNotTakenOverTheTopicIsNoAnswer() {
        PolicyKnowledge knowledge =
                SIDECAR.afterEtcdRead(StoredPolicies.NOTHING).afterTopicFailure();

        assertEquals(Optional.empty(), knowledge.policies());
        assertEquals(SnapshotUse.STAND_IN, knowledge.neededSnapshotUse());
    }

    @Test
    void anExecutorNeedsBothServers() {
        PolicyKnowledge withEtcd =
                PolicyKnowledge.ofExecutor().afterEtcdRead(COMPLETE).afterTopicFailure();

        assertEquals(Optional.empty(), withEtcd.policies());
        assertEquals(Optional.of(NEW), withEtcd.afterTopicRead(OLD).policies());
    }

    @Test
    void onlyASidecarWithoutEtcdTakesAReadLease() {
        assertEquals(
                SnapshotUse.READ_LEASE,
                SIDECAR.afterEtcdFailure().afterTopicRead(NEW).neededSnapshotUse());
        assertEquals(
                SnapshotUse.NONE,
                SIDECAR.afterEtcdRead(COMPLETE).afterTopicFailure().neededSnapshotUse());
    }

    @Test
    void aSnapshotAloneCountsOnlyDuringItsReadLease() {
        assertEquals(Optional.of(OLD), LEASING.policies());
        assertTrue(LEASING.isTrusted(() -> true));
        assertFalse(LEASING.isTrusted(() -> false));
        assertTrue(LEASING.afterTopicRead(NEW).isTrusted(() -> false));
    }

    @Test
    void theReadLeaseIsRenewedUntilTheFirstAck() {
        PolicyKnowledge withEtcd = LEASING.afterEtcdRead(COMPLETE);

        assertTrue(withEtcd.needsReadLease());
        assertFalse(withEtcd.afterSigning().needsReadLease());
        assertTrue(LEASING.afterEtcdRead(StoredPolicies.NOTHING).afterSigning().needsReadLease());
    }

    @Test
    void theNewestVersionAppliesAndOnlyThoseOfServersArePassedOn() {
        PolicyKnowledge knowledge = LEASING.afterSnapshotRead(NEW).afterTopicRead(OLD);

        assertEquals(Optional.of(NEW), knowledge.afterSnapshotRead(OLD).policies());
        assertEquals(OLD, knowledge.fromServers());
    }

    @Test
    void aMissingStepIsNoticedWhicheverServerAnswersFirst() {
        for (PolicyKnowledge knowledge : List.of(
                LEASING.afterEtcdRead(UNCONVERTED).afterTopicRead(NEW),
                LEASING.afterTopicRead(NEW).afterEtcdRead(UNCONVERTED))) {
            assertTrue(knowledge.lacksPolicies());
            assertFalse(knowledge.isTrusted(() -> true));
            assertEquals(OptionalLong.empty(), knowledge.revisionToSign());
            assertTrue(knowledge.afterEtcdRead(COMPLETE).isTrusted(() -> false));
        }
    }

    @Test
    void aSidecarThatHasStartedFromTheTopicAloneStopsCreatingOnceEtcdLacksAStep() {
        PolicyKnowledge started = SIDECAR.afterEtcdFailure().afterTopicRead(NEW);

        assertTrue(started.isTrusted(() -> false));
        assertFalse(started.afterEtcdRead(UNCONVERTED).isTrusted(() -> true));
    }

    @Test
    void aProcessThatKnowsAllPoliciesContinuesWhenEtcdReturnsToAnOldBackup() {
        PolicyKnowledge knowledge = LEASING.afterEtcdRead(COMPLETE).afterEtcdRead(UNCONVERTED);

        assertFalse(knowledge.lacksPolicies());
        assertTrue(knowledge.isTrusted(() -> false));
    }
}
