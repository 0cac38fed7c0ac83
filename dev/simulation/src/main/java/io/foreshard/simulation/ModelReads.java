package io.foreshard.simulation;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Probe;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Span;
import java.util.HashMap;
import java.util.Map;

/** Leaves out of a model store's answer what its reader has not asked for. Stateless. */
final class ModelReads {

    private ModelReads() {}

    static ReadOutcome asRequested(PartitionStore.Located located, ReadOutcome outcome) {
        if (!(outcome instanceof ReadOutcome.Answered whole)) {
            return outcome;
        }
        return new ReadOutcome.Answered(
                whole.value().map(value -> asRequested(located, value)),
                whole.version(),
                whole.expiresAtMillis(),
                whole.asOfMillis(),
                whole.isTracked());
    }

    private static ItemValue asRequested(PartitionStore.Located located, ItemValue value) {
        if (!located.loadsValue()) {
            return new ItemValue.Outline(value.type(), value.size());
        }
        if (!(value instanceof ItemValue.CollectionValue collection)
                || located.probes().isEmpty()
                || value.size() <= Probe.MAX_WHOLE_BYTES) {
            return value;
        }
        ElementDraft all = ElementDraft.of(collection);
        Map<Probe, Probe.Found> found = new HashMap<>();
        located.probes().get().forEach(probe -> found.put(probe, answer(all, probe)));
        return new ItemValue.Excerpt(value.type(), all.count(), value.size(), found);
    }

    private static Probe.Found answer(ElementDraft all, Probe probe) {
        return switch (probe) {
            case Probe.Named(Bytes name) -> {
                Bytes value = all.get(name);
                yield new Probe.Found(value == null ? Elements.NONE : Elements.of(Map.of(name, value)));
            }
            case Probe.Count(Span span) -> new Probe.Found(all.count(span), Elements.NONE);
            case Probe.Slice slice ->
                new Probe.Found(all.range(slice.span(), slice.isDescending(), slice.offset(), slice.limit()));
        };
    }
}
