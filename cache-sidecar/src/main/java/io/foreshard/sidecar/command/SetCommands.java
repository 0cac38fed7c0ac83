package io.foreshard.sidecar.command;

import static io.foreshard.core.store.ItemValue.Type.SET;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.ElementSelection;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.command.CommandSection.Keys;
import io.foreshard.sidecar.command.SetAlgebra.Operation;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.ElementReplies;
import io.foreshard.sidecar.resp.Reply;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/** Commands about sets, whose members are listed in the order of their bytes. Stateless. */
final class SetCommands {

    private SetCommands() {}

    static void addTo(CommandSection group) {
        group.read(
                "scard",
                2,
                "Returns the number of members",
                a -> DraftCommands.read(a, SET, set -> new Reply.Amount(set.count())));
        group.read("smembers", 2, "Returns all members", a -> DraftCommands.read(a, SET, set -> members(set.all())));
        group.read(
                "sismember",
                3,
                "Returns whether a set has a member",
                a -> DraftCommands.read(a, SET, set -> Replies.flag(set.get(a.bytes(2)) != null)));
        group.read("smismember", -3, "Returns whether a set has each of these members", SetCommands::smismember);
        group.read("srandmember", -2, "Returns random members", a -> ElementPicks.random(a, SET));
        group.read(
                "sscan", -3, "Returns the matching members", a -> ElementPicks.scan(a, SET, ElementReplies.Part.NAME));
        group.read("sintercard", -3, Keys.COUNTED, "Counts the members that all sets have", SetCommands::sintercard);
        group.write(
                "sadd",
                -3,
                "Adds members",
                a -> Writes.patch(a, Mutation.Patch.put(SET, setOf(a.allFrom(2)), Mutation.Overwrite.IF_DIFFERENT)));
        group.write("srem", -3, "Removes members", a -> Writes.remove(a, SET));
        group.write("spop", -2, "Removes and returns random members", SetCommands::spop);
        group.write("smove", 4, Keys.FIRST_TWO, "Moves a member to another set", SetCommands::smove);
        addAlgebra(group, "sunion", Operation.UNION);
        addAlgebra(group, "sinter", Operation.INTERSECTION);
        addAlgebra(group, "sdiff", Operation.DIFFERENCE);
    }

    private static void addAlgebra(CommandSection group, String name, Operation operation) {
        String result = "the " + operation.name().toLowerCase(Locale.ROOT) + " of sets";
        group.read(name, -2, Keys.ALL, "Returns " + result, arguments -> {
            List<Key> keys = arguments.keysFrom(1);
            return DraftCommands.read(keys, drafts -> members(new SetAlgebra(sets(keys, drafts)).compute(operation)));
        });
        group.write(name + "store", -3, Keys.ALL, "Stores " + result, arguments -> {
            List<Key> keys = arguments.keysFrom(2);
            return DraftCommands.store(
                    arguments.key(1),
                    keys,
                    SET,
                    drafts -> setOf(new SetAlgebra(sets(keys, drafts))
                            .compute(operation)
                            .names()));
        });
    }

    private static List<ElementDraft> sets(List<Key> keys, Drafts drafts) {
        return keys.stream().map(key -> drafts.of(key).elements(SET)).toList();
    }

    private static Elements setOf(List<Bytes> members) {
        Elements.Builder set = new Elements.Builder();
        members.forEach(member -> set.add(new Element(member, Bytes.EMPTY)));
        return set.build();
    }

    private static Reply members(Elements set) {
        return new Reply.Members(new ElementReplies(set, ElementReplies.Part.NAME));
    }

    private static Plan smismember(Arguments arguments) throws CommandException {
        return DraftCommands.read(
                arguments,
                SET,
                set -> new Reply.Array(set.getAll(arguments.allFrom(2)).stream()
                        .map(value -> Replies.flag(value != null))
                        .toList()));
    }

    private static Plan sintercard(Arguments arguments) throws CommandException {
        long count = arguments.atLeast(1, 1, "ERR numkeys should be greater than 0");
        if (count > arguments.count() - 2) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        }
        long limit = SetAlgebra.limit(arguments, 2 + (int) count);
        List<Key> keys = arguments.keys(2, (int) count);
        return DraftCommands.read(keys, drafts -> SetAlgebra.cardinality(sets(keys, drafts), limit));
    }

    private static Plan spop(Arguments arguments) throws CommandException {
        Arguments.requireSyntax(arguments.count() <= 3);
        int count = arguments.count() == 2 ? 1 : arguments.count(2);
        long seed = ThreadLocalRandom.current().nextLong();
        return DraftCommands.write(arguments, SET, set -> {
            Elements taken = ElementPicks.distinct(set, count, seed);
            taken.forEach(set::remove);
            return arguments.count() == 2 ? ElementPicks.first(taken) : members(taken);
        });
    }

    private static Plan smove(Arguments arguments) throws CommandException {
        List<Key> keys = arguments.keys(1, 2);
        Element member = new Element(arguments.bytes(3), Bytes.EMPTY);
        return DraftCommands.write(keys, drafts -> {
            if (!drafts.isUnread() && drafts.of(keys.get(0)).type().isEmpty()) {
                return Reply.ZERO;
            }
            List<ElementDraft> sets = sets(keys, drafts);
            List<Boolean> hasIt = ElementSelection.forEach(sets, set -> set.get(member.name()) != null);
            if (hasIt.get(0) && !keys.get(0).equals(keys.get(1))) {
                sets.get(0).remove(member);
                if (!hasIt.get(1)) {
                    sets.get(1).add(member);
                }
            }
            return Replies.flag(hasIt.get(0));
        });
    }
}
