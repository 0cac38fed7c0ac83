package io.foreshard.partitions.redis;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Probe;
import io.foreshard.core.store.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A list that a script returned: positions to the contract's values. */
record RedisRows(List<?> columns) {

    static RedisRows of(Object answer) {
        return new RedisRows((List<?>) answer);
    }

    int size() {
        return columns.size();
    }

    Bytes bytes(int column) {
        return Bytes.wrap((byte[]) columns.get(column));
    }

    String text(int column) {
        return bytes(column).utf8();
    }

    long number(int column) {
        Object value = columns.get(column);
        return value instanceof Long integer ? integer : Long.parseLong(text(column));
    }

    RedisRows list(int column) {
        return of(columns.get(column));
    }

    boolean isNil(int column) {
        return columns.get(column) == null;
    }

    boolean isList(int column) {
        return columns.get(column) instanceof List;
    }

    /** Returns a string, or a collection if the column is what {@code read_elements} has answered to these probes. */
    ItemValue value(int column, List<Probe> probes) {
        if (!isList(column)) {
            return new StringValue(bytes(column));
        }
        RedisRows read = list(column);
        ItemValue.Type type = ItemValue.Type.valueOf(read.text(0));
        RedisRows answers = read.list(1);
        if (read.size() == 2) {
            return new ItemValue.CollectionValue(type, answers.elements());
        }
        Map<Probe, Probe.Found> found = new HashMap<>();
        for (int i = 0; i < probes.size(); i++) {
            found.put(
                    probes.get(i),
                    answers.isList(i)
                            ? new Probe.Found(answers.list(i).elements())
                            : new Probe.Found((int) answers.number(i), Elements.NONE));
        }
        return new ItemValue.Excerpt(type, (int) read.number(2), read.number(3), found);
    }

    ItemValue outline(int column) {
        String[] parts = text(column).split(" ", 2);
        return new ItemValue.Outline(ItemValue.Type.valueOf(parts[0]), Long.parseLong(parts[1]));
    }

    OptionalLong optionalLong(int column) {
        return text(column).isEmpty() ? OptionalLong.empty() : OptionalLong.of(number(column));
    }

    /** Seven columns from here on. */
    OwnerRecord owner(int first) {
        String successor = text(first + 6);
        return new OwnerRecord(
                Role.valueOf(text(first)),
                number(first + 1),
                new Fence(number(first + 2), number(first + 3)),
                text(first + 4).equals("1"),
                text(first + 5).equals("1"),
                successor.isEmpty() ? Optional.empty() : Optional.of(new PartitionId(successor)));
    }

    /** Two columns from here on. */
    Optional<Home> home(int first) {
        String partition = text(first);
        return partition.isEmpty()
                ? Optional.empty()
                : Optional.of(new Home(new PartitionId(partition), number(first + 1)));
    }

    /** Kind, expiry, string and fields from here on; past its expiry or not. */
    ItemContent content(int first) {
        String kind = text(first);
        if (kind.isEmpty()) {
            return ItemContent.ABSENT;
        }
        ItemValue value = kind.equals("STRING")
                ? new StringValue(bytes(first + 2))
                : new ItemValue.CollectionValue(
                        ItemValue.Type.valueOf(kind), list(first + 3).elements());
        return new ItemContent(Optional.of(value), optionalLong(first + 1));
    }

    private Elements elements() {
        Elements.Builder fields = new Elements.Builder();
        for (int i = 0; i < size(); i += 2) {
            fields.add(bytes(i).array(), bytes(i + 1).array());
        }
        return fields.build();
    }
}
