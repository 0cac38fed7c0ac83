package io.foreshard.stack.released;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What one build has answered to the steps.
 *
 * @param facts the lines of each step, such as {@code exit 0}, by the step's name and in the order of the steps
 */
record Transcript(Map<String, List<String>> facts) {

    static Transcript parse(String file) {
        Map<String, List<String>> facts = new LinkedHashMap<>();
        for (Outline step : Outline.parse(file, 2)) {
            facts.put(step.text(), step.children().stream().map(Outline::text).toList());
        }
        return new Transcript(facts);
    }

    String text() {
        StringBuilder text = new StringBuilder();
        facts.forEach((step, lines) -> {
            text.append(step).append('\n');
            lines.forEach(line -> text.append("    ").append(line).append('\n'));
        });
        return text.toString();
    }

    /**
     * Compares this transcript of a release with that of the present code, which may add facts to a step.
     *
     * @param accepted the differences from this release that have a reason
     * @return a message for each other difference, and for each accepted one that does not occur
     */
    List<String> breaksIn(Transcript present, List<AcceptedDifference> accepted) {
        List<String> breaks = new ArrayList<>();
        present.facts.keySet().stream()
                .filter(step -> !facts.containsKey(step))
                .forEach(step -> breaks.add(step + "\n    is not in the transcript: record it, or give it 'since'"));
        List<AcceptedDifference> unused = new ArrayList<>(accepted);
        facts.forEach((step, recorded) -> {
            List<String> found = present.facts.get(step);
            if (found == null) {
                breaks.add(step + "\n    is recorded, but is no longer among the steps");
                return;
            }
            List<String> lost = without(recorded, found);
            lost.removeIf(fact -> unused.removeIf(difference -> difference.explains(step, fact, found)));
            if (!lost.isEmpty()) {
                breaks.add(step + lines("was", lost) + lines("now", without(found, recorded)));
            }
        });
        unused.forEach(difference -> breaks.add(difference.step() + "\n    does not show the accepted difference "
                + difference.was() + " => " + difference.now()));
        return breaks;
    }

    private static List<String> without(List<String> facts, List<String> others) {
        List<String> rest = new ArrayList<>(facts);
        rest.removeAll(others);
        return rest;
    }

    private static String lines(String label, List<String> facts) {
        StringBuilder lines = new StringBuilder();
        facts.forEach(fact -> lines.append("\n    ").append(label).append(": ").append(fact));
        return lines.toString();
    }
}
