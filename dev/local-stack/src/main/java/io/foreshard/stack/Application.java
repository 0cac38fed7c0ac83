package io.foreshard.stack;

import io.foreshard.core.Region;
import io.foreshard.servers.HealthChecks;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A user's program beside the services, which answers HTTP at the port in its variable {@code SERVER_PORT}. Immutable.
 *
 * @param environment added to that of this process
 */
public record Application(
        String name, Region region, String mainClass, Supplier<String> classPath, Map<String, String> environment) {

    private static final String HEAP = "256m";

    Component on(int port, Path runFolder) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.put("SERVER_PORT", Integer.toString(port));
        JvmProgram program = new JvmProgram(mainClass, List.of(), List.of("-Xmx" + HEAP), classPath, variables);
        // Any answer will do, if only that there is no such page.
        return new JvmServer(name + " " + region, runFolder, program, () -> HealthChecks.status(port, "/") > 0, port)
                .asComponent("application", region.name(), Map.of("http", port))
                .withAutoRestart();
    }
}
