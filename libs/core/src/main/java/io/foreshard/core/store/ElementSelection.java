package io.foreshard.core.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Collects what some commands need of one collection. They run on what has been read so far, and add what they miss, so each read brings a consistent state
 * that answers more. Belongs to one thread at a time.
 */
public final class ElementSelection {

    /** Beyond so many elements or ranges, the whole value is cheaper. */
    private static final int MAX_ELEMENTS = 4_096;

    private static final int MAX_RANGES = 256;

    private final Set<Probe> named = new LinkedHashSet<>();
    private final Set<Probe> counts = new LinkedHashSet<>();

    /** The keys have the limit 0. */
    private final Map<Probe.Slice, Probe.Slice> slices = new LinkedHashMap<>();

    private boolean isWhole;

    /** A command has needed elements that were not read. Its run counts for nothing, and is repeated after the next read. */
    public static final class MissingException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final transient List<ElementSelection> neededWhole;

        private MissingException(List<ElementSelection> neededWhole) {
            super(null, null, false, false);
            this.neededWhole = neededWhole;
        }

        /** The catcher decides whether to call this, since a run that has missed elements before may have taken a wrong branch. */
        public void selectWholeValues() {
            neededWhole.forEach(ElementSelection::selectAll);
        }
    }

    /** Applies the function to all inputs even if it misses elements for some, so that one read brings what all of them need. */
    public static <T, R> List<R> forEach(List<T> inputs, Function<T, R> function) {
        List<R> results = new ArrayList<>(inputs.size());
        List<ElementSelection> neededWhole = new ArrayList<>();
        for (T input : inputs) {
            try {
                results.add(function.apply(input));
            } catch (MissingException e) {
                neededWhole.addAll(e.neededWhole);
            }
        }
        if (results.size() < inputs.size()) {
            throw new MissingException(neededWhole);
        }
        return results;
    }

    /** Returns what to ask a store, or empty for the whole value. */
    public Optional<List<Probe>> probes() {
        return isWhole
                ? Optional.empty()
                : Optional.of(Stream.of(named.stream(), counts.stream(), slices.values().stream())
                        .<Probe>flatMap(part -> part)
                        .toList());
    }

    public void selectAll() {
        isWhole = true;
    }

    MissingException missingAll() {
        return new MissingException(List.of(this));
    }

    /** Adds probes, and returns the exception that ends the command. */
    public MissingException missing(List<? extends Probe> probes) {
        for (int i = 0; i < probes.size() && !isWhole; i++) {
            Probe probe = probes.get(i);
            if (probe instanceof Probe.Slice slice) {
                add(slice);
            } else {
                (probe instanceof Probe.Named ? named : counts).add(probe);
            }
            isWhole |= named.size() > MAX_ELEMENTS || counts.size() + slices.size() > MAX_RANGES;
        }
        return new MissingException(List.of());
    }

    /** The limits of slices with the same start add up, because a hundred pops that all miss the first element need the first hundred. */
    private void add(Probe.Slice slice) {
        Probe.Slice sum = slices.merge(
                slice.withLimit(0), slice, (earlier, more) -> earlier.withLimit((long) earlier.limit() + more.limit()));
        isWhole |= sum.span().equals(Span.ALL) && sum.limit() > MAX_ELEMENTS;
    }
}
