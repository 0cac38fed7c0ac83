package io.foreshard.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Runs a rendered pod as a plain process. The pod gets a loopback address of its own in place of 0.0.0.0, and a folder in place of its root that holds only
 * what it mounts. Its memory limit becomes the size of the JVM's machine.
 */
final class Pod {

    private static final String NETWORK = "127." + (1 + ProcessHandle.current().pid() % 250) + ".65.";
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final int number = COUNT.incrementAndGet();
    private final String name;
    private final Path root;
    private final JsonNode container;

    /** @param cluster a folder with the Secrets, as {@code secrets/NAME/KEY} */
    Pod(Chart chart, JsonNode workload, Path cluster) throws IOException {
        this.name = workload.at("/metadata/name").asText() + "-" + number;
        this.root = cluster.resolve(name);
        this.container = Chart.podOf(workload).at("/containers/0");
        for (JsonNode mount : container.path("volumeMounts")) {
            JsonNode volume = named(
                    Chart.podOf(workload).path("volumes"), mount.path("name").asText());
            Path place = Files.createDirectories(
                    Path.of(root + mount.path("mountPath").asText()));
            if (volume.has("configMap")) {
                for (var file : chart.object(
                                "ConfigMap", volume.at("/configMap/name").asText())
                        .path("data")
                        .properties()) {
                    Files.writeString(
                            place.resolve(file.getKey()), local(file.getValue().asText()));
                }
            } else if (volume.has("secret")) {
                for (Path key : Disk.list(
                        cluster.resolve(
                                "secrets/" + volume.at("/secret/secretName").asText()),
                        "*")) {
                    Files.copy(key, place.resolve(key.getFileName()));
                }
            }
        }
    }

    String address() {
        return NETWORK + number;
    }

    int port(String portName) {
        return named(container.path("ports"), portName).path("containerPort").asInt();
    }

    Path root() {
        return root;
    }

    Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>();
        container
                .path("env")
                .forEach(variable -> variables.put(
                        variable.path("name").asText(),
                        variable.has("valueFrom")
                                ? name
                                : local(variable.path("value").asText())));
        return variables;
    }

    ChildProcess.Spec process() {
        List<String> command = new ArrayList<>(container
                .path("args")
                .valueStream()
                .map(word -> local(word.asText()))
                .toList());
        command.set(0, Tool.ARCHIVE.resolve("bin").resolve(command.get(0)).toString());
        Map<String, String> variables = environment();
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        variables.put(
                "JAVA_OPTS",
                "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=tmp -XX:MaxRAM="
                        + container.at("/resources/limits/memory").asText().replace("i", ""));
        return ChildProcess.Spec.of(name, command, root, root.resolve("log"))
                .withEnvironment(variables)
                .withStop("TERM", Duration.ofSeconds(40));
    }

    boolean passesProbes() {
        return Stream.of("startupProbe", "livenessProbe", "readinessProbe")
                .map(probe -> container.path(probe).path("httpGet"))
                .allMatch(
                        get -> page(get.path("port").asText(), get.path("path").asText())
                                .isPresent());
    }

    /** Empty unless the page answers with success. */
    Optional<String> page(String portName, String path) {
        try (InputStream body = URI.create("http://" + address() + ":" + port(portName) + path)
                .toURL()
                .openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return Optional.of(new String(body.readAllBytes(), UTF_8));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** In its usual spelling, a loopback address would mean that the sidecars of all regions share a machine and its ports. */
    private String local(String text) {
        return text.replace("0.0.0.0", "'::ffff:" + address() + "'")
                .replace("$(POD_NAME)", name)
                .replaceAll("/secrets/|/etc/foreshard/", root + "$0");
    }

    private static JsonNode named(JsonNode list, String name) {
        return list.valueStream()
                .filter(one -> one.path("name").asText().equals(name))
                .findAny()
                .orElseThrow();
    }
}
