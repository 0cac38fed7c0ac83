package io.foreshard.sidecar.command;

import io.foreshard.core.keys.ClientKey;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.access.Draft;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.command.CommandSection.Keys;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.List;
import java.util.Optional;

/** Commands that give a value another key. They read and write all of it. Stateless. */
final class KeyCopies {

    private static final String SAME_KEY = "ERR source and destination objects are the same";

    private KeyCopies() {}

    static void addTo(CommandSection group) {
        group.write("rename", 3, Keys.FIRST_TWO, "Renames a key", a -> rename(a, true));
        group.write(
                "renamenx", 3, Keys.FIRST_TWO, "Renames a key if the new one does not exist", a -> rename(a, false));
        group.write("copy", -3, Keys.FIRST_TWO, "Copies a value to another key", KeyCopies::copy);
        group.write("move", 3, "Moves a key to another database", KeyCopies::move);
        group.write(
                "sort",
                -2,
                Keys.FIRST_AND_FURTHER,
                "Returns or stores the sorted members of a collection",
                SortCommand::plan);
        group.read("sort_ro", -2, "Returns the sorted members of a collection", SortCommand::plan);
    }

    private static Plan rename(Arguments arguments, boolean replaces) throws CommandException {
        List<Key> keys = arguments.keys(1, 2);
        Key from = keys.get(0);
        Key to = keys.get(1);
        if (replaces && !Plan.canBeAtomic(keys)) {
            return new Plan.Steps(keys, items -> new Rename(from, to, items).run(), 0);
        }
        return DraftCommands.write(keys, drafts -> {
            if (drafts.of(from).type().isEmpty()) {
                return Rename.NO_SUCH_KEY;
            }
            boolean isMoved = !from.equals(to) && move(drafts.of(from), drafts.of(to), replaces);
            if (replaces && !isMoved && !from.equals(to)) {
                return Drafts.TOO_LARGE;
            }
            return replaces ? Reply.OK : Replies.flag(isMoved);
        });
    }

    private static Plan copy(Arguments arguments) throws CommandException {
        boolean replaces = false;
        int database = arguments.session().database();
        for (int i = 3; i < arguments.count(); i++) {
            if (arguments.hasOption(i, "db", 1)) {
                database = database(arguments, ++i);
            } else {
                Arguments.requireSyntax(arguments.hasOption(i, "replace", 0));
                replaces = true;
            }
        }
        List<Key> keys = different(arguments.key(1), arguments.key(2, database));
        boolean mayReplace = replaces;
        return DraftCommands.write(
                keys, drafts -> Replies.flag(copy(drafts.of(keys.get(0)), drafts.of(keys.get(1)), mayReplace)));
    }

    private static Plan move(Arguments arguments) throws CommandException {
        List<Key> keys = different(arguments.key(1), arguments.key(1, database(arguments, 2)));
        return DraftCommands.write(
                keys, drafts -> Replies.flag(move(drafts.of(keys.get(0)), drafts.of(keys.get(1)), false)));
    }

    private static int database(Arguments arguments, int index) throws CommandException {
        long database = arguments.integer(index);
        if (database < 0 || database >= ClientKey.DATABASES) {
            throw new CommandException("ERR DB index is out of range");
        }
        return (int) database;
    }

    private static List<Key> different(Key from, Key to) throws CommandException {
        if (from.equals(to)) {
            throw new CommandException(SAME_KEY);
        }
        return List.of(from, to);
    }

    private static boolean copy(Draft from, Draft to, boolean replaces) {
        Optional<Mutation.Put> put = to.type().isEmpty() || replaces ? from.asPut() : Optional.empty();
        return put.map(to::apply).filter(Mutation.Reply.Done.class::isInstance).isPresent();
    }

    private static boolean move(Draft from, Draft to, boolean replaces) {
        boolean isCopied = copy(from, to, replaces);
        if (isCopied) {
            from.apply(new Mutation.Delete(false));
        }
        return isCopied;
    }
}
