package io.foreshard.stack.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The comparison of behaviour finds what a program would notice, and accepts only the two reasons. */
class TranscriptTest {

    private static final String STEP = "moves: foreshard history --json";
    private static final String ANSWER = "{'moves': [{'bytes': 7, 'outcome': 'MOVED', 'item': 'cart'}], 'cut': false}";
    private static final Transcript RELEASED =
            Transcript.parse(transcript(0, ANSWER).text());
    private static final String EXITS_WITH_1 = """
            corrected wrong result: It reported success although it had failed.
                0.3 moves: foreshard history --json
                    exit 0 => exit 1
            """;

    @Test
    void otherNumbersAndTextsPass() {
        assertEquals(List.of(), breaks(0, ANSWER.replace("7", "8.5").replace("cart", "profile"), ""));
    }

    @Test
    void additionsPass() {
        String more = ANSWER.replace("}],", ", 'by': 'ana'}, {'outcome': 'PARKED'}], 'limit': {'moves': 3},");
        assertEquals(List.of(), breaks(0, more, ""));
    }

    @Test
    void aChangedExitCodeFails() {
        assertEquals(List.of(STEP + "\n    was: exit 0\n    now: exit 1"), breaks(1, ANSWER, ""));
    }

    @Test
    void aRemovedFieldFails() {
        assertEquals(
                List.of(STEP + "\n    was: $.moves[].bytes number"), breaks(0, ANSWER.replace("'bytes': 7,", ""), ""));
    }

    @Test
    void aFieldOfAnotherTypeFails() {
        assertEquals(
                List.of(STEP + "\n    was: $.moves[].bytes number\n    now: $.moves[].bytes text"),
                breaks(0, ANSWER.replace("7", "'7'"), ""));
    }

    @Test
    void anotherSymbolOrBooleanFails() {
        assertEquals(1, breaks(0, ANSWER.replace("MOVED", "DONE"), "").size());
        assertEquals(1, breaks(0, ANSWER.replace("false", "true"), "").size());
    }

    @Test
    void aLineForPeopleBesideTheJsonFails() {
        assertEquals(1, breaks(0, ANSWER + "\nOne move.", "").size());
    }

    @Test
    void aListedDifferencePasses() {
        assertEquals(List.of(), breaks(1, ANSWER, EXITS_WITH_1));
        assertEquals(List.of(), breaks(0, ANSWER.replace("'bytes': 7,", ""), """
                closed hole in security: The size gave the content away.
                    0.3 moves: foreshard history --json
                        $.moves[].bytes number => nothing
                """));
    }

    @Test
    void aListedDifferenceExcusesNoOther() {
        assertEquals(
                STEP + "\n    was: exit 0\n    now: exit 2",
                breaks(2, ANSWER, EXITS_WITH_1).get(0));
        assertEquals(1, breaks(1, ANSWER.replace("7", "null"), EXITS_WITH_1).size());
    }

    @Test
    void aListedDifferenceThatDoesNotOccurFails() {
        assertEquals(
                List.of(STEP + "\n    does not show the accepted difference exit 0 => exit 1"),
                breaks(0, ANSWER, EXITS_WITH_1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"better default: It is safer.", "corrected wrong result", "corrected wrong result: ", ""})
    void anyOtherReasonIsRefused(String reason) {
        String file = EXITS_WITH_1.replaceFirst(".*", reason);
        assertThrows(IllegalArgumentException.class, () -> AcceptedDifference.parse(file));
    }

    @Test
    void aStepThatOnlyOneSideHasFails() {
        Transcript empty = new Transcript(Map.of());
        assertEquals(1, RELEASED.breaksIn(empty, List.of()).size());
        assertEquals(1, empty.breaksIn(RELEASED, List.of()).size());
    }

    @Test
    void aStepCanKeepValuesAndLeaveFactsOut() {
        Step step = Step.parse("""
                moves
                    foreshard history --json
                        values: item
                        only: moves\\[
                        without: bytes|object
                """, "0.3").get(0);
        assertEquals(
                List.of("$.moves[].item \"cart\"", "$.moves[].outcome \"MOVED\""),
                step.select(JsonFacts.of(ANSWER.replace('\'', '"'), step::keepsValueAt)));
    }

    @Test
    void aReleaseTakesOnlyTheStepsThatItKnows() {
        String file = "a\n    redis PING\n    redis PING\n        since: 0.10\n";
        assertEquals(List.of("a: redis PING"), names(Step.parse(file, "0.9")));
        assertEquals(List.of("a: redis PING", "a: redis PING (2)"), names(Step.parse(file, "0.10")));
        assertThrows(IllegalArgumentException.class, () -> Step.parse(file.replace("since", "from"), "0.9"));
    }

    /** This fails without servers, and also for a difference from a release that no test compares. */
    @Test
    void theStoredFilesFitEachOther() throws IOException {
        Set<String> releases = Set.of("0.3", "0.4", "0.5");
        for (String release : releases) {
            Transcript recorded = Transcript.parse(Files.readString(ReleasedBehaviour.transcriptOf(release)));
            assertEquals(List.copyOf(recorded.facts().keySet()), names(ReleasedBehaviour.steps(release)), release);
        }
        for (AcceptedDifference difference : ReleasedBehaviour.acceptedDifferences()) {
            assertTrue(releases.contains(difference.release()), difference::toString);
        }
    }

    private static List<String> names(List<Step> steps) {
        return steps.stream().map(Step::name).toList();
    }

    private static List<String> breaks(int exitCode, String answer, String accepted) {
        return RELEASED.breaksIn(transcript(exitCode, answer), AcceptedDifference.parse(accepted));
    }

    private static Transcript transcript(int exitCode, String answer) {
        List<String> facts = new ArrayList<>(List.of("exit " + exitCode));
        facts.addAll(JsonFacts.of(answer.replace('\'', '"'), path -> false));
        return new Transcript(Map.of(STEP, facts));
    }
}
