package io.foreshard.stack;

import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.JavaProgram;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A main class, and the JVM that a stack runs it in. Immutable.
 *
 * @param options of the JVM, with its heap
 * @param classPath asked for at each start
 * @param environment added to that of this process
 */
record JvmProgram(
        String mainClass,
        List<String> arguments,
        List<String> options,
        Supplier<String> classPath,
        Map<String, String> environment) {

    /** With the class path and the environment of this process. */
    static JvmProgram of(Class<?> main, String heap, String... arguments) {
        return new JvmProgram(
                main.getName(), List.of(arguments), List.of("-Xmx" + heap), JavaProgram::classPath, Map.of());
    }

    ChildProcess.Spec spec(String name, Path runFolder) {
        List<String> jvm = new ArrayList<>(JavaProgram.SHORT_LIVED);
        jvm.addAll(List.of(
                "-XX:+ExitOnOutOfMemoryError",
                "-Djava.awt.headless=true",
                "-Dlog4j2.configurationFile=" + runFolder.resolve("log4j2.xml").toUri()));
        jvm.addAll(options);
        List<String> command = JavaProgram.command(jvm, classPath.get(), mainClass, arguments);
        return ChildProcess.Spec.of(name, command, runFolder, RunFolder.log(runFolder, name))
                .withEnvironment(environment);
    }
}
