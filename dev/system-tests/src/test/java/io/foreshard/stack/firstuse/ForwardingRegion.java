package io.foreshard.stack.firstuse;

import io.foreshard.core.Region;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.HealthChecks;
import io.foreshard.stack.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The shop of {@code examples/forwarding} and its nginx in one region, started by the example's own script.
 *
 * @param port where clients arrive
 */
record ForwardingRegion(Region region, int port, Path folder, ChildProcess process) implements AutoCloseable {

    static final Path EXAMPLE = Release.CURRENT.project().resolve("examples/forwarding");

    /** The ports of a region's nginx, and the region and port to which it forwards. */
    record Place(Region region, int port, int portForProxies, Region other, int otherPort) {}

    static ForwardingRegion start(Place place, int sidecarPort, String databaseUrl, Path folder)
            throws IOException, InterruptedException {
        Files.createDirectories(folder);
        List<String> command = List.of(
                "bash", // A temporary folder need not allow programs to run.
                EXAMPLE.resolve("run-region").toString(),
                place.region().name(),
                Integer.toString(place.port()),
                Integer.toString(place.portForProxies()),
                place.other().name(),
                Integer.toString(place.otherPort()));
        ChildProcess process = ChildProcess.start(ChildProcess.Spec.of("shop", command, folder, folder.resolve("log"))
                .withEnvironment(Map.of(
                        "SIDECAR",
                        "127.0.0.1:" + sidecarPort,
                        "DATABASE_URL",
                        databaseUrl,
                        "FOLDER",
                        folder.toString())));
        HealthCheck answers = () -> HealthChecks.status(place.port(), "/") == 404;
        answers.await("the shop of " + place.region(), process, Duration.ofMinutes(2));
        return new ForwardingRegion(place.region(), place.port(), folder, process);
    }

    /** The lines of {@code arrived.log} or {@code forwarded.log} about a customer. nginx writes one just after it has answered. */
    List<String> lines(String log, String customer) throws IOException {
        return Files.readAllLines(folder.resolve(log)).stream()
                .filter(line -> line.matches("\\S+ /customers/" + customer + "[/ ].*"))
                .toList();
    }

    @Override
    public void close() {
        process.close();
    }
}
