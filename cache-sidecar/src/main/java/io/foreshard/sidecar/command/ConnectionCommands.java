package io.foreshard.sidecar.command;

import io.foreshard.core.keys.ClientKey;
import io.foreshard.sidecar.resp.Reply;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Commands about the connection itself. */
final class ConnectionCommands {

    /** The server version that clients judge our abilities by. */
    static final String VERSION = "7.0.15";

    private static final Map<String, String> SETTINGS = Map.of(
            "save",
            "",
            "appendonly",
            "no",
            "databases",
            Integer.toString(ClientKey.DATABASES),
            "maxmemory-policy",
            "noeviction");

    private ConnectionCommands() {}

    static Reply ping(Arguments arguments, ClientSession session) throws CommandException {
        if (arguments.count() > 2) {
            throw CommandException.wrongArity("ping");
        }
        return arguments.count() == 1 ? new Reply.Simple("PONG") : new Reply.Bulk(arguments.bytes(1));
    }

    static Reply select(Arguments arguments, ClientSession session) throws CommandException {
        long database = arguments.integer(1);
        return database >= 0 && database < ClientKey.DATABASES
                ? session.select((int) database)
                : new Reply.Failure("ERR DB index is out of range");
    }

    static Reply time(Instant now) {
        return Replies.array(
                List.of(now.getEpochSecond(), now.getNano() / 1000L), part -> Reply.Bulk.of(part.toString()));
    }

    static Reply auth(Arguments arguments, ClientSession session) throws CommandException {
        if (arguments.count() > 3) {
            throw new CommandException(Arguments.SYNTAX);
        }
        return arguments.count() == 2
                ? session.authenticateDefault(arguments.bytes(1).array())
                : session.authenticate(arguments.text(1), arguments.bytes(2).array());
    }

    /** HELLO [version [AUTH user password] [SETNAME name]]: all of it, or nothing. */
    static Reply hello(Arguments arguments, ClientSession session) throws CommandException {
        int protocol = arguments.count() > 1 ? protocol(arguments) : session.protocol();
        int auth = 0;
        String name = session.name();
        for (int index = 2; index < arguments.count(); ) {
            String option = arguments.word(index);
            if (option.equals("auth") && index + 2 < arguments.count()) {
                auth = index;
                index += 3;
            } else if (option.equals("setname") && index + 1 < arguments.count()) {
                name = ClientSession.checkedName(arguments.text(index + 1));
                index += 2;
            } else {
                throw new CommandException("ERR Syntax error in HELLO option '" + arguments.text(index) + "'");
            }
        }
        Reply login = auth == 0
                ? Reply.OK
                : session.authenticate(
                        arguments.text(auth + 1), arguments.bytes(auth + 2).array());
        if (login instanceof Reply.Failure) {
            return login;
        }
        if (session.user().isEmpty()) {
            throw new CommandException("NOAUTH HELLO must be called with the client already authenticated, otherwise"
                    + " the HELLO AUTH <user> <pass> option can be used to authenticate the client and select"
                    + " the RESP protocol version at the same time");
        }
        session.name(name);
        return session.greet(protocol, VERSION);
    }

    private static int protocol(Arguments arguments) throws CommandException {
        long wanted = arguments.integer(1, "ERR Protocol version is not an integer or out of range");
        if (wanted != 2 && wanted != 3) {
            throw new CommandException("NOPROTO unsupported protocol version");
        }
        return (int) wanted;
    }

    static Reply client(Arguments arguments, ClientSession session) throws CommandException {
        String word = arguments.word(1);
        int expected = switch (word) {
            case "id", "getname", "info", "list" -> 2;
            case "setname", "no-evict", "no-touch" -> 3;
            case "setinfo" -> 4;
            default -> throw arguments.unknownSubcommand();
        };
        if (arguments.count() != expected) {
            throw CommandException.wrongArity("client|" + word);
        }
        return switch (word) {
            case "id" -> new Reply.Amount(session.id());
            case "getname" -> session.name().isEmpty() ? Reply.NULL : Reply.Bulk.of(session.name());
            case "setname" -> session.name(ClientSession.checkedName(arguments.text(2)));
            case "info", "list" -> new Reply.Verbatim(session.describe() + "\n");
            case "no-touch" -> session.noTouch(arguments.word(2));
            case "setinfo" -> arguments.word(2).equals("lib-name") ? session.library(arguments.word(3)) : Reply.OK;
            default -> Reply.OK;
        };
    }

    /** Users are made in the configuration; WHOAMI is what a connection may ask. */
    static Reply acl(Arguments arguments, ClientSession session) throws CommandException {
        if (!arguments.word(1).equals("whoami")) {
            throw arguments.unknownSubcommand();
        }
        return Reply.Bulk.of(session.user().map(User::name).orElse(""));
    }

    /** What redis-benchmark and some clients ask; nothing can be set. */
    static Reply config(Arguments arguments, ClientSession session) throws CommandException {
        if (!arguments.word(1).equals("get")) {
            throw arguments.unknownSubcommand();
        }
        if (arguments.count() < 3) {
            throw CommandException.wrongArity("config|get");
        }
        List<Reply> pairs = new ArrayList<>();
        for (int i = 2; i < arguments.count(); i++) {
            String name = arguments.word(i);
            if (SETTINGS.containsKey(name)) {
                pairs.add(Reply.Bulk.of(name));
                pairs.add(Reply.Bulk.of(SETTINGS.get(name)));
            }
        }
        return new Reply.Pairs(pairs);
    }
}
