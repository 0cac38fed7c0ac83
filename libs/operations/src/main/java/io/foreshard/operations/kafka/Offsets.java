package io.foreshard.operations.kafka;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** A position in each of some Kafka partitions. A partition that is not named counts as being at 0. Immutable. */
public record Offsets(Map<TopicPartition, Long> byPartition) {

    static final Offsets NONE = new Offsets(Map.of());

    public Offsets {
        byPartition = Map.copyOf(byPartition);
    }

    public long of(TopicPartition partition) {
        return byPartition.getOrDefault(partition, 0L);
    }

    public Range until(Offsets end) {
        return new Range(this, end);
    }

    /** Returns the later of the two positions for each of these partitions. */
    Offsets notBefore(Offsets other) {
        return map(partition -> Math.max(of(partition), other.of(partition)));
    }

    /** Returns the earlier of the two positions for each of these partitions. */
    public Offsets notAfter(Offsets other) {
        return map(partition -> Math.min(of(partition), other.of(partition)));
    }

    private Offsets map(Function<TopicPartition, Long> offset) {
        return new Offsets(byPartition.keySet().stream().collect(Collectors.toMap(Function.identity(), offset)));
    }

    /** The records from one position up to, but without, another one. */
    public record Range(Offsets from, Offsets to) {

        public List<TopicPartition> nonEmpty() {
            return from.byPartition.keySet().stream()
                    .filter(partition -> from.of(partition) < to.of(partition))
                    .toList();
        }

        /** Counts offsets, which includes the markers of transactions. */
        public long size() {
            return nonEmpty().stream()
                    .mapToLong(partition -> to.of(partition) - from.of(partition))
                    .sum();
        }

        /** Returns the part that holds at most this many records of each partition, the latest ones. */
        public Range latest(long count) {
            return new Range(from.map(partition -> Math.max(from.of(partition), to.of(partition) - count)), to);
        }
    }
}
