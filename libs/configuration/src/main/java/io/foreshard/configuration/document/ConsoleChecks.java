package io.foreshard.configuration.document;

import io.foreshard.configuration.ConsoleConfiguration;
import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Refuses a console that others could reach without a token, and tokens that do not identify one user. */
final class ConsoleChecks {

    private static final String ADD_USERS = "Add console.users.NAME.token, or remove this option.";

    private ConsoleChecks() {}

    static void check(Values values, List<Violation> violations) {
        Map<Secret, String> owners = new HashMap<>();
        for (String name : values.names("console", "users")) {
            checkToken(name, values.find("console", "users", name, "token"), owners)
                    .ifPresent(violations::add);
        }
        List<String> hostNames =
                values.<List<String>>find("console", "hostNames").orElse(List.of());
        hostNames.stream()
                .filter(name -> !name.matches("[A-Za-z0-9._-]+"))
                .forEach(name -> violations.add(new Violation(
                        "console.hostNames", name, "a host name", "Give it without http://, a port or a path.")));
        if (!values.names("console", "users").isEmpty()) {
            return;
        }
        values.<String>find("console", "bindAddress")
                .filter(address -> !Endpoint.isLoopback(address))
                .ifPresent(address -> violations.add(new Violation(
                        "console.bindAddress", address, "a loopback address, since there are no tokens", ADD_USERS)));
        if (!hostNames.isEmpty()) {
            violations.add(new Violation(
                    "console.hostNames", String.join(",", hostNames), "none, since there are no tokens", ADD_USERS));
        }
    }

    private static Optional<Violation> checkToken(String user, Optional<Secret> token, Map<Secret, String> owners) {
        String path = "console.users." + user + ".token";
        if (token.isEmpty()) {
            return Optional.of(new Violation(path, "", "a token", "Set it or " + path + "File."));
        }
        if (token.get().isDeferred()) {
            return Optional.empty();
        }
        String hidden = token.get().toString();
        if (!ConsoleConfiguration.isToken(token.get().value())) {
            String expected = "at least " + ConsoleConfiguration.MIN_TOKEN_LENGTH + " visible ASCII characters";
            return Optional.of(new Violation(path, hidden, expected, "Make one with: openssl rand -hex 24"));
        }
        return Optional.ofNullable(owners.putIfAbsent(token.get(), user))
                .map(other ->
                        new Violation(path, hidden, "a token of its own", "It is the same as that of " + other + "."));
    }
}
