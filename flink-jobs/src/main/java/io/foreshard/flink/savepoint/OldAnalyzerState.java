package io.foreshard.flink.savepoint;

import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Fills in what the analyzer's state of earlier releases does not say about its timers and its instances. Pure functions. */
public final class OldAnalyzerState {

    private OldAnalyzerState() {}

    /**
     * Converts the stored time of a customer's timer, which is the complement of that time. Release 0.1 stored the time itself. Its timers lie where a function
     * cannot read them, so its customers count as having none, and ticks visit them.
     */
    public static long presentTimer(long stored, long noTimerMillis) {
        return stored < 0 ? stored : ~noTimerMillis;
    }

    /** Returns the instances that took a checkpoint, some of them twice. The releases up to 0.5 did not list them, so only those with a profile are known. */
    public static List<Integer> profileWriters(Iterable<Integer> listed, Stream<Integer> withProfile) {
        return Stream.concat(StreamSupport.stream(listed.spliterator(), false), withProfile)
                .toList();
    }
}
