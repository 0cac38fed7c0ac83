package io.foreshard.sidecar.regional;

import io.foreshard.core.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How far the change logs have been applied to a region's Redis. It is stored in that Redis, so it goes back together with the copies if the server does. For
 * each log it holds the two times of a {@link io.foreshard.core.access.Watermark}, which {@code standing.lua} reads. Not thread-safe.
 *
 * <p>A sidecar vouches only for copies that are younger than its own memory of changes. The keeper therefore stores in Redis how far it has read each log,
 * in the same atomic step in which it drops the changed copies. A sidecar that finds an older copy asks Redis until when that was current, and applies the
 * staleness bound to that time. This costs a second round trip within the region.
 */
public final class InvalidationProgress {

    private final Map<String, String> fields;
    private final Map<String, String> unsaved = new HashMap<>();

    InvalidationProgress(Map<String, String> stored) {
        this.fields = new HashMap<>(stored);
    }

    /** Returns the name of one partition's changes in one Kafka partition. */
    static String log(PartitionId partition, int stream) {
        return partition + "/" + stream;
    }

    public Optional<String> get(String field) {
        return Optional.ofNullable(fields.get(field));
    }

    public void set(String field, String value) {
        if (!value.equals(fields.put(field, value))) {
            unsaved.put(field, value);
        }
    }

    /** Sets the number of the topic's partitions, and returns whether it is the one from before. */
    public boolean spreadOver(int streams) {
        boolean isSame = get("streams").equals(Optional.of(Integer.toString(streams)));
        set("streams", Integer.toString(streams));
        return isSame;
    }

    /** Records that changes in this Kafka partition may have been missed until then. */
    public void followFrom(int stream, long millis) {
        set("since/" + stream, Long.toString(millis));
    }

    /** Records the same for the changes of one partition. */
    public void followFrom(PartitionId partition, int stream, long millis) {
        set("since/" + log(partition, stream), Long.toString(millis));
    }

    /** Records that all changes of a partition up to this time are applied. */
    public void advance(PartitionId partition, int stream, long untilMillis) {
        set("until/" + log(partition, stream), Long.toString(untilMillis));
    }

    /** Returns the field for the last record of a stream that was applied. */
    public static String latestIn(int stream) {
        return "latest/" + stream;
    }

    Map<String, String> takeUnsaved() {
        Map<String, String> taken = Map.copyOf(unsaved);
        unsaved.clear();
        return taken;
    }
}
