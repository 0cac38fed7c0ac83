package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.HashFields;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.resp.FieldReplies;
import io.foreshard.sidecar.resp.Reply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/** Commands about hashes. A hash is one item: it is cached, written and moved as a whole, its fields in the order of their bytes. */
final class Hashes {

    private static final Reply NO_INTEGER = new Reply.Failure("ERR hash value is not an integer");

    private Hashes() {}

    /** A command that answers from the fields held, none if there is no item. */
    static Command.Planner reading(BiFunction<Arguments, HashFields, Reply> answer) {
        return arguments -> Reads.one(arguments, (copy, now) -> {
            ItemValue value = copy.valueAt(now);
            if (value instanceof ItemValue.HashValue hash) {
                return answer.apply(arguments, hash.fields());
            }
            return value == null ? answer.apply(arguments, HashFields.NONE) : Replies.WRONG_TYPE;
        });
    }

    static Reply hget(Arguments arguments, HashFields fields) {
        return Replies.bulkOrNull(fields.get(arguments.bytes(2)));
    }

    static Reply hmget(Arguments arguments, HashFields fields) {
        // Each look-up copies the value, so a name that is repeated must not be looked up again.
        Map<Bytes, Reply> found = new HashMap<>();
        return Replies.array(
                arguments.allFrom(2),
                name -> found.computeIfAbsent(name, same -> Replies.bulkOrNull(fields.get(name))));
    }

    static Reply hgetall(Arguments arguments, HashFields fields) {
        return new Reply.Pairs(new FieldReplies(fields, FieldReplies.Part.BOTH));
    }

    static Reply hkeys(Arguments arguments, HashFields fields) {
        return new Reply.Array(new FieldReplies(fields, FieldReplies.Part.NAME));
    }

    static Reply hvals(Arguments arguments, HashFields fields) {
        return new Reply.Array(new FieldReplies(fields, FieldReplies.Part.VALUE));
    }

    static Reply hexists(Arguments arguments, HashFields fields) {
        return fields.containsKey(arguments.bytes(2)) ? Reply.ONE : Reply.ZERO;
    }

    static Reply hlen(Arguments arguments, HashFields fields) {
        return new Reply.Amount(fields.size());
    }

    static Reply hstrlen(Arguments arguments, HashFields fields) {
        return new Reply.Amount(
                fields.getOrDefault(arguments.bytes(2), Bytes.EMPTY).length());
    }

    /** A hash is read as a whole, so its first page is its last, as for a small hash in Redis. */
    static Plan hscan(Arguments arguments) throws CommandException {
        var _ = Scans.cursor(arguments.text(2));
        Scans.Options options = Scans.options(arguments, 3);
        if (options.type().isPresent()) {
            throw new CommandException(Arguments.SYNTAX);
        }
        KeyPattern pattern = options.pattern();
        return reading((same, fields) -> {
                    HashFields.Builder matching = new HashFields.Builder();
                    fields.forEach((name, value) -> {
                        if (pattern.matches(name)) {
                            matching.add(name.array(), value.array());
                        }
                    });
                    List<Reply> found = new FieldReplies(matching.build(), FieldReplies.Part.BOTH);
                    return new Reply.Array(List.of(Reply.Bulk.of("0"), new Reply.Array(found)));
                })
                .plan(arguments);
    }

    /** HSET, and HMSET, which has another answer. */
    static Plan hset(Arguments arguments) throws CommandException {
        if (arguments.count() % 2 != 0) {
            throw CommandException.wrongArity(arguments.command());
        }
        Map<Bytes, Bytes> fields = new LinkedHashMap<>();
        for (int i = 2; i < arguments.count(); i += 2) {
            fields.put(arguments.bytes(i), arguments.bytes(i + 1));
        }
        Mutation put = new Mutation.HashPut(fields, false);
        boolean counts = arguments.command().equals("hset");
        return Writes.one(
                arguments, put, reply -> !counts && reply instanceof Mutation.Reply.Amount ? Reply.OK : general(reply));
    }

    static Plan hsetnx(Arguments arguments) throws CommandException {
        Mutation put = new Mutation.HashPut(Map.of(arguments.bytes(2), arguments.bytes(3)), true);
        return Writes.one(arguments, put, Hashes::general);
    }

    static Plan hdel(Arguments arguments) throws CommandException {
        Set<Bytes> names = new HashSet<>(arguments.allFrom(2));
        return Writes.one(arguments, new Mutation.HashRemove(names), Hashes::general);
    }

    static Plan hincrby(Arguments arguments) throws CommandException {
        Mutation add = new Mutation.HashAdd(arguments.bytes(2), arguments.integer(3));
        Mutation.Reply noInteger = new Mutation.Reply.Failed(Mutation.Failure.NOT_AN_INTEGER);
        return Writes.one(arguments, add, reply -> reply.equals(noInteger) ? NO_INTEGER : general(reply));
    }

    private static Reply general(Mutation.Reply reply) {
        return Replies.of(reply, Reply.OK, Reply.NULL);
    }
}
