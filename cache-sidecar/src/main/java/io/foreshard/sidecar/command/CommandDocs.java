package io.foreshard.sidecar.command;

import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Answers COMMAND and its subcommands. */
final class CommandDocs {

    private static final Reply NONE = new Reply.Array(List.of());

    private CommandDocs() {}

    static Reply describe(Arguments arguments, Map<String, Command> commands) throws CommandException {
        if (arguments.count() == 1) {
            return Replies.array(commands.values(), CommandDocs::entry);
        }
        List<String> requested = arguments.wordsFrom(2);
        List<String> named = requested.isEmpty() ? List.copyOf(commands.keySet()) : requested;
        return switch (arguments.word(1)) {
            case "count" -> new Reply.Amount(commands.size());
            case "list" -> Replies.array(commands.keySet(), Reply.Bulk::of);
            case "info" -> Replies.array(named, name -> entry(commands.get(name)));
            case "docs" -> docs(named, commands);
            default -> throw arguments.unknownSubcommand();
        };
    }

    private static Reply entry(@Nullable Command command) {
        if (command == null) {
            return Reply.NULL;
        }
        return new Reply.Array(List.of(
                Reply.Bulk.of(command.name()),
                new Reply.Amount(command.arity()),
                new Reply.Labels(command.flags()),
                new Reply.Amount(command.firstKey()),
                new Reply.Amount(command.lastKey()),
                new Reply.Amount(command.keyStep()),
                NONE,
                NONE,
                NONE,
                NONE));
    }

    private static Reply docs(List<String> requested, Map<String, Command> commands) {
        List<Reply> pairs = new ArrayList<>();
        for (String name : requested) {
            Command command = commands.get(name);
            if (command != null) {
                pairs.add(Reply.Bulk.of(name));
                pairs.add(new Reply.Pairs(List.of(
                        Reply.Bulk.of("summary"), Reply.Bulk.of(command.summary()),
                        Reply.Bulk.of("group"), Reply.Bulk.of(command.group()))));
            }
        }
        return new Reply.Pairs(pairs);
    }
}
