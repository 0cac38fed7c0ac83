package io.foreshard.stack.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.core.Region;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import redis.clients.jedis.Jedis;

/** A stack of two regions whose console answers, and the ways to reach it without a browser. For one thread. */
final class ConsoleDeployment {

    static final Region HOME = new Region("us-east");

    static final Region FAR = new Region("eu-west");
    private static final int CLIENT_TIMEOUT_MILLIS = 120_000;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final LocalStack stack;
    private final String address;

    /** The stack runs until the resources are closed. */
    ConsoleDeployment(Resources resources, Consumer<StackOptions> changes) throws InterruptedException {
        TemporaryFolder folder = resources.add(TemporaryFolder.create("console-it"));
        stack = resources.add(LocalStack.start(
                StackOptions.defaults(folder.resolve("run")).with(options -> {
                    options.regions = List.of(HOME, FAR);
                    options.roundTrips = Map.of(HOME, Map.of(FAR, Duration.ofMillis(10)));
                    options.store = StoreKind.REDIS;
                    options.settings.put("executor.freezeDeadline", "10s");
                    options.settings.put("controlGroup.share", "0");
                    changes.accept(options);
                }),
                Progress.SILENT));
        address = stack.state().console().orElseThrow();
        awaitConsole(URI.create(address).getPort());
    }

    LocalStack stack() {
        return stack;
    }

    String address() {
        return address;
    }

    static void awaitConsole(int port) throws InterruptedException {
        assertEquals(Optional.empty(), HealthChecks.http(port, "/").poll(START_TIMEOUT));
    }

    JsonNode api(String route) throws IOException {
        try (var answer = URI.create(address + "api/v1/" + route).toURL().openStream()) {
            return JSON.readTree(answer);
        }
    }

    String foreshard(String... words) {
        Programs.Result result = Release.CURRENT.foreshard(stack.configurationFile(), words);
        assertEquals(0, result.exitCode(), result.output());
        return result.output();
    }

    void write(String key) {
        try (Jedis sidecar = sidecar()) {
            assertEquals("OK", sidecar.set(key, "three apples"));
        }
    }

    Jedis sidecar() {
        return new Jedis("127.0.0.1", stack.sidecarPort(HOME), CLIENT_TIMEOUT_MILLIS);
    }
}
