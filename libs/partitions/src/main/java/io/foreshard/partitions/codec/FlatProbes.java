package io.foreshard.partitions.codec;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Probe;
import io.foreshard.core.store.Span;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A probe as the words that the scripts of both kinds of store take. Stateless.
 *
 * <pre>
 * N name
 * C from to
 * A from to offset limit   an ascending slice, and with D a descending one
 * </pre>
 */
public final class FlatProbes {

    private FlatProbes() {}

    /**
     * @param word spells a letter or a number
     * @param bound spells a name or a bound; it gets nothing if a span has no end
     */
    public static <W> List<W> wordsOf(Probe probe, Function<String, W> word, Function<Optional<Bytes>, W> bound) {
        return switch (probe) {
            case Probe.Named(Bytes name) -> List.of(word.apply("N"), bound.apply(Optional.of(name)));
            case Probe.Count(Span span) ->
                List.of(word.apply("C"), bound.apply(Optional.of(span.from())), bound.apply(span.to()));
            case Probe.Slice(Span span, boolean isDescending, int offset, int limit) ->
                List.of(
                        word.apply(isDescending ? "D" : "A"),
                        bound.apply(Optional.of(span.from())),
                        bound.apply(span.to()),
                        word.apply(Integer.toString(offset)),
                        word.apply(Integer.toString(limit)));
        };
    }
}
