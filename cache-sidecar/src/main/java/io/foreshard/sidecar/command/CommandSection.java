package io.foreshard.sidecar.command;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Adds the commands of one group of Redis' documentation to the table. Their arity is that of {@link Command}.
 *
 * @param name for COMMAND DOCS
 */
record CommandSection(String name, Map<String, Command> table) {

    private static final List<String> READ = List.of("readonly", "fast");
    private static final List<String> WRITE = List.of("write", "denyoom", "fast");

    /**
     * Where a command has its keys.
     *
     * @param last -1 for the last argument
     * @param isMovable whether it has further keys, at places that its arguments decide
     */
    record Keys(int first, int last, int step, boolean isMovable) {

        static final Keys FIRST = new Keys(1, 1, 1, false);
        static final Keys FIRST_TWO = new Keys(1, 2, 1, false);
        static final Keys ALL = new Keys(1, -1, 1, false);
        static final Keys EVERY_OTHER = new Keys(1, -1, 2, false);
        static final Keys COUNTED = new Keys(0, 0, 0, true);
        static final Keys FIRST_AND_FURTHER = new Keys(1, 1, 1, true);
    }

    void read(String command, int arity, String summary, Command.Planner planner) {
        read(command, arity, Keys.FIRST, summary, planner);
    }

    void write(String command, int arity, String summary, Command.Planner planner) {
        write(command, arity, Keys.FIRST, summary, planner);
    }

    void read(String command, int arity, Keys keys, String summary, Command.Planner planner) {
        table.put(
                command,
                new Command(
                        command,
                        arity,
                        flags(READ, keys),
                        keys.first(),
                        keys.last(),
                        keys.step(),
                        name,
                        summary,
                        planner));
    }

    void write(String command, int arity, Keys keys, String summary, Command.Planner planner) {
        table.put(
                command,
                new Command(
                        command,
                        arity,
                        flags(WRITE, keys),
                        keys.first(),
                        keys.last(),
                        keys.step(),
                        name,
                        summary,
                        planner));
    }

    private static List<String> flags(List<String> access, Keys keys) {
        return keys.isMovable()
                ? Stream.concat(access.stream(), Stream.of("movablekeys")).toList()
                : access;
    }
}
