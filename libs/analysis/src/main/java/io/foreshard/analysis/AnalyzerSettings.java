package io.foreshard.analysis;

import io.foreshard.configuration.AnalyzerConfiguration;
import io.foreshard.configuration.AnalyzerModel;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.LiveParameters;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.TimeScale;
import io.foreshard.core.Topology;
import io.foreshard.core.mobility.AnalyzerOptions;
import io.foreshard.core.window.WindowSize;
import java.io.Serializable;
import java.time.Duration;

/**
 * The part of the configuration that the analyzer's functions need: no endpoints, no secrets. Immutable.
 *
 * @param parameters what operators may change while the job runs
 * @param ruleUntilKnown over the configured partitions, for scores before the shard map's rule was read; its epoch is below
 *     that of any rule
 * @param assumesHomes whether there is no shard map, so that the homes are those of {@link FirstUseHomes}
 */
public record AnalyzerSettings(
        AnalyzerConfiguration analyzer,
        LiveParameters parameters,
        TimeScale timeScale,
        DefaultRule ruleUntilKnown,
        double moveCostRoundTrips,
        boolean assumesHomes)
        implements Serializable {

    /** Clock time. */
    private static final Duration MIN_BACKLOG = Duration.ofSeconds(30);

    /** @throws IllegalArgumentException if the options do not fit together */
    public static AnalyzerSettings of(ForeshardConfiguration configuration) {
        Topology topology = configuration.isAnalyzerAlone()
                ? FirstUseHomes.topology(configuration.regions(), configuration.roundTripsOrAssumed())
                : configuration.toTopology();
        return new AnalyzerSettings(
                configuration.analyzer(),
                LiveParameters.of(configuration, topology),
                configuration.timeScale(),
                new DefaultRule(topology.partitions().keySet(), 1),
                configuration.planner().placement().moveCostRoundTrips(),
                configuration.isAnalyzerAlone());
    }

    /** The same job with what operators published. */
    public AnalyzerSettings with(LiveParameters given) {
        return new AnalyzerSettings(analyzer, given, timeScale, ruleUntilKnown, moveCostRoundTrips, assumesHomes);
    }

    public Topology topology() {
        return parameters.topology();
    }

    /** What the core asks for. */
    public AnalyzerOptions options() {
        return AnalyzerModel.options(analyzer, parameters, moveCostRoundTrips);
    }

    public WindowSize windowSize() {
        return new WindowSize(analyzer.window().toMillis());
    }

    /**
     * Whether something is so old by the clock that no reader waits for it: it is counted in the order of time. Older than a window, and in a
     * compressed replay, whose windows pass in no time, than half a minute.
     */
    public boolean isBacklog(long eventTimeMillis, long nowMillis) {
        long window = analyzer.window().toMillis() + analyzer.lateness().toMillis();
        return nowMillis - eventTimeMillis
                > Math.max(window, timeScale.toEventDuration(MIN_BACKLOG).toMillis());
    }

    /** Returns for how long after its end a window takes late accesses. The history also holds the windows that are open, which reach as far as accesses may. */
    public Duration correctableFor() {
        Duration open = analyzer.lateness()
                .plus(futureTolerance())
                .plus(analyzer.window().multipliedBy(2));
        Duration closed =
                analyzer.window().multipliedBy(options().historyWindows()).minus(open);
        return closed.isNegative() ? Duration.ZERO : closed;
    }

    /** Returns the clock time after which an access is too late in any case. In silence, event time trails the clock by the bound of catching up. */
    public Duration takesAccessesFor() {
        return timeScale.toClockDuration(
                analyzer.window().multipliedBy(options().historyWindows()).plus(analyzer.catchUpBound()));
    }

    /** Windows after which a score is published again even if nothing changed, at least one. */
    public int refreshWindows() {
        return AnalyzerModel.refreshWindows(analyzer);
    }

    /** Returns the event time by which an access may lie ahead of the clock and keep its time, since two hosts never agree to the millisecond. */
    public Duration clockTolerance() {
        return timeScale.toEventDuration(Duration.ofSeconds(1));
    }

    /** Returns the event time by which an access may lie ahead of the clock and still count. */
    public Duration futureTolerance() {
        return analyzer.lateness().compareTo(clockTolerance()) > 0 ? analyzer.lateness() : clockTolerance();
    }
}
