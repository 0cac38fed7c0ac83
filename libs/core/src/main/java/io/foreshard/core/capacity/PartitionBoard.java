package io.foreshard.core.capacity;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Topology;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The latest status of every partition. A partition without a status is taken to be empty and healthy. Not thread-safe. */
public final class PartitionBoard {

    private final double headroom;
    private final Map<PartitionId, PartitionState> states = new TreeMap<>();

    /** @param headroom share of its capacity above which nothing moves into a partition, in (0, 1] */
    public PartitionBoard(double headroom) {
        if (!(headroom > 0 && headroom <= 1)) {
            throw new IllegalArgumentException("capacity headroom " + headroom + ": expected above 0, at most 1");
        }
        this.headroom = headroom;
    }

    public void put(PartitionState state) {
        states.put(state.partition(), state);
    }

    /** Returns a chooser that follows this board. */
    public PartitionChooser chooser(Topology topology) {
        return new PartitionChooser(topology, headroom, partition -> Optional.ofNullable(states.get(partition)));
    }
}
