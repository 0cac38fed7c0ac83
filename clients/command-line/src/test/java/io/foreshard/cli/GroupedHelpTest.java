package io.foreshard.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class GroupedHelpTest {

    @Test
    void theHelpBeginsWithTheCommandsThatMostUsersNeed() {
        assertEquals(
                List.of("analyze", "whatif", "init", "status", "explain", "migrate", "pause", "policy", "tables"),
                listedBy("--help").subList(0, 9));
    }

    @Test
    void everyCommandIsInExactlyOneGroup() {
        List<String> declared = Foreshard.commandLine().getSubcommands().values().stream()
                .map(CommandLine::getCommandName)
                .distinct()
                .sorted()
                .toList();

        assertEquals(declared, listedBy("--help").stream().sorted().toList());
    }

    @Test
    void aSubcommandStillListsItsOwnCommands() {
        assertTrue(listedBy("policy", "--help").containsAll(List.of("set", "violations")));
    }

    private static List<String> listedBy(String... arguments) {
        StringWriter help = new StringWriter();
        assertEquals(0, Foreshard.run(new PrintWriter(help, true), arguments));
        return Pattern.compile("(?m)^ {2}([a-z][a-z-]*)")
                .matcher(help.toString())
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
