package io.foreshard.core.anomaly;

/**
 * One test that an excursion is put to. Immutable.
 *
 * @param stratum of {@link Stratum}
 * @param perWindow excursions of ordinary behaviour that may be reported per tested window
 */
record Trial(AnomalyKind kind, int stratum, double perWindow) {

    /** Evidence below which no threshold lies, nats. */
    static final double MIN_EVIDENCE = 2;

    double threshold(AlarmCalibrator calibrator) {
        double learnt = calibrator.threshold(kind, stratum, perWindow);
        return Math.min(Excursion.MAX, Math.max(MIN_EVIDENCE, learnt));
    }

    /**
     * Whether an excursion got above the threshold just now, or was held back there. One that was above it before, when the item was in another stratum with a
     * higher threshold, has to reach a new level: else what is counted would not be what is reported.
     *
     * @param levelBefore that it had reached before the latest evidence
     */
    boolean isDue(Excursion excursion, int levelBefore, AlarmCalibrator calibrator) {
        if (excursion.isReported() || excursion.value() < MIN_EVIDENCE) {
            return false;
        }
        double threshold = threshold(calibrator);
        return excursion.value() >= threshold
                && (levelBefore <= Math.floor(threshold)
                        || excursion.level() > levelBefore
                        || excursion.hold() != Excursion.Hold.NONE);
    }

    void report(Excursion excursion, AlarmCalibrator calibrator) {
        excursion.report();
        calibrator.reported(kind);
    }

    /** How probable so much evidence is, a tested window. */
    double tail(double nats, AlarmCalibrator calibrator) {
        return calibrator.rate(kind, stratum, nats);
    }
}
