package io.foreshard.stack.released;

import io.foreshard.servers.JavaProgram;
import io.foreshard.stack.Release;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The programs of the present code, or of a release that has been built in another folder. Commands and applications run in this process, since a JVM
 * for each of them would take minutes.
 *
 * @param classPath that of executors and sidecars
 * @param calls an instance of {@link BuildCalls} whose class loader has the classes of this build
 */
record Build(String classPath, BiFunction<String, List<String>, List<String>> calls) {

    record Outcome(int exitCode, String out, String err) {}

    static Build present() {
        return new Build(JavaProgram.classPath(), new BuildCalls());
    }

    /** The class loader has nothing of the present product. It stays open, because the threads of a command's clients may outlive the command. */
    @SuppressWarnings("unchecked")
    static Build in(Path checkout) throws IOException, ReflectiveOperationException {
        String classPath = new Release(checkout, Release.CURRENT.command()).classPath();
        List<URL> entries = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toUri().toURL());
        }
        entries.add(checkout.resolve("clients/jdbc/target/classes").toUri().toURL());
        entries.add(BuildCalls.class.getProtectionDomain().getCodeSource().getLocation());
        ClassLoader loader = new URLClassLoader(entries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        // DriverManager looks for drivers only once, and both the test and the release need their own.
        Class.forName("org.postgresql.Driver");
        Class.forName("org.postgresql.Driver", true, loader);
        Object calls =
                loader.loadClass(BuildCalls.class.getName()).getConstructor().newInstance();
        return new Build(classPath, (BiFunction<String, List<String>, List<String>>) calls);
    }

    Outcome foreshard(List<String> arguments) {
        List<String> result = calls.apply("foreshard", arguments);
        return new Outcome(Integer.parseInt(result.get(0)), result.get(1), result.get(2));
    }

    /** Runs one of the applications of {@link BuildCalls}, and returns its result or its SQLSTATE. */
    String application(String name, String sidecar, List<String> customers) {
        List<String> arguments = new ArrayList<>(List.of(sidecar));
        arguments.addAll(customers);
        return calls.apply(name, arguments).get(0);
    }
}
