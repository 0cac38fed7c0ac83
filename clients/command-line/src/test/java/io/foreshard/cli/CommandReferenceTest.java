package io.foreshard.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes docs/reference/commands.md from the declarations of the commands, and fails when the page differs from them. */
class CommandReferenceTest {

    private static final Path PAGE = Path.of("../../docs/reference/commands.md");

    private static final String INTRODUCTION = """
            # Commands

            <!-- Generated from the declarations of the commands. To update it:
                 ./mvnw -pl clients/command-line -am test -Dtest=CommandReferenceTest -Dforeshard.docs.write=true -->

            The command is `bin/foreshard` in the archive, and `scripts/foreshard` in a checkout. [Everyday tasks](../operations/operations.md) shows it in use.

            Every command has `--help` and `--version`. Those that talk to a deployment read the configuration that `--config FILE` or the variable
            `FORESHARD_CONFIG` names, or else `foreshard.yaml`. They connect from the first region of the control plane, unless `--from REGION` names another.
            Both options may also stand before the command, and the words `help COMMAND` and `version` work too. `--config -` reads standard input,
            and then looks for relative files in the working directory. If a server refuses the first connection, a command reports that immediately.
            """;

    /** The first command that has had each declaration of an option, with its description. */
    private final Map<List<Object>, String> firstCommands = new HashMap<>();

    @Test
    void thePageInDocsDescribesEveryCommandAsItIsDeclared() throws IOException {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        commandsBelow(Foreshard.commandLine()).forEach(command -> page.append(section(command.getCommandSpec())));
        if (Boolean.getBoolean("foreshard.docs.write")) {
            Files.writeString(PAGE, page);
        }
        assertEquals(
                page.toString(),
                Files.readString(PAGE),
                "docs/reference/commands.md is out of date; its first lines say how to write it anew");
    }

    private static Stream<CommandLine> commandsBelow(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .flatMap(command -> command.getSubcommands().isEmpty() ? Stream.of(command) : commandsBelow(command));
    }

    private String section(CommandSpec command) {
        String name = command.qualifiedName();
        Map<String, List<ArgSpec>> argumentsBySection = Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream().filter(option -> !isCommon(option)))
                .filter(argument -> !argument.hidden())
                .collect(Collectors.groupingBy(
                        argument -> describingSection(argument, command), LinkedHashMap::new, Collectors.toList()));
        StringBuilder text = new StringBuilder("\n## " + name + "\n\n");
        text.append(prose(command.usageMessage().description())).append('\n');
        text.append(table(argumentsBySection.getOrDefault(name, List.of())));
        argumentsBySection.remove(name);
        argumentsBySection.forEach((section, arguments) -> text.append(reference(section, arguments)));
        return text.toString();
    }

    /** The options of a mixin are described under the first command that has it, unless a later one words them differently. */
    private String describingSection(ArgSpec argument, CommandSpec command) {
        boolean isMixedIn = command.mixins().values().stream()
                .anyMatch(mixin -> mixin.options().contains(argument));
        if (!isMixedIn || argument.required()) {
            return command.qualifiedName();
        }
        return firstCommands.computeIfAbsent(
                List.of(argument.userObject(), prose(argument.description())), option -> command.qualifiedName());
    }

    private static String table(List<ArgSpec> arguments) {
        if (arguments.isEmpty()) {
            return "";
        }
        return arguments.stream()
                .map(argument -> "| `%s`%s | %s |\n"
                        .formatted(
                                label(argument),
                                argument.required() ? " (required)" : "",
                                prose(argument.description())))
                .collect(Collectors.joining("", "\n| argument | meaning |\n|---|---|\n", ""));
    }

    private static String reference(String section, List<ArgSpec> options) {
        String names = options.stream()
                .map(option -> "`" + ((OptionSpec) option).longestName() + "`")
                .collect(Collectors.joining(", "))
                .replaceFirst(", ([^,]+)$", " and $1");
        return "\nLike [%s](#%s), it takes %s.\n".formatted(section, section.replace(' ', '-'), names);
    }

    /** Returns whether the introduction describes the option. What-if has a --config of its own, under a longer name. */
    private static boolean isCommon(OptionSpec option) {
        return Set.of("--help", "--version", "--config", "--from").contains(option.longestName());
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
            return String.join(", ", option.names()) + value.replace("|", "\\|");
        }
        return argument.paramLabel();
    }

    /** Joins the lines of a help text, and escapes what Markdown would take for markup. */
    private static String prose(String... lines) {
        return Help.Ansi.OFF
                .string(String.join(" ", lines).replace("%n", " ").replace("%%", "%"))
                .replaceAll("[\\\\*|<]", "\\\\$0")
                .strip();
    }
}
