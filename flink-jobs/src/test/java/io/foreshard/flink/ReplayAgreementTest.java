package io.foreshard.flink;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.Assumptions;
import io.foreshard.whatif.Replay;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * What-if and the published figures come from {@link Replay}, which runs the job's evaluation and deciders with a clock, timers and state of its own. This test
 * feeds one log to it and to the operators of both jobs, and compares their moves with each other, so it holds for any set of rules.
 *
 * <p>With the shipped defaults, every move has to be the same to the millisecond. One difference remains that could decide a close election of rules in another
 * log: all items teach the priors and alarm limits of their region, and Flink visits the items of one window's end in another order than the replay.
 */
class ReplayAgreementTest {

    private static final long SEED = Long.getLong("foreshard.test.seed", 1);
    private static final Duration MOVE_DURATION = Duration.ofSeconds(2);
    private static final ForeshardConfiguration SHIPPED = TestConfiguration.with(Map.of());

    /** Two rules can disagree about a move for as long as a shift lasts, because one follows its first access and the other one of its last. */
    private static final Duration SAME_VISIT = Duration.ofHours(5);

    /** A patient rule may sit out a visit that another one follows, which makes two moves without a counterpart. */
    private static final double MIN_SHARE_IN_SAME_VISIT = 0.9;

    private record Move(ItemId item, Region source, Region target, Instant time) {

        boolean matches(Move other, Duration tolerance) {
            return item.equals(other.item)
                    && source.equals(other.source)
                    && target.equals(other.target)
                    && Duration.between(time, other.time).abs().compareTo(tolerance) <= 0;
        }
    }

    /** Collects the moves of one side. Each item starts in the region of its first access. */
    private static final class Itinerary implements Replay.Moves {

        private final Map<ItemId, Region> homes = new HashMap<>();
        private final List<Move> moves = new ArrayList<>();

        Itinerary(List<Access> log) {
            log.forEach(access -> homes.putIfAbsent(access.item(), access.region()));
        }

        @Override
        public void moved(long timestampMillis, ItemId item, Region target) {
            Region source = requireNonNull(homes.put(item, target));
            moves.add(new Move(item, source, target, Instant.ofEpochMilli(timestampMillis)));
        }
    }

    @Test
    void jobsWithTheShippedDefaultsMoveLikeTheReplay() throws Exception {
        assertAgreement(SHIPPED.analyzer().lateness(), 1);
    }

    /**
     * The replay always waits for the shipped {@code analyzer.lateness}. In jobs that do not wait, a move that a window's score causes comes that much earlier,
     * and forecasts begin at another point of the hour.
     */
    @Test
    void jobsThatCloseWindowsOnTheHourMoveMostlyLikeTheReplay() throws Exception {
        assertAgreement(Duration.ZERO, 0.85);
    }

    private static void assertAgreement(Duration lateness, double minIdenticalShare) throws Exception {
        List<Access> log = MixedLog.of(SEED);
        List<Move> ofReplay = replay(log);
        List<Move> ofJobs = runJobs(log, lateness);

        assertTrue(ofReplay.size() >= 30, "too few moves to compare: " + ofReplay);
        assertMatched(ofReplay, ofJobs, Duration.ZERO, minIdenticalShare);
        assertMatched(ofReplay, ofJobs, SAME_VISIT, MIN_SHARE_IN_SAME_VISIT);
    }

    private static List<Move> replay(List<Access> log) {
        Itinerary itinerary = new Itinerary(log);
        Replay replay = new Replay(
                SHIPPED.toTopology(),
                SHIPPED.planner().placement(),
                forecast -> forecast,
                itinerary,
                new Assumptions(null, MOVE_DURATION));
        log.forEach(replay::accept);
        return itinerary.moves;
    }

    private static List<Move> runJobs(List<Access> log, Duration lateness) throws Exception {
        // The replay has no control group, and the planner's harness would choose a lead time of its own.
        Map<String, ?> settings = Map.of(
                "controlGroup.share",
                0,
                "planner.leadTime",
                SHIPPED.planner().placement().leadTime(),
                "analyzer.lateness",
                lateness);
        Itinerary itinerary = new Itinerary(log);
        try (CoupledJobs jobs = new CoupledJobs(settings, MOVE_DURATION, itinerary)) {
            for (Access access : log) {
                jobs.accept(access);
            }
        }
        return itinerary.moves;
    }

    private static void assertMatched(List<Move> ofReplay, List<Move> ofJobs, Duration tolerance, double minShare) {
        List<Move> onlyOfReplay = new ArrayList<>();
        List<Move> onlyOfJobs = new ArrayList<>(ofJobs);
        for (Move move : ofReplay) {
            onlyOfJobs.stream()
                    .filter(other -> other.matches(move, tolerance))
                    .findFirst()
                    .ifPresentOrElse(onlyOfJobs::remove, () -> onlyOfReplay.add(move));
        }
        int matched = ofReplay.size() - onlyOfReplay.size();
        String summary = "seed " + SEED + ": " + matched + " of the replay's " + ofReplay.size() + " and the jobs' "
                + ofJobs.size() + " moves agree within " + tolerance;
        System.out.println(summary);
        assertTrue(
                matched >= minShare * Math.max(ofReplay.size(), ofJobs.size()),
                () -> summary + "\nonly the replay:\n" + lines(onlyOfReplay) + "\nonly the jobs:\n"
                        + lines(onlyOfJobs));
    }

    private static String lines(List<Move> moves) {
        return moves.stream().map(Move::toString).collect(Collectors.joining("\n"));
    }
}
