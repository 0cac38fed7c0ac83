package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.sidecar.items.Listings;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.RequestParser;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns a request into a plan, with the checks of Redis in their order: known, complete, logged in, allowed. Thread-safe. */
public final class Commands {

    /** The name under which other requests are counted. */
    public static final String UNKNOWN = "unknown";

    private static final int MAX_ECHOED = 128;

    /** First words of HTTP, which a browser sends; Redis closes the connection as well. */
    private static final Set<String> HTTP = Set.of("post", "host:");

    private static final Reply NO_AUTH = new Reply.Failure("NOAUTH Authentication required.");
    private static final Reply NO_PERMISSION =
            new Reply.Failure("NOPERM this user has no permissions to access one of the keys used as arguments");

    private final CommandTable table;
    private final Command get;
    private final KeySpace keys;

    /**
     * What commands need that are not about items.
     *
     * @param info returns the text of INFO for the requested sections
     */
    public record Services(
            Function<List<String>, String> info,
            KeySpace keys,
            Listings listings,
            HomeCommands homes,
            SlowLog slowLog) {}

    public Commands(Services services) {
        this.keys = services.keys();
        this.table = new CommandTable(services);
        this.get = Objects.requireNonNull(table.find("get"));
    }

    /** The name under which a request is counted. */
    public String nameOf(byte[][] request) {
        Command command = find(request);
        if (command != null) {
            return command.name();
        }
        String name = lowerCaseName(request);
        return MissingCommands.refusal(name).isPresent() ? name : UNKNOWN;
    }

    private static String lowerCaseName(byte[][] request) {
        return cut(request[0], MAX_ECHOED).toLowerCase(Locale.ROOT);
    }

    /** @param request the command's name and its arguments, at least the name */
    public Plan plan(byte[][] request, Session session, long nowMillis) {
        Command command = find(request);
        if (command == null) {
            return unlisted(request, session);
        }
        Reply refusal = refusal(command, request, session);
        if (refusal != null) {
            return new Plan.Answer(refusal);
        }
        try {
            return command.planner().plan(new Arguments(request, session, keys));
        } catch (CommandException e) {
            return new Plan.Answer(e.reply());
        }
    }

    private static Plan unlisted(byte[][] request, Session session) {
        String name = lowerCaseName(request);
        if (HTTP.contains(name)) {
            return new Plan.Disconnect();
        }
        if (!Transactions.NAMES.contains(name)) {
            return new Plan.Answer(MissingCommands.refusal(name)
                    .map(refusal -> session.user().isEmpty() ? NO_AUTH : refusal)
                    .orElseGet(() -> unknown(request)));
        }
        return new Plan.Answer(session.user().isEmpty() ? NO_AUTH : Transactions.answer(name, session));
    }

    private static @Nullable Reply refusal(Command command, byte[][] request, Session session) {
        if (!command.accepts(request.length)) {
            return CommandException.wrongArity(command.name()).reply();
        }
        if (session.mayTouchEverything()) {
            return null;
        }
        Optional<User> user = session.user();
        if (user.isEmpty()) {
            return command.isOpenToAll() ? null : NO_AUTH;
        }
        if (!command.isAllowed(user.get(), request)) {
            return NO_PERMISSION;
        }
        return session.isInTransaction() ? Transactions.within(command.name()) : null;
    }

    private @Nullable Command find(byte[][] request) {
        return RequestParser.isGet(request) ? get : table.find(new String(request[0], UTF_8));
    }

    /** Redis's own words, since some clients parse them. */
    private static Reply unknown(byte[][] request) {
        StringBuilder arguments = new StringBuilder();
        for (int i = 1; i < request.length && arguments.length() < MAX_ECHOED; i++) {
            arguments
                    .append('\'')
                    .append(cut(request[i], MAX_ECHOED - arguments.length()))
                    .append("' ");
        }
        return new Reply.Failure(
                "ERR unknown command '" + cut(request[0], MAX_ECHOED) + "', with args beginning with: " + arguments);
    }

    private static String cut(byte[] text, int length) {
        return new String(text, 0, Math.min(text.length, length), UTF_8);
    }
}
