package io.foreshard.core.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A collection of which a store has sent an excerpt, or which was not read yet. It notes what is missing in a selection. Belongs to one thread at a time. */
final class PartialSource implements ElementSource {

    private final Optional<ItemValue.Excerpt> excerpt;
    private final Map<Probe, Probe.Found> found;
    private final ElementSelection selection;

    PartialSource(Optional<ItemValue.Excerpt> excerpt, ElementSelection selection) {
        this.excerpt = excerpt;
        this.found = excerpt.map(ItemValue.Excerpt::found).orElse(Map.of());
        this.selection = selection;
    }

    private ItemValue.Excerpt excerpt() {
        return excerpt.orElseThrow(() -> selection.missing(List.of()));
    }

    @Override
    public int count() {
        return excerpt().count();
    }

    @Override
    public long size() {
        return excerpt().size();
    }

    @Override
    public List<@Nullable Bytes> values(List<Bytes> names) {
        Map<Bytes, Bytes> copies = new HashMap<>();
        List<@Nullable Bytes> values = new ArrayList<>(names.size());
        List<Probe> missing = new ArrayList<>();
        for (Bytes name : names) {
            Probe probe = new Probe.Named(name);
            Probe.Found answer = found.get(probe);
            if (answer == null) {
                missing.add(probe);
            } else {
                values.add(
                        answer.count() == 0
                                ? null
                                : copies.computeIfAbsent(
                                        name, asked -> answer.elements().value(0)));
            }
        }
        if (!missing.isEmpty()) {
            throw selection.missing(missing);
        }
        return values;
    }

    @Override
    public int count(Span span) {
        Probe probe = new Probe.Count(span);
        return span.equals(Span.ALL)
                ? count()
                : Optional.ofNullable(found.get(probe))
                        .orElseThrow(() -> selection.missing(List.of(probe)))
                        .count();
    }

    @Override
    public IntFunction<@Nullable Element> slice(Probe.Slice wanted) {
        Map<Probe.Slice, Elements> alike = new HashMap<>();
        found.forEach((probe, answer) -> {
            if (probe instanceof Probe.Slice read
                    && read.span().equals(wanted.span())
                    && read.isDescending() == wanted.isDescending()) {
                alike.put(read, answer.elements());
            }
        });
        return index -> {
            for (Map.Entry<Probe.Slice, Elements> read : alike.entrySet()) {
                long at = (long) wanted.offset() + index - read.getKey().offset();
                Elements elements = read.getValue();
                if (at >= 0 && at < elements.size()) {
                    return elements.get((int) at);
                } else if (at >= 0 && elements.size() < read.getKey().limit()) {
                    return null;
                }
            }
            throw selection.missing(List.of(wanted));
        };
    }

    @Override
    public Elements all() {
        throw selection.missingAll();
    }

    @Override
    public long weight() {
        return excerpt.map(ItemValue::weight).orElse(0L);
    }
}
