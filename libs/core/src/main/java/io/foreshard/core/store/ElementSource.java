package io.foreshard.core.store;

import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The elements on which an {@link ElementDraft} begins. Each method throws {@link ElementSelection.MissingException} if it needs some that were not read. */
interface ElementSource {

    int count();

    long size();

    /** Returns the values of these names, and null for each that is absent. */
    List<@Nullable Bytes> values(List<Bytes> names);

    int count(Span span);

    /** Returns a function from the index within the slice to its element, or to null beyond the span's end. The limit says only how much is worth reading. */
    IntFunction<@Nullable Element> slice(Probe.Slice slice);

    /** Returns all of them, sorted by name. */
    Elements all();

    /** Returns the bytes that it takes on the heap. */
    long weight();
}
