package io.foreshard.flink.analyzer;

import io.foreshard.core.window.WindowSize;
import io.foreshard.flink.wire.Received;
import io.foreshard.schemas.AccessEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.metrics.Counter;
import org.apache.flink.streaming.api.functions.ProcessFunction;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;

/**
 * Counts the accesses of one batch of the source by item, so that a hot item is one record, not a million. Successive accesses from one region in
 * one window are one segment; the order of segments is kept. Nothing is pending between two batches, so there is no state.
 */
@SuppressWarnings("NullAway.Init") // transient fields are set when Flink starts the function
final class AccessCounting extends ProcessFunction<Received<AccessEvent>, CustomerInput> {

    /** Ticks come about once per second, also while there are no accesses. */
    static final OutputTag<Directive> TICKS = new OutputTag<>("ticks", DirectiveCodec.TYPE);

    private static final long TICK_MILLIS = 1000;

    /** The objects of up to this many items are reused in the next batch. They lie together in memory, so they are found several times as fast as new ones. */
    private static final int MAX_KNOWN = 100_000;

    /** They are dropped this often, or those of ended sessions and locks would stay until the limit is reached. */
    private static final long KEEP_KNOWN_MILLIS = 60_000;

    private final long windowMillis;
    private transient Map<ItemAccesses, ItemAccesses> known;
    private transient List<ItemAccesses> accessed;
    private transient Counter bundles;
    private transient long nextTick;
    private transient long knownSinceMillis;

    /** The end of the last access's window is kept, because most accesses fall into the same window and a division is slow. */
    private transient long windowEndMillis;

    AccessCounting(WindowSize windows) {
        this.windowMillis = windows.millis();
    }

    @Override
    public void open(OpenContext context) {
        known = new HashMap<>();
        accessed = new ArrayList<>();
        bundles = getRuntimeContext().getMetricGroup().counter("bundles");
    }

    @Override
    public void processElement(Received<AccessEvent> access, Context context, Collector<CustomerInput> out) {
        if (!access.isEndOfBatch()) {
            AccessEvent event = access.value();
            count(new ItemAccesses(access, windowEndOf(event.getTimestamp())));
            return;
        }
        bundles.inc(accessed.size());
        accessed.forEach(item -> out.collect(item.take()));
        accessed.clear();
        long now = context.timerService().currentProcessingTime();
        if (known.size() > MAX_KNOWN || now - knownSinceMillis >= KEEP_KNOWN_MILLIS) {
            known.clear();
            knownSinceMillis = now;
        }
        if (now >= nextTick) {
            nextTick = now + TICK_MILLIS;
            context.output(TICKS, new Directive.Tick());
        }
    }

    /** Returns how many items have an object that waits for its reuse. */
    int knownItems() {
        return known.size();
    }

    private void count(ItemAccesses single) {
        ItemAccesses item = known.putIfAbsent(single, single);
        if (item == null) {
            accessed.add(single);
            return;
        }
        if (item.isEmpty()) {
            accessed.add(item);
        }
        item.add(single);
    }

    private long windowEndOf(long millis) {
        if (millis >= windowEndMillis || millis < windowEndMillis - windowMillis) {
            windowEndMillis = (Math.floorDiv(millis, windowMillis) + 1) * windowMillis;
        }
        return windowEndMillis;
    }
}
