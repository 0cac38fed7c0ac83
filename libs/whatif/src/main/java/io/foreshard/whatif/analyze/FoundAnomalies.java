package io.foreshard.whatif.analyze;

import static java.util.Objects.requireNonNull;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.analysis.AnomalyGrouping;
import io.foreshard.analysis.ItemResults.Omission;
import io.foreshard.analysis.OperatorTime;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionAlarm;
import io.foreshard.schemas.codec.AnomalyFigures;
import io.foreshard.whatif.LogAnalyzer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Keeps the anomalies of a whole log, and the regions' alarms. Scores count only as of the log's end, so those on the way are not wanted. Not thread-safe. */
final class FoundAnomalies implements LogAnalyzer.Results {

    private final AnomalyGrouping grouping;
    private final List<AnomalyRow> anomalies = new ArrayList<>();
    private final Map<String, Reported> reported = new HashMap<>();
    private final Map<String, AlarmRow> alarms = new LinkedHashMap<>();

    private record Reported(AccessAnomaly first, int row) {}

    FoundAnomalies(AnalyzerSettings settings) {
        this.grouping = new AnomalyGrouping(settings);
    }

    @Override
    public void anomaly(AccessAnomaly anomaly) {
        AccessAnomaly grouped = grouping.add(anomaly, this::keep);
        reported.put(grouped.getId(), new Reported(grouped, anomalies.size()));
        anomalies.add(AnomalyRow.of(grouped, grouped.getTimestamp(), /* ended= */ false));
    }

    @Override
    public void anomalyUpdate(AnomalyUpdate update) {
        Reported known = requireNonNull(reported.get(update.getId()));
        anomalies.set(
                known.row,
                AnomalyRow.of(AnomalyFigures.updated(known.first, update), update.getUntil(), update.getEnded()));
    }

    @Override
    public void windowEnded(OperatorTime operatorTime) {
        grouping.advance(operatorTime, this::keep);
    }

    private void keep(RegionAlarm alarm) {
        alarms.put(alarm.getId(), AlarmRow.of(alarm));
    }

    /** Returns them in the order in which they were found. */
    List<AnomalyRow> anomalies() {
        return Collections.unmodifiableList(anomalies);
    }

    List<AlarmRow> alarms() {
        return List.copyOf(alarms.values());
    }

    @Override
    public boolean wantsScores() {
        return false;
    }

    @Override
    public void score(MobilityScore score) {}

    @Override
    public void run(AccessRun run) {}

    @Override
    public void windowsClosed(long count) {}

    /** A log that is read in the order of time has no late access, and every item has a known home. */
    @Override
    public void omitted(Omission reason) {}
}
