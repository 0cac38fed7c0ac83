package io.foreshard.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists the commands by task in {@code foreshard --help}, beginning with those that most users need. */
final class GroupedHelp {

    private record Group(String heading, List<String> commands) {}

    private static final List<Group> GROUPS = List.of(
            new Group(
                    "Most users need these commands",
                    List.of("analyze", "whatif", "init", "status", "explain", "migrate", "pause", "policy", "tables")),
            new Group(
                    "To look closer",
                    List.of("check", "history", "customers", "migrations", "map", "ledger", "scores", "tail")),
            new Group("To control moves", List.of("resume", "hold", "cancel", "reverse", "retry", "limit")),
            new Group("To manage data and the deployment", List.of("adopt", "erase", "drain", "reload")),
            new Group("To recover, and to take data out and in", List.of("reconcile", "export", "import", "epochs")));

    private GroupedHelp() {}

    /** Changes the help of this command only, and not that of its subcommands. */
    static CommandLine on(CommandLine root) {
        root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        root.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                        help -> GROUPS.stream()
                                .map(group -> render(group, help))
                                .collect(Collectors.joining()));
        return root;
    }

    private static String render(Group group, Help help) {
        Map<String, Help> commands = new LinkedHashMap<>();
        for (String name : group.commands()) {
            // The keys include the aliases of a command.
            help.subcommands().forEach((names, command) -> {
                if (command.commandSpec().name().equals(name)) {
                    commands.put(names, command);
                }
            });
        }
        return help.createHeading("%n%s:%n", group.heading()) + help.commandList(commands);
    }
}
