package io.foreshard.flink.topics;

import io.foreshard.flink.wire.Incoming;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/**
 * A source that hands over what was fetched in batches, each followed by {@link Incoming#endOfBatch}. Checkpoints and watermarks come between two
 * batches only, so a function behind it can collect a batch without keeping state. An empty batch comes at least each second.
 *
 * @param source the wrapped source, whose splits and checkpoints are used unchanged
 */
record BatchedSource<T extends SpecificRecord, S extends SourceSplit, E>(Source<Incoming<T>, S, E> source)
        implements Source<Incoming<T>, S, E> {

    /** A batch ends after this time even if more records were fetched, because a checkpoint has to wait for its end. Only a backlog takes that long. */
    private static final Duration MAX_DURATION = Duration.ofSeconds(1);

    static final int MAX_RECORDS = 500_000;

    /** The clock is read once per this many records. */
    private static final int CLOCK_INTERVAL = 256;

    private static final Duration MAX_SILENCE = Duration.ofSeconds(1);

    @Override
    public Boundedness getBoundedness() {
        return source.getBoundedness();
    }

    @Override
    public SplitEnumerator<S, E> createEnumerator(SplitEnumeratorContext<S> context) throws Exception {
        return source.createEnumerator(context);
    }

    @Override
    public SplitEnumerator<S, E> restoreEnumerator(SplitEnumeratorContext<S> context, E checkpoint) throws Exception {
        return source.restoreEnumerator(context, checkpoint);
    }

    @Override
    public SimpleVersionedSerializer<S> getSplitSerializer() {
        return source.getSplitSerializer();
    }

    @Override
    public SimpleVersionedSerializer<E> getEnumeratorCheckpointSerializer() {
        return source.getEnumeratorCheckpointSerializer();
    }

    @Override
    public SourceReader<Incoming<T>, S> createReader(SourceReaderContext context) throws Exception {
        return new Reader<>(source.createReader(context));
    }

    @SuppressWarnings("try") // closing may be interrupted, as that of the reader inside
    static final class Reader<T extends SpecificRecord, S extends SourceSplit> implements SourceReader<Incoming<T>, S> {

        private final SourceReader<Incoming<T>, S> reader;
        private CompletableFuture<Void> alarm = CompletableFuture.completedFuture(null);

        Reader(SourceReader<Incoming<T>, S> reader) {
            this.reader = reader;
        }

        @Override
        public InputStatus pollNext(ReaderOutput<Incoming<T>> output) throws Exception {
            long end = System.nanoTime() + MAX_DURATION.toNanos();
            int records = 0;
            InputStatus status;
            do {
                status = reader.pollNext(output);
                records++;
            } while (status == InputStatus.MORE_AVAILABLE
                    && records < MAX_RECORDS
                    && (records % CLOCK_INTERVAL != 0 || System.nanoTime() - end < 0));
            output.collect(Incoming.endOfBatch());
            return status;
        }

        @Override
        public CompletableFuture<Void> isAvailable() {
            CompletableFuture<Void> available = reader.isAvailable();
            if (available.isDone()) {
                return available;
            }
            if (alarm.isDone()) {
                alarm = new CompletableFuture<Void>()
                        .completeOnTimeout(null, MAX_SILENCE.toMillis(), TimeUnit.MILLISECONDS);
            }
            return CompletableFuture.anyOf(available, alarm).thenRun(() -> {});
        }

        @Override
        public void start() {
            reader.start();
        }

        @Override
        public List<S> snapshotState(long checkpointId) {
            return reader.snapshotState(checkpointId);
        }

        @Override
        public void addSplits(List<S> splits) {
            reader.addSplits(splits);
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
