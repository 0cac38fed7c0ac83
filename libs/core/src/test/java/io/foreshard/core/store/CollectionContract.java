package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.answered;
import static io.foreshard.core.store.StoreFixture.move;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.foreshard.core.ItemId;
import io.foreshard.core.types.Scores;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Collections that grow beyond what a store sends whole, and shrink again. A sorted map says what they must hold. */
interface CollectionContract extends StoreFixture {
    /** Some names are too long for an index of PostgreSQL, and differ only in their last bytes. */
    private static Bytes name(int number) {
        return Bytes.utf8((number % 50 == 0 ? "long".repeat(1_000) : "") + "%04d".formatted(number));
    }

    private static Bytes value(ItemValue.Type type, Random random) {
        return switch (type) {
            case SET -> Bytes.EMPTY;
            case ZSET -> Scores.encode(random.nextInt(40) - 20);
            default -> Bytes.utf8("value " + random.nextInt(1_000));
        };
    }

    private static Optional<ItemValue> whole(ItemValue.Type type, Map<Bytes, Bytes> model) {
        return model.isEmpty()
                ? Optional.empty()
                : Optional.of(new ItemValue.CollectionValue(type, Elements.of(model)));
    }

    private Map<Bytes, Bytes> filled(ItemId item, ItemValue.Type type) {
        Random random = new Random(1);
        Map<Bytes, Bytes> model = new TreeMap<>();
        IntStream.range(0, 400).forEach(i -> model.put(name(i), value(type, random)));
        write(here(), item, 1, Mutation.Patch.put(type, Elements.of(model), Mutation.Overwrite.ALWAYS));
        return model;
    }

    @ParameterizedTest
    @EnumSource(names = {"HASH", "LIST", "SET", "ZSET"})
    default void patchesLeaveWhatTheyWouldLeaveInAMap(ItemValue.Type type) {
        ItemId item = itemAt(HERE);
        Random random = new Random(type.name().length());
        Map<Bytes, Bytes> model = new TreeMap<>();
        for (int step = 0; step < 40; step++) {
            Map<Bytes, Bytes> put = new TreeMap<>();
            random.ints(step < 20 ? 20 : 1, 1, 300).forEach(i -> put.put(name(i), value(type, random)));
            Set<Bytes> removed = random.ints(step < 20 ? 5 : 100, 1, 300)
                    .mapToObj(CollectionContract::name)
                    .filter(name -> !put.containsKey(name))
                    .collect(Collectors.toSet());
            write(
                    here(),
                    item,
                    1,
                    new Mutation.Patch(
                            type, Elements.of(put), removed, Mutation.Overwrite.ALWAYS, new Mutation.Expiry.Keep()));
            model.putAll(put);
            model.keySet().removeAll(removed);
            assertEquals(whole(type, model), answered(here().read(item, 1)).value(), "step " + step);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LIST", "SET", "ZSET"})
    default void probesAreAnsweredWithoutTheRestOfALargeValue(ItemValue.Type type) {
        ItemId item = itemAt(HERE);
        Map<Bytes, Bytes> model = filled(item, type);
        List<Element> ordered = Elements.of(model).stream()
                .sorted(Comparator.comparing(type::placeOf))
                .toList();
        Span span = Span.between(type.placeOf(ordered.get(100)), type.placeOf(ordered.get(397)));
        Probe present = new Probe.Named(name(150));
        Probe absent = new Probe.Named(name(450));
        Probe first = new Probe.Slice(span, false, 2, 3);
        Probe last = new Probe.Slice(span, true, 0, 6);
        Probe count = new Probe.Count(span);

        var located = new PartitionStore.Located(
                item, 1, ReadPurpose.VALUE, Optional.of(List.of(present, absent, first, last, count)));
        ItemValue.Excerpt excerpt = assertInstanceOf(
                ItemValue.Excerpt.class,
                answered(here().read(List.of(located)).getFirst()).value().orElseThrow());

        Function<Probe, Probe.Found> found =
                probe -> Objects.requireNonNull(excerpt.found().get(probe));
        assertEquals(400, excerpt.count());
        assertEquals(
                List.of(new Element(name(150), Objects.requireNonNull(model.get(name(150))))),
                found.apply(present).elements());
        assertEquals(List.of(), found.apply(absent).elements());
        assertEquals(ordered.subList(102, 105), found.apply(first).elements());
        assertEquals(ordered.subList(391, 397).reversed(), found.apply(last).elements());
        assertEquals(297, found.apply(count).count());
    }

    @ParameterizedTest
    @EnumSource(names = {"HASH", "LIST", "SET", "ZSET"})
    default void aLargeValueMovesWhole(ItemValue.Type type) {
        ItemId item = itemAt(HERE);
        Map<Bytes, Bytes> model = filled(item, type);
        long epoch = attempt();

        move(here(), there(), item, new Fence(epoch, 1));

        assertEquals(whole(type, model), answered(there().read(item, epoch)).value());
    }

    @Test
    default void noElementOutlivesItsValue() {
        Map<Bytes, Bytes> later = Map.of(Bytes.utf8("later".repeat(1_000)), Bytes.EMPTY);
        for (Mutation end : List.of(
                new Mutation.Delete(false),
                put("gone", new Mutation.Expiry.At(1)),
                new Mutation.Expire(new Mutation.Expiry.At(1), false, Mutation.ExpiryCondition.ALWAYS))) {
            ItemId item = itemAt(HERE);
            filled(item, ItemValue.Type.SET);
            write(here(), item, 1, end);
            write(
                    here(),
                    item,
                    1,
                    Mutation.Patch.put(ItemValue.Type.SET, Elements.of(later), Mutation.Overwrite.ALWAYS));
            assertEquals(
                    whole(ItemValue.Type.SET, later),
                    answered(here().read(item, 1)).value(),
                    end.toString());
        }
    }
}
