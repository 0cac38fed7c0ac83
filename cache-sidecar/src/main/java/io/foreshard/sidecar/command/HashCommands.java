package io.foreshard.sidecar.command;

import static io.foreshard.core.store.ItemValue.Type.HASH;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.resp.ElementReplies;
import io.foreshard.sidecar.resp.ElementReplies.Part;
import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Commands about hashes, whose fields are listed in the order of their bytes. Stateless. */
final class HashCommands {

    private static final Reply NO_INTEGER = new Reply.Failure("ERR hash value is not an integer");

    private HashCommands() {}

    static void addTo(CommandSection group) {
        group.read(
                "hget",
                3,
                "Returns the value of a field",
                a -> read(a, hash -> Replies.bulkOrNull(hash.get(a.bytes(2)))));
        group.read("hmget", -3, "Returns the values of fields", a -> read(a, hash -> values(hash, a.allFrom(2))));
        group.read(
                "hgetall",
                2,
                "Returns all fields and their values",
                a -> read(a, hash -> new Reply.Pairs(new ElementReplies(hash.all(), Part.BOTH))));
        group.read("hkeys", 2, "Returns all fields", a -> read(a, hash -> Replies.list(hash.all(), Part.NAME)));
        group.read("hvals", 2, "Returns all values", a -> read(a, hash -> Replies.list(hash.all(), Part.VALUE)));
        group.read(
                "hexists",
                3,
                "Returns whether a field exists",
                a -> read(a, hash -> Replies.flag(hash.get(a.bytes(2)) != null)));
        group.read("hlen", 2, "Returns the number of fields", a -> read(a, hash -> new Reply.Amount(hash.count())));
        group.read("hstrlen", 3, "Returns the length of a field's value", HashCommands::hstrlen);
        group.read(
                "hscan",
                -3,
                "Returns the matching fields and their values",
                a -> ElementPicks.scan(a, HASH, Part.BOTH));
        group.read("hrandfield", -2, "Returns random fields", a -> ElementPicks.random(a, HASH));
        group.write("hincrbyfloat", 4, "Adds to the number in a field", Floats::hincrbyfloat);
        group.write("hset", -4, "Sets fields", HashCommands::hset);
        group.write("hmset", -4, "Sets fields", HashCommands::hset);
        group.write(
                "hsetnx",
                4,
                "Sets a field if it does not exist",
                a -> Writes.patch(a, Mutation.Patch.setFields(Map.of(a.bytes(2), a.bytes(3)), true)));
        group.write("hdel", -3, "Deletes fields, and with the last one the key", a -> Writes.remove(a, HASH));
        group.write("hincrby", 4, "Adds to the integer in a field", HashCommands::hincrby);
    }

    private static Plan read(Arguments arguments, DraftCommands.OnElements meaning) throws CommandException {
        return DraftCommands.read(arguments, HASH, meaning);
    }

    private static Reply values(ElementDraft hash, List<Bytes> names) {
        List<Reply> values = new ArrayList<>(names.size());
        for (Bytes value : hash.getAll(names)) {
            values.add(Replies.bulkOrNull(value));
        }
        return new Reply.Array(values);
    }

    private static Plan hstrlen(Arguments arguments) throws CommandException {
        return read(
                arguments,
                hash -> new Reply.Amount(Objects.requireNonNullElse(hash.get(arguments.bytes(2)), Bytes.EMPTY)
                        .length()));
    }

    /** HSET, and HMSET, which has another answer. */
    private static Plan hset(Arguments arguments) throws CommandException {
        if (arguments.count() % 2 != 0) {
            throw CommandException.wrongArity(arguments.command());
        }
        Elements.Builder fields = new Elements.Builder();
        for (int i = 2; i < arguments.count(); i += 2) {
            fields.add(new Element(arguments.bytes(i), arguments.bytes(i + 1)));
        }
        Mutation.Patch put = Mutation.Patch.put(HASH, fields.build(), Mutation.Overwrite.ALWAYS);
        return arguments.command().equals("hset")
                ? Writes.patch(arguments, put)
                : Writes.one(arguments, put, reply -> Replies.unlessFailed(reply, Reply.OK));
    }

    private static Plan hincrby(Arguments arguments) throws CommandException {
        Mutation add = new Mutation.HashAdd(arguments.bytes(2), arguments.integer(3));
        Mutation.Reply noInteger = new Mutation.Reply.Failed(Mutation.Failure.NOT_AN_INTEGER);
        return Writes.one(
                arguments,
                add,
                reply -> reply.equals(noInteger) ? NO_INTEGER : Replies.of(reply, Reply.OK, Reply.NULL));
    }
}
