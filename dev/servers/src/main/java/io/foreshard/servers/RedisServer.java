package io.foreshard.servers;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One Redis, as a store or as a cache. Not thread-safe. */
public final class RedisServer extends Server {

    private final RedisOptions options;

    private RedisServer(Path folder, RedisOptions options) {
        super("redis", folder, Duration.ofSeconds(60), List.of(options.port()));
        this.options = options;
    }

    /**
     * Starts it.
     *
     * @param folder gets its configuration, data and log; data of an earlier life is used again
     * @throws ServerException if it is not installed or does not get healthy
     */
    public static RedisServer start(Path folder, RedisOptions options) {
        return launch(options.port(), () -> new RedisServer(folder, options));
    }

    /** As {@link #start(Path, RedisOptions)} with {@link RedisOptions#store()}. */
    public static RedisServer start(Path folder) {
        return start(folder, RedisOptions.store());
    }

    /** The default user's password, or empty. */
    public String password() {
        return options.password();
    }

    @Override
    protected ChildProcess.Spec spec() {
        List<String> lines = new ArrayList<>(List.of(
                "bind 127.0.0.1",
                "port " + port(),
                "dir \"" + folder() + "\"",
                "daemonize no",
                "save \"\"",
                "databases 1"));
        if (!options.password().isEmpty()) {
            lines.add("requirepass \"" + options.password() + "\"");
        }
        options.settings().forEach((setting, value) -> lines.add(setting + " " + value));
        Path configuration = folder().resolve("redis.conf");
        Disk.write(configuration, lines);
        String program = Programs.require("redis-server", "redis-server").toString();
        return ChildProcess.Spec.of(name(), List.of(program, configuration.toString()), folder(), log())
                .withEnvironment(options.environment());
    }

    @Override
    protected HealthCheck healthCheck() {
        return HealthChecks.redis(port(), options.password());
    }
}
