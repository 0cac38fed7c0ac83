package io.foreshard.partitions.redis;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.OperationId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Arguments of a script, in order. */
final class ScriptArguments {

    private final List<byte[]> list = new ArrayList<>();

    ScriptArguments text(String argument) {
        list.add(argument.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    ScriptArguments number(long argument) {
        return text(Long.toString(argument));
    }

    ScriptArguments flag(boolean argument) {
        return text(argument ? "1" : "0");
    }

    ScriptArguments item(ItemId item) {
        return text(item.customerId()).text(item.itemId());
    }

    /** Adds the same text as {@link OperationId#hex}, whose formatter is too slow for every write. */
    ScriptArguments operation(OperationId id) {
        return text(HexFormat.of().toHexDigits(id.high()) + HexFormat.of().toHexDigits(id.low()));
    }

    ScriptArguments bytes(Bytes argument) {
        list.add(argument.array());
        return this;
    }

    byte[][] toArray() {
        return list.toArray(byte[][]::new);
    }
}
