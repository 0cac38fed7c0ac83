package io.foreshard.sidecar;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.Region;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.SelfSigned;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import javax.net.SocketFactory;

/** A sidecar in a process of its own, that can be killed and stopped like one. For one thread, {@link #connect} apart. */
final class SidecarChild implements AutoCloseable {

    private static final Duration START = Duration.ofSeconds(60);

    private final int port;
    private final ChildProcess process;
    private SocketFactory sockets = SocketFactory.getDefault();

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

    /** Starts the sidecar of us-east with TLS, which all connections of this object then use. */
    static SidecarChild startWithTls(SidecarWorld world, Path folder, String heap)
            throws IOException, GeneralSecurityException {
        SelfSigned identity = SelfSigned.create(folder, "server", "EC");
        identity.write(folder.resolve("server.pem"), folder.resolve("server.key"));
        ConfigurationDocument document = world.document()
                .set("sidecars.us-east.tls.certificateFile", folder.resolve("server.pem"))
                .set("sidecars.us-east.tls.keyFile", folder.resolve("server.key"));
        SidecarChild child = start(document, SidecarWorld.US, folder, "encrypted", heap);
        child.sockets = identity.trustingSockets();
        return child;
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
        return new RawConnection(sockets.createSocket(InetAddress.getLoopbackAddress(), port));
    }

    /** Returns a socket that is not connected yet. */
    Socket newSocket() throws IOException {
        return sockets.createSocket();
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
