package io.foreshard.sidecar;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.Region;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** A sidecar in a process of its own, that can be killed and stopped like one. For one thread, {@link #connect} apart. */
final class SidecarChild implements AutoCloseable {

    private static final Duration START = Duration.ofSeconds(60);

    private final int port;
    private final ChildProcess process;

    private SidecarChild(int port, ChildProcess process) {
        this.port = port;
        this.process = process;
    }

    /** Returns at once. */
    static SidecarChild start(SidecarWorld world, Region region, Path folder, String name) throws IOException {
        return start(world, region, folder, name, "-Xmx192m");
    }

    static SidecarChild start(SidecarWorld world, Region region, Path folder, String name, String heap)
            throws IOException {
        return start(world.document(), region, folder, name, heap);
    }

    static SidecarChild start(ConfigurationDocument document, Region region, Path folder, String name, String heap)
            throws IOException {
        Path file = folder.resolve(name + ".yaml");
        document.write(file);
        ForeshardConfiguration configuration = document.toConfiguration(Map.of());
        int port = configuration.sidecar(region).orElseThrow().port();
        List<String> options = new ArrayList<>(JavaProgram.SHORT_LIVED);
        options.add(heap);
        List<String> command =
                JavaProgram.command(options, CacheSidecar.class, "--config", file, "--region", region.name());
        return new SidecarChild(
                port, ChildProcess.start(ChildProcess.Spec.of(name, command, folder, folder.resolve(name + ".log"))));
    }

    void awaitReady() throws Exception {
        SidecarWorld.await("sidecar on port " + port, START, () -> {
            try (RawConnection connection = connect()) {
                return connection.call("PING").equals("+PONG\r\n");
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    int port() {
        return port;
    }

    RawConnection connect() throws IOException {
        return new RawConnection(port);
    }

    /** A line of INFO that holds a number. */
    long count(String name) throws IOException {
        try (RawConnection connection = connect()) {
            return connection
                    .call("INFO", "stats")
                    .lines()
                    .filter(line -> line.startsWith(name + ":"))
                    .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                    .findFirst()
                    .orElseThrow();
        }
    }

    boolean hasLogged(String text) throws IOException {
        return Files.readString(process.log()).contains(text);
    }

    /** It is empty while the process runs. */
    OptionalInt exitCode() {
        return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitCode());
    }

    void kill() {
        process.kill();
    }

    void pause() {
        process.pause();
    }

    void resume() {
        process.resume();
    }

    @Override
    public void close() {
        process.close();
    }
}
