package io.foreshard.sidecar.command;

import io.foreshard.sidecar.resp.Reply;
import java.util.Set;

/** A command that cannot be planned: the error to answer. Carries no stack trace, since clients cause it at will. */
final class CommandException extends Exception {

    private static final long serialVersionUID = 1L;
    private static final Set<String> CODES_OF_MISTAKES = Set.of("ERR", "NOSCRIPT");

    private final Reply.Failure.Kind kind;

    CommandException(String error) {
        this(new Reply.Failure(error));
    }

    CommandException(Reply.Failure error) {
        super(error.text(), null, false, false);
        this.kind = error.kind();
    }

    static CommandException wrongArity(String command) {
        return new CommandException("ERR wrong number of arguments for '" + command + "' command");
    }

    /** @param why must not quote the request, since it is logged once per text */
    static CommandException unsupported(String why) {
        return new CommandException(Reply.Failure.UNSUPPORTED + why);
    }

    static CommandException noPermission() {
        return new CommandException("NOPERM this user has no permissions to access one of the keys used as arguments");
    }

    /** Whether Redis would give the same error when it executes the command. */
    boolean isMistakeOfClient() {
        return CODES_OF_MISTAKES.contains(reply().code());
    }

    Reply.Failure reply() {
        return new Reply.Failure(String.valueOf(getMessage()), false, kind);
    }
}
