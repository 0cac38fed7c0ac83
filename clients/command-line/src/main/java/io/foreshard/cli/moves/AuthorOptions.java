package io.foreshard.cli.moves;

import io.foreshard.operations.actions.Author;
import picocli.CommandLine.Option;

/** The options that show other operators who has done something, and why. */
final class AuthorOptions {

    @Option(
            names = "--by",
            paramLabel = "NAME",
            description = "Who does it, for the other operators; default: your login name")
    private String by = loginName();

    @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for the other operators")
    private String reason = "";

    Author author() {
        return new Author(by, reason);
    }

    /** For actions of which nothing remains that others could look at. */
    static Author loginUser() {
        return new Author(loginName(), "");
    }

    private static String loginName() {
        return System.getProperty("user.name", "an operator");
    }
}
