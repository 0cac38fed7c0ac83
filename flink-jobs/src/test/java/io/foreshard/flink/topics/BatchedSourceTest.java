package io.foreshard.flink.topics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.flink.wire.Incoming;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.RecordPosition;
import io.foreshard.schemas.AccessEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceOutput;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.core.io.InputStatus;
import org.junit.jupiter.api.Test;

class BatchedSourceTest {

    private final Queue<String> fetched = new ArrayDeque<>();
    private final List<String> emitted = new ArrayList<>();
    private final CompletableFuture<Void> more = new CompletableFuture<>();
    private final BatchedSource.Reader<AccessEvent, SourceSplit> reader = new BatchedSource.Reader<>(new Fetched());
    private final Output output = new Output();

    @Test
    void theEndOfABatchFollowsAllThatWasFetched() throws Exception {
        fetched.addAll(List.of("a", "b", "c"));
        assertEquals(InputStatus.NOTHING_AVAILABLE, reader.pollNext(output));
        fetched.add("d");
        reader.pollNext(output);
        assertEquals(List.of("a", "b", "c", "end", "d", "end"), emitted);
    }

    @Test
    void aBatchEndsThoughMoreIsThereSoThatCheckpointsCome() throws Exception {
        for (int i = 0; i < 3 * BatchedSource.MAX_RECORDS / 2; i++) {
            fetched.add("x");
        }
        assertEquals(InputStatus.MORE_AVAILABLE, reader.pollNext(output));
        assertEquals("end", emitted.getLast());
        assertFalse(fetched.isEmpty());
    }

    @Test
    void inSilenceItIsPolledOncePerSecond() throws Exception {
        long began = System.nanoTime();
        for (int polls = 1; polls <= 2; polls++) {
            reader.isAvailable().get(30, TimeUnit.SECONDS);
            assertTrue(System.nanoTime() - began >= TimeUnit.SECONDS.toNanos(polls), "too early");
        }
        more.complete(null);
        reader.isAvailable().get(0, TimeUnit.SECONDS);
    }

    private final class Fetched implements SourceReader<Incoming<AccessEvent>, SourceSplit> {

        @Override
        public InputStatus pollNext(ReaderOutput<Incoming<AccessEvent>> to) {
            String next = fetched.poll();
            if (next != null) {
                to.collect(new Incoming<>(
                        new Received<>(new RecordPosition(next, 0, 0, 0), null, null), null, null, null));
            }
            return fetched.isEmpty() ? InputStatus.NOTHING_AVAILABLE : InputStatus.MORE_AVAILABLE;
        }

        @Override
        public CompletableFuture<Void> isAvailable() {
            return more;
        }

        @Override
        public void start() {}

        @Override
        public List<SourceSplit> snapshotState(long checkpoint) {
            return List.of();
        }

        @Override
        public void addSplits(List<SourceSplit> splits) {}

        @Override
        public void notifyNoMoreSplits() {}

        @Override
        public void close() {}
    }

    private final class Output implements ReaderOutput<Incoming<AccessEvent>> {

        @Override
        public void collect(Incoming<AccessEvent> record) {
            emitted.add(
                    record.received().isEndOfBatch()
                            ? "end"
                            : record.received().position().topic());
        }

        @Override
        public void collect(Incoming<AccessEvent> record, long timestamp) {
            collect(record);
        }

        @Override
        public void emitWatermark(Watermark watermark) {}

        @Override
        public void markIdle() {}

        @Override
        public void markActive() {}

        @Override
        public SourceOutput<Incoming<AccessEvent>> createOutputForSplit(String split) {
            return this;
        }

        @Override
        public void releaseOutputForSplit(String split) {}
    }
}
