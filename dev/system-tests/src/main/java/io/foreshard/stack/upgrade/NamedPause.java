package io.foreshard.stack.upgrade;

import io.foreshard.servers.Programs;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackException;
import io.foreshard.stack.chaos.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A named pause that one release begins and the other ends. They store it differently, so each must see it while it lasts, and neither may see any pause
 * afterwards. For one thread.
 */
final class NamedPause {

    private static final String NAME = "upgrade";

    private final LocalStack stack;
    private final List<Release> releases;
    private final List<Violation> violations = new ArrayList<>();

    NamedPause(LocalStack stack, Release previous) {
        this.stack = stack;
        this.releases = List.of(previous, Release.CURRENT);
    }

    void begin() {
        run(stack.installed(), "pause", "--name", NAME, "--reason", NAME);
    }

    /** Ends it with the release that is installed now. */
    void end() {
        require("the pause", listed -> listed.contains("pause\tname " + NAME + "\t" + NAME));
        run(stack.installed(), "resume", "--name", NAME);
        require("no pause", List::isEmpty);
    }

    List<Violation> violations() {
        return List.copyOf(violations);
    }

    private void require(String expected, Predicate<List<String>> isRight) {
        for (Release release : releases) {
            List<String> listed = run(release, "limit")
                    .lines()
                    .filter(line -> line.startsWith("pause\t"))
                    .toList();
            if (!isRight.test(listed)) {
                violations.add(new Violation(
                        Violation.Kind.STUCK,
                        "the pause " + NAME,
                        "the release in " + release.project() + " lists " + listed + " instead of " + expected));
            }
        }
    }

    private String run(Release release, String... words) {
        Programs.Result result = release.foreshard(stack.configurationFile(), words);
        if (result.exitCode() != 0) {
            throw new StackException("foreshard " + String.join(" ", words) + " failed: " + result.output());
        }
        return result.output();
    }
}
