package io.foreshard.flink.topics;

import io.foreshard.flink.wire.Incoming;
import io.foreshard.flink.wire.Received;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.connector.kafka.source.split.KafkaPartitionSplit;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A source that emits a {@linkplain Received#gap gap} first, if Kafka has deleted records since the checkpoint that it continues from. Kafka's consumer skips
 * them silently. A topic that was created anew has no gap, since nothing shows what the old one held.
 *
 * @param source the wrapped source, whose splits and checkpoints are used unchanged
 * @param isCompacted whether single records may be missing, and not only the first ones
 */
record GapWatch<T, E>(Source<Incoming<T>, KafkaPartitionSplit, E> source, TopicProbe probe, boolean isCompacted)
        implements Source<Incoming<T>, KafkaPartitionSplit, E> {

    private static final Logger LOG = LoggerFactory.getLogger(GapWatch.class);

    @Override
    public Boundedness getBoundedness() {
        return source.getBoundedness();
    }

    @Override
    public SplitEnumerator<KafkaPartitionSplit, E> createEnumerator(SplitEnumeratorContext<KafkaPartitionSplit> context)
            throws Exception {
        return source.createEnumerator(context);
    }

    @Override
    public SplitEnumerator<KafkaPartitionSplit, E> restoreEnumerator(
            SplitEnumeratorContext<KafkaPartitionSplit> context, E checkpoint) throws Exception {
        return source.restoreEnumerator(context, checkpoint);
    }

    @Override
    public SimpleVersionedSerializer<KafkaPartitionSplit> getSplitSerializer() {
        return source.getSplitSerializer();
    }

    @Override
    public SimpleVersionedSerializer<E> getEnumeratorCheckpointSerializer() {
        return source.getEnumeratorCheckpointSerializer();
    }

    @Override
    public SourceReader<Incoming<T>, KafkaPartitionSplit> createReader(SourceReaderContext context) throws Exception {
        return new Reader<>(source.createReader(context), probe, isCompacted);
    }

    @SuppressWarnings("try") // closing may be interrupted, as that of the reader inside
    private static final class Reader<T> implements SourceReader<Incoming<T>, KafkaPartitionSplit> {

        private final SourceReader<Incoming<T>, KafkaPartitionSplit> reader;
        private final TopicProbe probe;
        private final boolean isCompacted;

        /** The gaps that are still to be emitted, by the ids of their splits. */
        private final Map<String, Gap> pending = new HashMap<>();

        private record Gap(KafkaPartitionSplit restored, long untilMillis) {}

        Reader(SourceReader<Incoming<T>, KafkaPartitionSplit> reader, TopicProbe probe, boolean isCompacted) {
            this.reader = reader;
            this.probe = probe;
            this.isCompacted = isCompacted;
        }

        @Override
        public void addSplits(List<KafkaPartitionSplit> splits) {
            List<KafkaPartitionSplit> checked = new ArrayList<>();
            splits.forEach(split -> checked.add(isCompacted ? checkRest(split) : checkBeginning(split)));
            reader.addSplits(checked);
        }

        private KafkaPartitionSplit checkRest(KafkaPartitionSplit split) {
            if (split.getStartingOffset() >= 0
                    && probe.lacksRecordsFrom(split.getTopicPartition(), split.getStartingOffset())) {
                pending.put(split.splitId(), new Gap(split, System.currentTimeMillis()));
            }
            return split;
        }

        /** A split that has had no record gets a real offset too. Otherwise its checkpoint would show no gap, or the same one again. */
        private KafkaPartitionSplit checkBeginning(KafkaPartitionSplit split) {
            TopicProbe.Beginning beginning = probe.beginningOf(split.getTopicPartition());
            if (split.getStartingOffset() >= beginning.offset()) {
                return split;
            }
            if (split.getStartingOffset() >= 0) {
                pending.put(split.splitId(), new Gap(split, beginning.millis()));
            }
            return new KafkaPartitionSplit(split.getTopicPartition(), beginning.offset());
        }

        @Override
        public InputStatus pollNext(ReaderOutput<Incoming<T>> output) throws Exception {
            for (Gap gap : pending.values()) {
                KafkaPartitionSplit split = gap.restored();
                LOG.warn(
                        "Kafka has deleted records of {} from offset {} on before this job read them; it drops the state that they may have removed",
                        split.getTopicPartition(),
                        split.getStartingOffset());
                output.collect(new Incoming<>(
                        Received.gap(split.getTopic(), split.getPartition(), gap.untilMillis()), null, null, null));
            }
            pending.clear();
            return reader.pollNext(output);
        }

        @Override
        public CompletableFuture<Void> isAvailable() {
            return pending.isEmpty() ? reader.isAvailable() : CompletableFuture.completedFuture(null);
        }

        /** A checkpoint that precedes the emission of a gap has to show that gap again. */
        @Override
        public List<KafkaPartitionSplit> snapshotState(long checkpointId) {
            return reader.snapshotState(checkpointId).stream()
                    .map(split -> pending.getOrDefault(split.splitId(), new Gap(split, 0))
                            .restored())
                    .toList();
        }

        @Override
        public void start() {
            reader.start();
        }

        @Override
        public void notifyNoMoreSplits() {
            reader.notifyNoMoreSplits();
        }

        @Override
        public void handleSourceEvents(SourceEvent event) {
            reader.handleSourceEvents(event);
        }

        @Override
        public void notifyCheckpointComplete(long checkpointId) throws Exception {
            reader.notifyCheckpointComplete(checkpointId);
        }

        @Override
        public void notifyCheckpointAborted(long checkpointId) throws Exception {
            reader.notifyCheckpointAborted(checkpointId);
        }

        @Override
        public void close() throws Exception {
            reader.close();
        }
    }
}
