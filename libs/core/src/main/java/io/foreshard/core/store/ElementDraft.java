package io.foreshard.core.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A collection as commands see and change it: what was read of it, and the difference that they have made. Each method throws
 * {@link ElementSelection.MissingException} if it needs elements that were not read. Belongs to one thread at a time.
 */
public final class ElementDraft {

    /** A changed element takes about this much of the heap besides its content. */
    private static final int BYTES_PER_CHANGE = 300;

    /** A difference beyond this, and beyond an eighth of the elements, is packed into a new whole value. */
    private static final int MAX_CHANGES = 4_096;

    /** Ranks this near an end are read from that end, without knowing the count. */
    private static final int NEAR_RANKS = 1_000;

    private final ItemValue.Type type;

    /** The new value of each changed name; empty if it was removed. */
    private final Map<Bytes, Optional<Bytes>> changed = new HashMap<>();

    /** The source's elements of those names, and their new elements, by their places. */
    private final NavigableMap<Bytes, Element> hidden = new TreeMap<>();

    private final NavigableMap<Bytes, Element> added = new TreeMap<>();
    private ElementSource source;
    private boolean isRewritten;
    private long growthBytes;
    private long changedBytes;
    private int edits;

    private ElementDraft(ItemValue.Type type, ElementSource source) {
        this.type = type;
        this.source = source;
    }

    public static ElementDraft empty(ItemValue.Type type) {
        return new ElementDraft(type, new WholeSource(type, Elements.NONE));
    }

    public static ElementDraft of(ItemValue.CollectionValue value) {
        return new ElementDraft(value.type(), new WholeSource(value.type(), value.elements()));
    }

    public static ElementDraft of(ItemValue.Excerpt excerpt, ElementSelection selection) {
        return new ElementDraft(excerpt.type(), new PartialSource(Optional.of(excerpt), selection));
    }

    /** Returns one of which nothing is known, on which commands run to find out what the first read should bring. */
    public static ElementDraft unread(ItemValue.Type type, ElementSelection selection) {
        return new ElementDraft(type, new PartialSource(Optional.empty(), selection));
    }

    /** Returns one that changes independently of this one. */
    public ElementDraft copy() {
        ElementDraft copy = new ElementDraft(type, source);
        copy.changed.putAll(changed);
        copy.hidden.putAll(hidden);
        copy.added.putAll(added);
        copy.isRewritten = isRewritten;
        copy.growthBytes = growthBytes;
        copy.changedBytes = changedBytes;
        copy.edits = edits;
        return copy;
    }

    public ItemValue.Type type() {
        return type;
    }

    public int count() {
        return source.count() + added.size() - hidden.size();
    }

    /** Returns the bytes of all names and values. */
    public long size() {
        return source.size() + growthBytes;
    }

    /** Returns the bytes that it takes on the heap. */
    public long weight() {
        return source.weight() + changedBytes + (long) BYTES_PER_CHANGE * changed.size();
    }

    /** Returns how often it was changed. */
    public int edits() {
        return edits;
    }

    public @Nullable Bytes get(Bytes name) {
        return getAll(List.of(name)).get(0);
    }

    /** Returns the values of these names, and null for each that is absent. A command asks for all of its names first, so that one read brings them. */
    public List<@Nullable Bytes> getAll(List<Bytes> names) {
        if (changed.isEmpty()) {
            return source.values(names);
        }
        Iterator<@Nullable Bytes> held = source.values(names.stream()
                        .filter(name -> !changed.containsKey(name))
                        .toList())
                .iterator();
        List<@Nullable Bytes> values = new ArrayList<>(names.size());
        for (Bytes name : names) {
            Optional<Bytes> value = changed.get(name);
            values.add(value == null ? held.next() : value.orElse(null));
        }
        return values;
    }

    public int count(Span span) {
        return span.isEmpty()
                ? 0
                : source.count(span)
                        + span.of(added, false).size()
                        - span.of(hidden, false).size();
    }

    /** Returns up to {@code limit} elements of a span, after the first {@code offset} in that direction. It is not for hashes, see {@link Probe}. */
    public Elements range(Span span, boolean isDescending, int offset, int limit) {
        if (limit == 0 || span.isEmpty()) {
            return Elements.NONE;
        }
        NavigableMap<Bytes, Element> fresh = span.of(added, isDescending);
        int start = offset == 0 ? 0 : Math.max(0, offset - fresh.size());
        IntFunction<@Nullable Element> held = source.slice(
                new Probe.Slice(span, isDescending, start, 0).withLimit((long) limit + offset - start + hidden.size()));
        int skipped = offset;
        if (start > 0) {
            Element first = held.apply(0);
            if (first == null) {
                return Elements.NONE;
            }
            Bytes place = type.placeOf(first);
            skipped -= start
                    + fresh.headMap(place).size()
                    - span.of(hidden, isDescending).headMap(place).size();
            fresh = fresh.tailMap(place, true);
        }
        return merge(held, fresh, isDescending ? -1 : 1, skipped, limit);
    }

    /** It asks the source only for elements that it needs, since the next one may not have been read. */
    private Elements merge(
            IntFunction<@Nullable Element> held, NavigableMap<Bytes, Element> fresh, int sign, int offset, int limit) {
        Elements.Builder merged = new Elements.Builder();
        Map.Entry<Bytes, Element> next = fresh.firstEntry();
        int index = 0;
        int skipped = 0;
        while (merged.size() < limit) {
            Element taken = held.apply(index);
            if (taken != null && changed.containsKey(taken.name())) {
                index++;
                continue;
            }
            if (next != null
                    && (taken == null || sign * Integer.signum(next.getKey().compareTo(type.placeOf(taken))) < 0)) {
                taken = next.getValue();
                next = fresh.higherEntry(next.getKey());
            } else if (taken == null) {
                break;
            } else {
                index++;
            }
            if (skipped++ >= offset) {
                merged.add(taken);
            }
        }
        return merged.build();
    }

    /** Returns the elements from one rank to another, both inclusive. As in Redis, -1 is the last one, and ranks beyond the ends are cut off. */
    public Elements ranks(long start, long stop, boolean isDescending) {
        if (start == 0 && stop == -1) {
            return range(Span.ALL, isDescending, 0, Integer.MAX_VALUE);
        } else if (0 <= start && start <= stop && stop < NEAR_RANKS) {
            return range(Span.ALL, isDescending, (int) start, (int) (stop - start + 1));
        } else if (-NEAR_RANKS <= start && start <= stop && stop < 0) {
            return fromOtherEnd(isDescending, -stop - 1, stop - start + 1);
        }
        int count = count();
        long first = Math.max(0, start < 0 ? start + count : start);
        long last = Math.min(count - 1L, stop < 0 ? stop + count : stop);
        if (first > last) {
            return Elements.NONE;
        }
        return first <= count - 1 - last
                ? range(Span.ALL, isDescending, (int) first, (int) (last - first + 1))
                : fromOtherEnd(isDescending, count - 1 - last, last - first + 1);
    }

    private Elements fromOtherEnd(boolean isDescending, long offset, long limit) {
        Elements found = range(Span.ALL, !isDescending, (int) offset, (int) limit);
        Elements.Builder reversed = new Elements.Builder();
        for (int i = found.size() - 1; i >= 0; i--) {
            reversed.add(found.get(i));
        }
        return reversed.build();
    }

    /** Returns all elements, sorted by name. */
    public Elements all() {
        Elements held = source.all();
        if (changed.isEmpty()) {
            return held;
        }
        NavigableMap<Bytes, Element> fresh = new TreeMap<>();
        added.values().forEach(element -> fresh.put(element.name(), element));
        Elements.Builder all = new Elements.Builder();
        for (Element element : held) {
            while (!fresh.isEmpty() && fresh.firstKey().compareTo(element.name()) < 0) {
                all.add(fresh.pollFirstEntry().getValue());
            }
            if (!changed.containsKey(element.name())) {
                all.add(element);
            }
        }
        fresh.values().forEach(all::add);
        return all.build();
    }

    public void put(Bytes name, Bytes value) {
        change(name, get(name), value);
    }

    /** Adds an element whose name the caller knows to be new, without asking the source. */
    public void add(Element element) {
        change(element.name(), null, element.value());
    }

    /** Changes the value of an element that this draft has just returned. */
    public void replace(Element element, Bytes value) {
        change(element.name(), element.value(), value);
    }

    /** Removes an element that this draft has just returned. */
    public void remove(Element element) {
        change(element.name(), element.value(), null);
    }

    /** Replaces all elements. */
    public void rewrite(Elements all) {
        source = new WholeSource(type, all.sortedByName());
        changed.clear();
        hidden.clear();
        added.clear();
        growthBytes = 0;
        changedBytes = 0;
        isRewritten = true;
        edits++;
    }

    private void change(Bytes name, @Nullable Bytes before, @Nullable Bytes after) {
        boolean isFirst = changed.put(name, Optional.ofNullable(after)) == null;
        if (before != null) {
            Element old = new Element(name, before);
            growthBytes -= old.size();
            if (isFirst) {
                hidden.put(type.placeOf(old), old);
                changedBytes += old.size();
            } else {
                added.remove(type.placeOf(old));
                changedBytes -= old.size();
            }
        }
        if (after != null) {
            Element next = new Element(name, after);
            added.put(type.placeOf(next), next);
            growthBytes += next.size();
            changedBytes += next.size();
        }
        edits++;
        if (changed.size() > MAX_CHANGES && changed.size() > source.count() / 8) {
            rewrite(all());
        }
    }

    /** Returns what makes the stored collection equal to this one, or empty if it has to be replaced as a whole. */
    public Optional<Mutation.Patch> difference(Mutation.Expiry expiry) {
        if (isRewritten) {
            return Optional.empty();
        }
        Set<Bytes> removed = hidden.values().stream()
                .map(Element::name)
                .filter(name -> get(name) == null)
                .collect(Collectors.toSet());
        return Optional.of(
                new Mutation.Patch(type, Elements.copyOf(added.values()), removed, Mutation.Overwrite.ALWAYS, expiry));
    }
}
