package io.foreshard.whatif.analyze;

import io.foreshard.schemas.RegionAlarm;

/** An alarm of a region: far more of its items than usual had the same anomaly. */
record AlarmRow(
        String id,
        String kind,
        String region,
        String begin,
        String latest,
        long items,
        double expectedItems,
        boolean ended) {

    static AlarmRow of(RegionAlarm alarm) {
        return new AlarmRow(
                alarm.getId(),
                alarm.getKind().name(),
                alarm.getRegion(),
                RowValues.time(alarm.getBegin()),
                RowValues.time(alarm.getLatest()),
                alarm.getItems(),
                RowValues.rounded(alarm.getExpectedItems()),
                alarm.getEnded());
    }
}
