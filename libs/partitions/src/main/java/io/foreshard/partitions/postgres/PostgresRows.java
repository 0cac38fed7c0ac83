package io.foreshard.partitions.postgres;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Probe;
import io.foreshard.core.store.Role;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Between rows and the contract's values. */
public final class PostgresRows {

    private PostgresRows() {}

    /** The item's own record; a missing row reads as none. */
    public static OwnerRecord owner(ResultSet row) throws SQLException {
        String role = row.getString("role");
        if (role == null) {
            return OwnerRecord.NONE;
        }
        return new OwnerRecord(
                Role.valueOf(role),
                row.getLong("epoch"),
                new Fence(row.getLong("fence_epoch"), row.getLong("fence_claim")),
                row.getBoolean("closed"),
                row.getBoolean("inherited"),
                Optional.ofNullable(row.getString("successor")).map(PartitionId::new));
    }

    /** What is held, past its expiry or not. */
    static ItemContent content(ResultSet row) throws SQLException {
        return content(row, List.of(), "elements");
    }

    /** @param elementsColumn has the answer to the probes */
    static ItemContent content(ResultSet row, List<Probe> probes, String elementsColumn) throws SQLException {
        String kind = row.getString("kind");
        return kind == null
                ? ItemContent.ABSENT
                : new ItemContent(
                        Optional.of(value(row, ItemValue.Type.valueOf(kind), probes, elementsColumn)),
                        optionalLong(row, "expires_at"));
    }

    private static ItemValue value(ResultSet row, ItemValue.Type type, List<Probe> probes, String elementsColumn)
            throws SQLException {
        if (type == ItemValue.Type.STRING) {
            return new StringValue(Bytes.wrap(row.getBytes("value")));
        }
        byte[] packed = row.getBytes(elementsColumn);
        return packed == null
                ? new ItemValue.CollectionValue(type, ElementsJson.parse(row.getBytes("fields")))
                : PackedElements.parse(type, row.getLong("size"), packed, probes);
    }

    static Optional<ItemSnapshot> snapshot(ResultSet row) throws SQLException {
        long version = row.getLong("version");
        if (version == 0) {
            return Optional.empty();
        }
        ItemContent content = content(row);
        return Optional.of(new ItemSnapshot(content.value(), version, content.expiresAtMillis()));
    }

    static ItemContent outline(ResultSet row) throws SQLException {
        String kind = row.getString("kind");
        if (kind == null) {
            return ItemContent.ABSENT;
        }
        ItemValue outline = new ItemValue.Outline(ItemValue.Type.valueOf(kind), row.getLong("size"));
        return new ItemContent(Optional.of(outline), optionalLong(row, "expires_at"));
    }

    static OptionalLong optionalLong(ResultSet row, String column) throws SQLException {
        long value = row.getLong(column);
        return row.wasNull() ? OptionalLong.empty() : OptionalLong.of(value);
    }

    static ItemId item(ResultSet row) throws SQLException {
        return new ItemId(text(row, "customer"), text(row, "item"));
    }

    static String text(ResultSet row, String column) throws SQLException {
        return new String(row.getBytes(column), StandardCharsets.UTF_8);
    }

    /** The bytes of a string; null if it is none. */
    static byte @Nullable [] bytes(@Nullable ItemValue value) {
        return value instanceof StringValue string ? string.bytes().array() : null;
    }

    /** The elements of a collection as JSON; null if it is none. */
    static @Nullable String json(@Nullable ItemValue value) {
        return value instanceof ItemValue.CollectionValue collection
                ? ElementsJson.format(collection.elements(), Set.of())
                : null;
    }
}
