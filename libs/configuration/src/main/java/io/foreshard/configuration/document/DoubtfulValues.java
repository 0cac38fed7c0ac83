package io.foreshard.configuration.document;

import io.foreshard.configuration.AnalyzerConfiguration;
import io.foreshard.configuration.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds values that do not do what their author probably expects. They cause warnings and no errors, because each of them may be meant. */
final class DoubtfulValues {

    /** Redis knows further prefixes and character classes; the sidecar takes their characters literally. */
    private static final Pattern KEY_PATTERN = Pattern.compile("(%R~)?(?![~%])([^\\\\\\[]|\\\\.?+)+", Pattern.DOTALL);

    private DoubtfulValues() {}

    /** One sentence or two for each finding, without secrets. */
    static List<String> warnings(Values values) {
        List<String> warnings = new ArrayList<>();
        for (String user : values.names("sidecar", "users")) {
            checkKeyPatterns(values, user, warnings);
        }
        checkHorizon(values, warnings);
        return warnings;
    }

    private static void checkKeyPatterns(Values values, String user, List<String> warnings) {
        Optional<List<String>> patterns = values.find("sidecar", "users", user, "keyPatterns");
        for (String pattern : patterns.orElse(List.of())) {
            if (!KEY_PATTERN.matcher(pattern).matches()) {
                warnings.add(
                        "'" + pattern + "' in sidecar.users." + user + ".keyPatterns probably matches no key."
                                + " The wildcards are * and ?, and the only prefix is %R~; write a backslash before a literal ~, % or [.");
            }
        }
    }

    private static void checkHorizon(Values values, List<String> warnings) {
        Optional<Duration> window = values.find("analyzer", "window");
        Optional<Duration> horizon = values.find("analyzer", "horizon");
        if (window.isEmpty() || horizon.isEmpty()) {
            return;
        }
        Duration longest = window.get().multipliedBy(AnalyzerConfiguration.MAX_HORIZON_WINDOWS);
        if (horizon.get().compareTo(longest) > 0) {
            warnings.add("analyzer.horizon is " + DurationText.format(horizon.get()) + ", but "
                    + DurationText.format(longest) + " is used: a forecast reaches at most "
                    + AnalyzerConfiguration.MAX_HORIZON_WINDOWS + " times analyzer.window ahead.");
        }
    }
}
