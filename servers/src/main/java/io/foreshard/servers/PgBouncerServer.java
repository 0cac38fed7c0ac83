package io.foreshard.servers;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A PgBouncer that offers the database of a PostgreSQL under two names, one for each pool mode. Not thread-safe. */
public final class PgBouncerServer extends Server {

    public static final String SESSIONS = "sessions";
    public static final String TRANSACTIONS = "transactions";

    private final String target;

    private PgBouncerServer(Path folder, String target) {
        super("pgbouncer", folder, Ports.of(0, 1));
        this.target = target;
    }

    /** @param user whom all clients work as; needs no password */
    public static PgBouncerServer start(Path folder, PostgresServer server, String user) {
        String target = " = host=127.0.0.1 port=" + server.port() + " dbname=" + server.database() + " user=" + user;
        return Startup.withPorts(0, () -> new PgBouncerServer(folder, target));
    }

    @Override
    ChildProcess.Spec spec() {
        Path configuration = folder().resolve("pgbouncer.ini");
        write(
                configuration,
                List.of(
                        "[databases]",
                        "postgres" + target,
                        SESSIONS + target + " pool_mode=session",
                        TRANSACTIONS + target + " pool_mode=transaction",
                        "[pgbouncer]",
                        "listen_addr = 127.0.0.1",
                        "listen_port = " + port(),
                        "unix_socket_dir =",
                        "auth_type = any",
                        "ignore_startup_parameters = extra_float_digits"));
        List<String> command =
                List.of(Programs.require("pgbouncer", "pgbouncer").toString(), configuration.toString());
        ChildProcess.Spec spec = ChildProcess.Spec.of(name(), command, folder(), log());
        return "root".equals(System.getProperty("user.name")) ? spec.withUser("postgres") : spec;
    }

    @Override
    HealthCheck healthCheck() {
        return HealthChecks.postgres(port(), "any");
    }

    @Override
    Duration startTimeout() {
        return Duration.ofSeconds(30);
    }
}
