package io.foreshard.stack;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A state as text. */
final class StatusText {

    private static final String ROW = "%-26s %-13s %-8s %-8s %s%n";

    private StatusText() {}

    /** As a table for people. */
    static String table(StackState state) {
        StringBuilder table = new StringBuilder();
        table.append("Stack in %s: %s%n%n".formatted(state.runFolder(), phase(state)));
        table.append(ROW.formatted("component", "region", "process", "state", "address"));
        for (ComponentRecord component : state.components()) {
            ProcessIdentity process = component.process();
            String life = process.isAlive() ? "alive" : "ended";
            table.append(ROW.formatted(component.name(), component.region(), process.pid(), life, component.uri()));
        }
        table.append(String.format(Locale.ROOT, "%nConfiguration: %s", state.configuration()));
        state.console().ifPresent(address -> table.append("%nConsole: %s".formatted(address)));
        if (!state.message().isEmpty()) {
            table.append(String.format(Locale.ROOT, "%n%s", state.message()));
        }
        return table.toString();
    }

    /**
     * Returns three commands to begin with. They only read, since a present access would put the analyzer ahead of an old log that is yet to be sent.
     *
     * @param complete whether jobs, executors and sidecars run; {@code foreshard status} fails if one of them is missing
     */
    static String nextSteps(String configuration, boolean complete) {
        return """

                These commands select this stack, show whether it works, and look up the home of an item:

                  export FORESHARD_CONFIG=%1$s
                  %2$s %3$s
                  %2$s map get alice:profile
                """.formatted(Launcher.shellWord(configuration), Launcher.foreshard(), complete ? "status" : "check");
    }

    static String phase(StackState state) {
        boolean lost = !state.isSupervised()
                && state.phase() != StackState.Phase.STOPPED
                && state.phase() != StackState.Phase.FAILED;
        return lost
                ? "has no supervisor any more; clean up with: " + Launcher.command("down", Path.of(state.runFolder()))
                : state.phase().name().toLowerCase(Locale.ROOT);
    }

    /** As shell variables, to be taken over with {@code eval}. */
    static String shell(StackState state) {
        Map<String, String> variables = new TreeMap<>();
        variables.put("CONFIG", state.configuration());
        variables.put("RUN_FOLDER", state.runFolder());
        state.console().ifPresent(address -> variables.put("CONSOLE", address));
        state.components().forEach(component -> variables.put(name(component), value(component)));
        state.components().stream()
                .filter(component -> component.ports().containsKey("forwarding"))
                .forEach(sidecar -> variables.put(
                        "FORWARDING_" + variable(sidecar.region()),
                        sidecar.host() + ":" + sidecar.ports().get("forwarding")));
        return variables.entrySet().stream()
                .map(variable -> variable.getKey() + "=" + Launcher.quoted(variable.getValue()))
                .collect(Collectors.joining("\n"));
    }

    /** {@code sidecar us-east} becomes SIDECAR_US_EAST. */
    private static String name(ComponentRecord component) {
        return variable(component.name().equals("flink jobmanager") ? "flink" : component.name());
    }

    static String variable(String name) {
        return name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
    }

    /** What the component's usual client takes: redis-cli -p, psql, etcdctl --endpoints, kcat -b, curl. */
    static String value(ComponentRecord component) {
        return switch (component.kind()) {
            case "sidecar", "redis-cache" -> Integer.toString(component.port());
            case "postgres", "redis-store" -> withLogin(component);
            default -> component.uri();
        };
    }

    private static String withLogin(ComponentRecord component) {
        String scheme = component.kind().equals("postgres") ? "postgresql" : "redis";
        // redis-cli would send an empty name as it is, and Redis calls that user "default".
        String user = component.user().isEmpty() ? "default" : component.user();
        return scheme + "://" + user + ":" + component.password() + "@" + component.host() + ":" + component.port()
                + "/" + component.database();
    }
}
