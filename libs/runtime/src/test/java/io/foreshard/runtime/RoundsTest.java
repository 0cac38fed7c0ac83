package io.foreshard.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RoundsTest {

    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final FakeElection election = new FakeElection();
    private long nanos;
    private boolean able = true;
    private int worked;
    private int skipped;
    private Task.Round work = () -> worked++;
    private final Rounds rounds = new Rounds(
            Task.every("test", INTERVAL, () -> work.run())
                    .idlingUpTo(Duration.ofSeconds(3))
                    .when(() -> able)
                    .electedBy(election)
                    .otherwise(() -> skipped++),
            () -> nanos,
            IllegalStateException.class::isInstance);

    private static final class FakeElection implements Leadership {
        boolean taken;
        boolean silent;
        boolean holdsKey;
        boolean knowsTerm;
        int campaigns;

        @Override
        public boolean campaign() {
            campaigns++;
            holdsKey = !taken;
            if (silent) {
                outage();
            }
            knowsTerm = holdsKey;
            return holdsKey;
        }

        @Override
        public OptionalLong term() {
            return knowsTerm ? OptionalLong.of(1) : OptionalLong.empty();
        }

        @Override
        public void resign() {
            knowsTerm = false;
            if (silent) {
                outage();
            }
            holdsKey = false;
        }
    }

    private static void outage() {
        throw new IllegalStateException("no answer");
    }

    /** Returns the pauses in milliseconds. */
    private List<Long> take(int count) throws InterruptedException {
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Duration pause = rounds.next();
            nanos += pause.toNanos();
            pauses.add(pause.toMillis());
        }
        return pauses;
    }

    @Test
    void aTaskThatFindsNothingBacksOffUntilItFindsWork() throws InterruptedException {
        work = CurrentTask::reportIdle;
        assertEquals(List.of(250L, 500L, 1000L, 2000L, 3000L, 3000L), take(6));
        take(1000);
        assertEquals(TaskState.RUNNING, rounds.state());
        assertEquals(Duration.ofSeconds(3), rounds.progress().sinceProgress());

        work = () -> worked++;
        assertEquals(List.of(250L, 250L), take(2));
    }

    @Test
    void expectedWorkWakesOnlyATaskThatHasBackedOff() throws InterruptedException {
        work = CurrentTask::reportIdle;
        take(5);

        assertTrue(rounds.endIdleness());
        assertEquals(List.of(250L), take(1));
        assertFalse(rounds.endIdleness());
        assertEquals(List.of(250L, 500L), take(2));
    }

    @Test
    void aProcessThatCannotDoTheTaskDoesNotCampaign() throws InterruptedException {
        able = false;
        take(8);
        assertEquals(List.of(0, 0, 8), List.of(election.campaigns, worked, skipped));
        assertEquals(TaskState.WAITING, rounds.state());
    }

    @Test
    void aLeaderThatLosesItsPreconditionResignsAsSoonAsItCan() throws InterruptedException {
        take(1);
        able = false;
        election.silent = true;
        take(1);
        assertTrue(election.holdsKey);
        election.silent = false;
        take(1);
        assertFalse(election.holdsKey);
        assertEquals(1, worked);
    }

    @Test
    void aCampaignWithoutAnAnswerIsNeitherLostNorForgotten() throws InterruptedException {
        election.silent = true;
        take(2);
        assertEquals(TaskState.FAILING, rounds.state());
        election.silent = false;
        able = false;
        take(1);
        assertFalse(election.holdsKey);
    }

    @Test
    void aStandbyCampaignsOncePerSecondAndTakesOver() throws InterruptedException {
        election.taken = true;
        take(8);
        assertEquals(List.of(2, 0, 8), List.of(election.campaigns, worked, skipped));
        assertEquals(TaskState.STANDBY, rounds.state());
        election.taken = false;
        take(4);
        assertEquals(List.of(3, 4), List.of(election.campaigns, worked));
    }

    @Test
    void aTaskThatSharesAnElectionNeitherCampaignsNorResigns() throws InterruptedException {
        Task task = Task.every("shared", INTERVAL, work).when(() -> able).whileLeading(election);
        Rounds sharing = new Rounds(task, () -> nanos, IllegalStateException.class::isInstance);
        var _ = sharing.next();
        assertEquals(TaskState.STANDBY, sharing.state());

        assertTrue(election.campaign());
        var _ = sharing.next();
        able = false;
        var _ = sharing.next();

        assertEquals(List.of(1, 1), List.of(election.campaigns, worked));
        assertTrue(election.holdsKey);
    }

    @Test
    void aLeaderConfirmsItsTermEveryThreeSeconds() throws InterruptedException {
        take(25);

        assertEquals(List.of(3, 25), List.of(election.campaigns, worked));
    }

    @Test
    void thePauseDoublesUpToItsLimitAndASuccessResetsIt() throws InterruptedException {
        work = RoundsTest::outage;
        assertEquals(List.of(250L, 500L, 1000L, 2000L, 2000L), take(5));
        assertEquals(2000L, take(100).get(99));
        work = () -> {};
        assertEquals(List.of(250L), take(1));
        assertEquals(TaskState.RUNNING, rounds.state());
        work = RoundsTest::outage;
        assertEquals(List.of(250L, 500L), take(2));
        assertEquals(107, rounds.failures());
    }

    @Test
    void aRoundThatBreaksOffStallsTheTaskUntilOneDoesAPartOfTheWork() throws InterruptedException {
        DeferredFailure refusal = new DeferredFailure();
        refusal.add(new IllegalStateException("one copy is refused"));
        Task.Round longAndFailing = () -> {
            CurrentTask.reportFailure();
            assertTrue(rounds.progress().isStalled());
            nanos += Duration.ofMinutes(1).toNanos();
            CurrentTask.reportFailure();
            assertFalse(rounds.progress().isStalled());
        };
        for (Task.Round partial :
                List.<Task.Round>of(refusal::throwIfAny, CurrentTask::reportFailure, longAndFailing)) {
            work = () -> {
                throw new IllegalStateException("an outage");
            };
            rounds.next();
            assertTrue(rounds.progress().isStalled());

            work = partial;
            rounds.next();
            assertFalse(rounds.progress().isStalled());
            assertEquals(TaskState.FAILING, rounds.state());
        }
    }

    @Test
    void aDefectDoesNotEndTheTask() throws InterruptedException {
        work = () -> {
            throw new ArithmeticException("a defect");
        };
        take(2);
        assertEquals(2, rounds.failures());
    }

    @Test
    void aRetryCountsAsFailingUntilItHasMadeProgressForAMinute() throws InterruptedException {
        work = RoundsTest::outage;
        take(3);
        work = () -> {
            CurrentTask.reportProgress();
            assertEquals(TaskState.FAILING, rounds.state());
            nanos += Duration.ofMinutes(1).toNanos();
            assertEquals(TaskState.FAILING, rounds.state());
            CurrentTask.reportProgress();
            assertEquals(TaskState.RUNNING, rounds.state());
            outage();
        };
        assertEquals(List.of(250L), take(1));
        assertEquals(TaskState.FAILING, rounds.state());
    }

    @Test
    void aLongRoundHangsOnlyWhileItMakesNoProgress() throws InterruptedException {
        work = () -> {
            for (int step = 0; step < 100; step++) {
                nanos += Duration.ofMinutes(9).toNanos();
                assertEquals(TaskState.RUNNING, rounds.state());
                CurrentTask.reportProgress();
            }
            nanos += Duration.ofMinutes(10).toNanos();
            assertEquals(TaskState.HANGING, rounds.state());
        };
        take(1);
        assertEquals(TaskState.RUNNING, rounds.state());
    }

    @Test
    void thePauseBetweenRoundsIsNoHang() throws InterruptedException {
        take(1);
        nanos += Duration.ofDays(1).toNanos();
        assertEquals(TaskState.RUNNING, rounds.state());
    }

    @Test
    void failedRoundsAreNoProgressAndNoHang() throws InterruptedException {
        work = RoundsTest::outage;
        take(1000);
        assertEquals(TaskState.FAILING, rounds.state());
        assertEquals(Duration.ofNanos(nanos), rounds.progress().sinceProgress());
    }

    @Test
    void aRoundThatReportsAFailureIsFailingAndKeepsItsInterval() throws InterruptedException {
        work = CurrentTask::reportFailure;
        assertEquals(List.of(250L, 250L, 250L), take(3));
        assertEquals(TaskState.FAILING, rounds.state());
        assertEquals(3, rounds.failures());

        work = () -> {};
        take(1);
        assertEquals(TaskState.RUNNING, rounds.state());
    }

    @Test
    void aCallThatFailsBecauseTheTaskIsStoppedIsNoFailure() {
        work = () -> {
            Thread.currentThread().interrupt();
            outage();
        };
        assertThrows(InterruptedException.class, rounds::next);
        assertEquals(0, rounds.failures());
    }
}
