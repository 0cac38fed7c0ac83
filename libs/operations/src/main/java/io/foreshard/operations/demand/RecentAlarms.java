package io.foreshard.operations.demand;

import io.foreshard.configuration.AnalyzerConfiguration;
import io.foreshard.core.TimeScale;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.demand.AnomalyList.Alarm;
import io.foreshard.operations.demand.AnomalyList.AlarmState;
import io.foreshard.operations.kafka.TopicView;
import io.foreshard.schemas.RegionAlarm;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Reads the alarms of regions. Each has a record for its beginning and one for its end, and none in between. Thread-safe. */
final class RecentAlarms {

    /** The analyzer ends an alarm with its 25th window at the latest, and one more is the margin. */
    private static final int MAX_WINDOWS = 26;

    private static final TopicView.Bounds BOUNDS = new TopicView.Bounds(10_000, 1_000);

    private final TopicView<RegionAlarm, Reported> view;
    private final TimeScale scale;
    private final Duration maxDuration;

    private record Reported(RegionAlarm alarm, Instant published) {}

    RecentAlarms(Servers servers) {
        AnalyzerConfiguration analyzer = servers.configuration().analyzer();
        this.view = new TopicView<>(servers, Topic.REGION_ALARMS, RegionAlarm.class, new EndOverBeginning(), BOUNDS);
        this.scale = servers.configuration().timeScale();
        this.maxDuration = scale.toClockDuration(
                analyzer.window().multipliedBy(MAX_WINDOWS).plus(analyzer.lateness()));
    }

    /** Returns the alarms that had not ended by {@code since}: first those that last, and among equals the latest. */
    List<Alarm> read(Instant since, Instant now, Consumer<String> onGap) {
        TopicView.Content<Reported> content = view.read(since.minus(maxDuration));
        content.gaps().forEach(onGap);
        return content.values().stream()
                .filter(reported -> !(reported.alarm.getEnded() && reported.published.isBefore(since)))
                .map(reported -> describe(reported.alarm, stateOf(reported, now)))
                .sorted(Comparator.comparing(Alarm::state).thenComparing(Alarm::since, Comparator.reverseOrder()))
                .toList();
    }

    private AlarmState stateOf(Reported reported, Instant now) {
        if (reported.alarm.getEnded()) {
            return AlarmState.ENDED;
        }
        return reported.published.plus(maxDuration).isBefore(now) ? AlarmState.UNKNOWN : AlarmState.LASTING;
    }

    private Alarm describe(RegionAlarm alarm, AlarmState state) {
        Instant latest = scale.toClockTime(Instant.ofEpochMilli(alarm.getLatest()));
        return new Alarm(
                alarm.getId(),
                alarm.getRegion(),
                alarm.getKind().name(),
                state,
                scale.toClockTime(Instant.ofEpochMilli(alarm.getBegin())),
                state == AlarmState.ENDED ? latest : null,
                alarm.getItems(),
                alarm.getExpectedItems(),
                text(alarm, state, latest));
    }

    private static String text(RegionAlarm alarm, AlarmState state, Instant latest) {
        String course = switch (state) {
            case LASTING -> "The alarm has not ended.";
            case UNKNOWN -> "Its end is overdue: the analyzer has stopped, or has lost its state.";
            case ENDED -> "The alarm lasted until " + Words.time(latest) + ".";
        };
        return "At least " + Words.count(alarm.getItems(), "item") + " had "
                + PublishedAnomaly.phrase(alarm.getKind(), alarm.getRegion()) + " within one window, where "
                + PublishedAnomaly.mean(alarm.getExpectedItems()) + " are usual. " + course;
    }

    private record EndOverBeginning() implements TopicView.Reduction<RegionAlarm, Reported> {

        @Override
        public Optional<Reported> valueOf(RegionAlarm alarm, ConsumerRecord<byte[], byte[]> record) {
            return Optional.of(new Reported(alarm, Instant.ofEpochMilli(record.timestamp())));
        }

        @Override
        public String keyOf(Reported reported) {
            return reported.alarm.getId();
        }

        @Override
        public boolean replaces(Reported added, Reported known) {
            return added.alarm.getEnded() && !known.alarm.getEnded();
        }
    }
}
