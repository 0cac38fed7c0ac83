package io.foreshard.stack.released;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A fact of a release's transcript that the present code changes on purpose.
 *
 * @param now the fact that takes its place, or {@code nothing}
 */
record AcceptedDifference(String release, String step, String was, String now) {

    /** No other reason keeps the promise that old programs continue to work. */
    private static final Pattern REASON = Pattern.compile("(corrected wrong result|closed hole in security): \\S.*");

    /** @throws IllegalArgumentException if a difference has another reason, or none */
    static List<AcceptedDifference> parse(String file) {
        List<AcceptedDifference> differences = new ArrayList<>();
        for (Outline reason : Outline.parse(file, 3)) {
            if (!REASON.matcher(reason.text()).matches()) {
                throw new IllegalArgumentException("expected 'corrected wrong result: WHY' or "
                        + "'closed hole in security: WHY', which are the only reasons, but found: " + reason.text());
            }
            for (Outline step : below(reason)) {
                String[] releaseAndStep = split(step, " ", "RELEASE STEP");
                for (Outline change : below(step)) {
                    String[] facts = split(change, " => ", "WAS => NOW");
                    differences.add(new AcceptedDifference(releaseAndStep[0], releaseAndStep[1], facts[0], facts[1]));
                }
            }
        }
        return differences;
    }

    private static List<Outline> below(Outline line) {
        if (line.children().isEmpty()) {
            throw new IllegalArgumentException("no difference is listed below: " + line.text());
        }
        return line.children();
    }

    private static String[] split(Outline line, String separator, String form) {
        String[] parts = line.text().split(separator, 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException("expected " + form + ", but found: " + line.text());
        }
        return parts;
    }

    /** Returns whether this is the reason why a step has lost a fact, given the facts that it has now. */
    boolean explains(String stepName, String lost, List<String> found) {
        return step.equals(stepName) && was.equals(lost) && (now.equals("nothing") || found.contains(now));
    }
}
