package io.foreshard.benchmarks.measure;

import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.PortLease;
import io.foreshard.stack.Readiness;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A program of ours in a JVM of its own. For one thread. */
public final class Program implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final String name;
    private final PortLease port;
    private final ChildProcess process;

    /** @param port where it will listen; closed with it */
    public Program(String name, List<String> command, Map<String, String> environment, PortLease port, Path folder) {
        this.name = name;
        this.port = port;
        this.process = ChildProcess.start(ChildProcess.Spec.of(name, command, folder, folder.resolve(name + ".log"))
                .withEnvironment(environment));
    }

    /** The command that runs a class of this class path. */
    public static List<String> java(List<String> jvmOptions, Class<?> main, Object... arguments) {
        List<String> command = new ArrayList<>(List.of(JavaProgram.path().toString()));
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", JavaProgram.classPath(), main.getName()));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        return command;
    }

    public void await(Readiness ready) throws InterruptedException {
        ready.await(name, process, START_TIMEOUT);
    }

    public int port() {
        return port.port();
    }

    public long processId() {
        return process.processId();
    }

    @Override
    public void close() {
        process.close();
        port.close();
    }
}
