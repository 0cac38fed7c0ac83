package io.foreshard.core.mobility;

import io.foreshard.core.anomaly.AlarmCalibrator;
import io.foreshard.core.forecast.Prior;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.util.List;

/**
 * What items do in the day after their first access from one region: accesses per window, and how much items differ.
 * Serves as prior of an item that is not known yet. Not thread-safe.
 *
 * <p>Counts have mean {@code m} and variance {@code m + m²/a}: the rates of items are gamma distributed with shape
 * {@code a} and rate {@code a/m} by moments. Old counts fade: the latest {@value #MEMORY} windows weigh most.
 */
public final class PopulationProfile {

    /** Windows of an item's life that are learned from. */
    public static final int LEARNED_WINDOWS = 24;

    private static final int MEMORY = 20_000;
    private static final double DISCOUNT = 1 - 1.0 / MEMORY;
    private static final double PRIOR_WINDOWS = 50;
    private static final int VERSION = 3;

    private double windows = PRIOR_WINDOWS;
    private double sum = PRIOR_WINDOWS * Prior.VAGUE.events() / Prior.VAGUE.windows();
    private double squares = PRIOR_WINDOWS * 0.5;

    private AlarmCalibrator alarms = new AlarmCalibrator();

    /** A profile that has seen nothing. */
    public PopulationProfile() {}

    /** Returns what one of so many instances gets when these profiles are pooled and divided equally. The prior fills up a share that weighs less than itself. */
    public static PopulationProfile shareOf(List<PopulationProfile> parts, int instances) {
        double share = 1.0 / instances;
        double sharedWindows =
                share * parts.stream().mapToDouble(part -> part.windows).sum();
        double priorShare = Math.max(0, 1 - sharedWindows / PRIOR_WINDOWS);
        PopulationProfile shared = new PopulationProfile();
        shared.windows *= priorShare;
        shared.sum *= priorShare;
        shared.squares *= priorShare;
        for (PopulationProfile part : parts) {
            shared.windows += share * part.windows;
            shared.sum += share * part.sum;
            shared.squares += share * part.squares;
            shared.alarms.add(part.alarms, share);
        }
        return shared;
    }

    /**
     * Learns from a closed window.
     *
     * @param age windows since the item's first access from the region, at least 0
     * @param count accesses in it
     */
    public void observe(long age, int count) {
        // The window of the first access itself holds an access by definition.
        if (age < 1 || age > LEARNED_WINDOWS) {
            return;
        }
        double clipped = Math.min(count, 1000);
        windows = DISCOUNT * windows + 1;
        sum = DISCOUNT * sum + clipped;
        squares = DISCOUNT * squares + clipped * clipped;
    }

    /** The prior of an item that was just accessed from this region for the first time. */
    public Prior prior() {
        double mean = Math.max(1e-3, sum / windows);
        double variance = squares / windows - mean * mean;
        double shape = Math.min(10, Math.max(0.05, mean * mean / Math.max(1e-6, variance - mean)));
        return new Prior(shape, shape / mean);
    }

    /** The learned limits of ordinary behaviour. */
    public AlarmCalibrator alarms() {
        return alarms;
    }

    public byte[] toBytes() {
        PackedOutput out = new PackedOutput();
        out.bits(VERSION, 8);
        out.float64(windows);
        out.float64(sum);
        out.float64(squares);
        alarms.writeTo(out);
        return out.toByteArray();
    }

    /** Reads what {@link #toBytes} returned. */
    public static PopulationProfile fromBytes(byte[] bytes) {
        PackedInput in = new PackedInput(bytes);
        in.version(8, VERSION, "population profile");
        PopulationProfile profile = new PopulationProfile();
        profile.windows = in.float64();
        profile.sum = in.float64();
        profile.squares = in.float64();
        profile.alarms = AlarmCalibrator.readFrom(in);
        return profile;
    }
}
