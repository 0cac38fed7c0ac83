package io.foreshard.stack;

import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A process of ours in a JVM of its own, so that one of them can be killed alone. One thread at a time. */
final class JvmServer extends Server {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    /** What services take at most to stop in good order (docs/operations/upgrade.md). */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private final JvmProgram program;
    private final HealthCheck healthCheck;

    /** @param ports the one for its clients first */
    JvmServer(String name, Path runFolder, JvmProgram program, HealthCheck healthCheck, Integer... ports) {
        super(name, runFolder, START_TIMEOUT, List.of(ports));
        this.program = program;
        this.healthCheck = healthCheck;
    }

    /** @param ports by purpose */
    Component asComponent(String kind, String region, Map<String, Integer> ports) {
        return new Component(name(), kind, region, this::start)
                .withUri("http://" + endpoint())
                .withPorts(ports);
    }

    private Server start() {
        restart();
        return this;
    }

    @Override
    public Path log() {
        return RunFolder.log(folder(), name());
    }

    @Override
    protected ChildProcess.Spec spec() {
        return program.spec(name(), folder()).withStop("TERM", STOP_TIMEOUT);
    }

    @Override
    protected HealthCheck healthCheck() {
        return healthCheck;
    }
}
