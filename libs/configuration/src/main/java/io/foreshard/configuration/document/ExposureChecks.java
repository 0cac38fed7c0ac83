package io.foreshard.configuration.document;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ServerTlsConfiguration;
import io.foreshard.configuration.Violation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Refuses what would send data over a network in clear text, or admit everybody, unless the configuration asks for that. For one use by one thread. */
final class ExposureChecks {

    private static final String ALLOW_ANONYMOUS = "sidecar.allowAnonymous";

    private final Values values;
    private final Set<List<String>> given;
    private final List<Violation> violations;

    /** @param given the options that the file or the environment sets, as opposed to those that have their default */
    ExposureChecks(Values values, Set<List<String>> given, List<Violation> violations) {
        this.values = values;
        this.given = given;
        this.violations = violations;
    }

    void check() {
        for (String section : List.of("partitions", "caches")) {
            values.names(section).forEach(name -> checkTls(List.of(section, name)));
        }
        checkTls(List.of("etcd"));
        checkKafka();
        if (!values.<Boolean>find("sidecar", "allowAnonymous").orElse(false)) {
            values.names("sidecars").forEach(this::checkLogin);
            values.names("sidecar", "users").forEach(this::checkPassword);
        }
    }

    private void checkTls(List<String> server) {
        List<String> tls = SettingRecords.append(server, "tls");
        List<String> enabled = SettingRecords.append(tls, "enabled");
        if (given.contains(enabled)) {
            return;
        }
        values.names(tls).stream()
                .filter(option -> option.endsWith("File"))
                .findFirst()
                .map(option -> "tls." + option + " is given")
                .or(() -> distantHost(server).map(host -> host + " is another machine"))
                .ifPresent(reason -> violations.add(new Violation(
                        String.join(".", enabled),
                        "",
                        "true or false, since " + reason,
                        "Set it to true, or to false if you trust the network in between.")));
    }

    private void checkKafka() {
        if (!given.contains(List.of("kafka", "securityProtocol"))) {
            distantHost(List.of("kafka"))
                    .ifPresent(host -> violations.add(new Violation(
                            "kafka.securityProtocol",
                            "",
                            "a protocol, since " + host + " is another machine",
                            "Set it to ssl or sasl-ssl, or to plaintext if you trust the network in between.")));
        }
    }

    /** Looks at every address in the server's section, including those for single regions. */
    private Optional<String> distantHost(List<String> server) {
        return values.byPath().entrySet().stream()
                .filter(option -> option.getKey().size() > server.size()
                        && option.getKey().subList(0, server.size()).equals(server))
                .flatMap(option -> option.getKey().equals(SettingRecords.append(server, "host"))
                        ? Stream.of(option.getValue().toString().split(",")).map(String::strip)
                        : hostsIn(option.getValue()))
                .filter(host -> !host.isEmpty() && !Endpoint.isLoopback(host))
                .findFirst();
    }

    private static Stream<String> hostsIn(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().flatMap(ExposureChecks::hostsIn);
        }
        return value instanceof Endpoint endpoint ? Stream.of(endpoint.host()) : Stream.empty();
    }

    private void checkLogin(String region) {
        if (values.names("sidecar", "users").isEmpty() && !demandsCertificates(region)) {
            values.<String>find("sidecars", region, "bindAddress")
                    .filter(address -> !Endpoint.isLoopback(address))
                    .ifPresent(address -> violations.add(new Violation(
                            "sidecars." + region + ".bindAddress",
                            address,
                            "a loopback address, since everybody who can connect may read and write all data",
                            "Add sidecar.users.NAME.passwordFile, or set " + ALLOW_ANONYMOUS + ".")));
        }
    }

    /** A certificate that clients have to show is a login too. */
    private boolean demandsCertificates(String region) {
        return values.find("sidecars", region, "tls", "clientCaFile").isPresent()
                && values.find("sidecars", region, "tls", "clientCertificates")
                        .filter(ServerTlsConfiguration.Clients.OPTIONAL::equals)
                        .isEmpty();
    }

    private void checkPassword(String user) {
        String path = "sidecar.users." + user + ".password";
        values.readSecret("sidecar", "users", user, "password")
                .filter(password -> password.value().isEmpty())
                .ifPresent(empty -> violations.add(new Violation(
                        path,
                        Violation.EMPTY,
                        "a password, since any client could log in as " + user,
                        "Set it or " + path + "File, or else " + ALLOW_ANONYMOUS + ".")));
    }
}
