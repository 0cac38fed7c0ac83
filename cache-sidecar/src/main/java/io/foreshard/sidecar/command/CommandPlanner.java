package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.RequestParser;
import io.foreshard.sidecar.routing.Listings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns a request into a plan, with the checks of Redis in their order: known, complete, logged in, allowed. Thread-safe. */
public final class CommandPlanner {

    /** The name under which other requests are counted. */
    public static final String UNKNOWN = "unknown";

    private static final int MAX_ECHOED = 128;

    /** First words of HTTP, which a browser sends; Redis closes the connection as well. */
    private static final Set<String> HTTP = Set.of("post", "host:");

    private static final String NO_AUTH = "NOAUTH Authentication required.";

    private final CommandTable table;
    private final Command get;
    private final KeySpace keys;

    /**
     * What commands need that are not about items.
     *
     * @param info returns the text of INFO for the requested sections
     * @param multiAsBatch whether MULTI may have the keys of several customers
     * @param keptAfterEnd how long the stores keep the record of a key that has ended
     */
    public record Services(
            Function<List<String>, String> info,
            KeySpace keys,
            Listings listings,
            HomeCommands homes,
            SlowLog slowLog,
            InstantSource clock,
            boolean multiAsBatch,
            Duration keptAfterEnd) {}

    public CommandPlanner(Services services) {
        this.keys = services.keys();
        this.table = new CommandTable(services);
        this.get = Objects.requireNonNull(table.find("get"));
    }

    /** Returns the name under which a request is counted. */
    public String nameOf(byte[][] request) {
        Command command = find(request);
        if (command != null) {
            return command.name();
        }
        String name = lowerCaseName(request);
        return MissingCommands.contains(name) ? name : UNKNOWN;
    }

    /** Returns whether the key names a customer's rows in a table group. */
    public boolean isTableGroup(Key key) {
        return keys.tableGroups().contains(key.item().itemId());
    }

    private static String lowerCaseName(byte[][] request) {
        return cut(request[0], MAX_ECHOED).toLowerCase(Locale.ROOT);
    }

    /** @param request the command's name and its arguments, at least the name */
    public Plan plan(byte[][] request, ClientSession session, long nowMillis) {
        Command command = find(request);
        Transaction open = session.transaction();
        try {
            if (RequestParser.isDropped(request)) {
                throw new CommandException(Replies.NO_ROOM);
            }
            if (command == null) {
                return unlisted(request, session);
            }
            check(command, request, session);
            Arguments arguments = new Arguments(request, session, keys, command.writes());
            return open == null || TransactionCommands.isNeverQueued(command)
                    ? command.planner().plan(arguments)
                    : open.queue(command, arguments);
        } catch (CommandException e) {
            if (open != null) {
                open.abort(e.reply());
            }
            return new Plan.Answer(e.reply());
        }
    }

    private static Plan unlisted(byte[][] request, ClientSession session) throws CommandException {
        String name = lowerCaseName(request);
        if (HTTP.contains(name)) {
            return new Plan.Disconnect();
        }
        throw new CommandException(MissingCommands.refusal(name)
                .map(refusal -> new Reply.Failure(session.user().isEmpty() ? NO_AUTH : refusal))
                .orElseGet(() -> unknown(request)));
    }

    private static void check(Command command, byte[][] request, ClientSession session) throws CommandException {
        if (!command.accepts(request.length)) {
            throw CommandException.wrongArity(command.name());
        }
        if (session.mayTouchEverything()) {
            return;
        }
        Optional<User> user = session.user();
        if (user.isEmpty() && !command.isOpenToAll()) {
            throw new CommandException(NO_AUTH);
        }
        if (user.isPresent() && !command.isAllowed(user.get(), request)) {
            throw CommandException.noPermission();
        }
    }

    private @Nullable Command find(byte[][] request) {
        return RequestParser.isGet(request) ? get : table.find(new String(request[0], UTF_8));
    }

    /** Redis's own words, since some clients parse them. */
    private static Reply.Failure unknown(byte[][] request) {
        StringBuilder arguments = new StringBuilder();
        for (int i = 1; i < request.length && arguments.length() < MAX_ECHOED; i++) {
            arguments
                    .append('\'')
                    .append(cut(request[i], MAX_ECHOED - arguments.length()))
                    .append("' ");
        }
        return Reply.Failure.unknownCommand(
                "'" + cut(request[0], MAX_ECHOED) + "', with args beginning with: " + arguments);
    }

    private static String cut(byte[] text, int length) {
        return new String(text, 0, Math.min(text.length, length), UTF_8);
    }
}
