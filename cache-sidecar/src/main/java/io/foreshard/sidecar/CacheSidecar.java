package io.foreshard.sidecar;

import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.NeededSecrets;
import io.foreshard.core.Region;
import io.foreshard.runtime.ConfigurationOption;
import io.foreshard.runtime.Service;
import io.foreshard.runtime.UncaughtErrors;
import io.foreshard.runtime.VersionProvider;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Starts the sidecar of one region. Exit codes: 143 stopped by SIGTERM, 1 could not start, 2 wrong use or configuration, 3 uncaught error. */
@CommandLine.Command(
        name = "cache-sidecar",
        mixinStandardHelpOptions = true,
        description = "The Redis-protocol service of one region: answers from nearby what was asked or will be.")
public final class CacheSidecar implements Callable<Integer> {

    @CommandLine.Mixin
    private ConfigurationOption config = new ConfigurationOption();

    @CommandLine.Option(names = "--region", required = true, description = "Region that this sidecar serves")
    private String region = "";

    private final InstantSource clock;

    /** By the machine's clock. */
    public CacheSidecar() {
        this(InstantSource.system());
    }

    private CacheSidecar(InstantSource clock) {
        this.clock = clock;
    }

    /** @param arguments {@code --config FILE --region NAME} */
    public static void main(String[] arguments) {
        UncaughtErrors.endProcess();
        System.exit(run(InstantSource.system(), arguments));
    }

    /** Until it is stopped; returns its exit code. */
    public static int run(InstantSource clock, String... arguments) {
        Service.logWith("log4j2-sidecar.xml");
        return VersionProvider.on(new CommandLine(new CacheSidecar(clock))).execute(arguments);
    }

    @Override
    public Integer call() throws InterruptedException {
        return Service.run(() -> {
            Region own = new Region(region);
            return new SidecarProcess(
                    ConfigurationLoader.loadFor(NeededSecrets.ofSidecar(own), config.file()), own, clock);
        });
    }
}
