package io.foreshard.sidecar.command;

import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Span;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.List;
import java.util.function.Function;

/** LMPOP and ZMPOP, which take elements from the first of some keys that has any. Stateless. */
final class MultiPop {

    private MultiPop() {}

    /** @param reply lists the elements that were taken */
    static Plan plan(Arguments arguments, ItemValue.Type type, Function<Elements, Reply> reply)
            throws CommandException {
        long keyCount = arguments.atLeast(1, 1, "ERR numkeys should be greater than 0");
        Arguments.requireSyntax(keyCount < arguments.count() - 2);
        int end = 2 + (int) keyCount;
        boolean isList = type == ItemValue.Type.LIST;
        boolean fromHead = arguments.either(end, isList ? "left" : "min", isList ? "right" : "max");
        boolean hasCount = arguments.hasOption(end + 1, "count", 1);
        long count = hasCount ? arguments.atLeast(1, end + 2, "ERR count should be greater than 0") : 1;
        Arguments.requireSyntax(arguments.count() == end + (hasCount ? 3 : 1));
        List<Key> keys = arguments.keys(2, (int) keyCount);
        return DraftCommands.write(keys, drafts -> {
            for (int i = 0; i < keys.size(); i++) {
                Elements taken =
                        pop(drafts.of(keys.get(i)).elements(type), fromHead, (int) Math.min(count, Integer.MAX_VALUE));
                if (!taken.isEmpty()) {
                    return new Reply.Array(List.of(new Reply.Bulk(arguments.bytes(2 + i)), reply.apply(taken)));
                }
            }
            return new Reply.NullArray();
        });
    }

    /** Removes and returns elements from one end. */
    static Elements pop(ElementDraft collection, boolean fromHead, int count) {
        Elements taken = collection.range(Span.ALL, !fromHead, 0, count);
        taken.forEach(collection::remove);
        return taken;
    }
}
