package io.foreshard.partitions.redis;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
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

    /** Adds the keys of an item and of its customer. A script takes longer to join them than to receive them. */
    ScriptArguments keys(ItemId item) {
        return text("fs:i:" + item.customerId() + ":" + item.itemId()).text("fs:c:" + item.customerId());
    }

    ScriptArguments bytes(Bytes argument) {
        list.add(argument.array());
        return this;
    }

    byte[][] toArray() {
        return list.toArray(byte[][]::new);
    }
}
