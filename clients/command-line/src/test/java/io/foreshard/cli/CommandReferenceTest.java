package io.foreshard.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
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
                 ./mvnw -Dquick -pl clients/command-line -am test -Dtest=CommandReferenceTest -Dforeshard.docs.write=true -->

            The command is `bin/foreshard` in the archive, and `scripts/foreshard` in a checkout. [Everyday tasks](../operations/operations.md) shows it in use.

            Every command has `--help` and `--version`. Those that talk to a deployment read the configuration that `--config FILE` or the variable
            `FORESHARD_CONFIG` names, or else `foreshard.yaml`. They connect from the first region of the control plane, unless `--from REGION` names another.
            """;

    @Test
    void thePageInDocsDescribesEveryCommandAsItIsDeclared() throws IOException {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        commandsBelow(Foreshard.commandLine()).forEach(command -> page.append(section(command)));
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

    private static String section(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        StringBuilder text = new StringBuilder("\n## " + spec.qualifiedName() + "\n\n");
        text.append(prose(spec.usageMessage().description())).append('\n');
        List<ArgSpec> arguments = Stream.<ArgSpec>concat(
                        spec.positionalParameters().stream(),
                        spec.options().stream().filter(option -> !isCommon(option)))
                .filter(argument -> !argument.hidden())
                .toList();
        if (!arguments.isEmpty()) {
            text.append("\n| argument | required | meaning |\n|---|---|---|\n");
            arguments.forEach(argument -> text.append("| `%s` | %s | %s |\n"
                    .formatted(label(argument), argument.required() ? "yes" : "no", prose(argument.description()))));
        }
        return text.toString();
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
