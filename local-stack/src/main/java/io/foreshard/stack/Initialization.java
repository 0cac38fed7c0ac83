package io.foreshard.stack;

import io.foreshard.cli.Foreshard;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.Programs;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** What {@code foreshard init} does for a deployment, done for a stack: topics, default rule, stores. */
public final class Initialization {

    /** On a machine that is busy with starting all the rest, a server may not answer in time. */
    private static final int ATTEMPTS = 5;

    private Initialization() {}

    /** @throws StackException that quotes what went wrong the last time */
    public static void run(Path configuration) {
        run(Release.CURRENT, configuration);
    }

    static void run(Release release, Path configuration) {
        String failures = "";
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            Programs.Result result =
                    release.equals(Release.CURRENT) ? here(configuration) : apart(release, configuration);
            if (result.exitCode() == 0) {
                return;
            }
            failures = result.output()
                    .lines()
                    .filter(line -> !line.startsWith("ok "))
                    .collect(Collectors.joining("\n"));
        }
        throw new StackException("the stack could not be initialized:\n" + failures);
    }

    private static Programs.Result here(Path configuration) {
        StringWriter out = new StringWriter();
        int code = Foreshard.run(new PrintWriter(out), "init", "--config", configuration.toString());
        return new Programs.Result(code, out.toString());
    }

    /** The same, in a process of another release. */
    private static Programs.Result apart(Release release, Path configuration) {
        String java = JavaProgram.path().toString();
        String file = configuration.toString();
        return Programs.run(
                List.of(java, "-Xmx256m", "-cp", release.classPath(), release.command(), "init", "--config", file));
    }
}
