package io.foreshard.executor;

import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.NeededSecrets;
import io.foreshard.core.Region;
import io.foreshard.runtime.ConfigurationOption;
import io.foreshard.runtime.Service;
import io.foreshard.runtime.UncaughtErrors;
import io.foreshard.runtime.VersionProvider;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Starts one migration executor. Exit codes: 143 stopped by SIGTERM, 1 could not start, 2 wrong use or configuration, 3 uncaught error. */
@CommandLine.Command(
        name = "executor",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Takes migration requests and runs them; several executors share the work.")
public final class MigrationExecutor implements Callable<Integer> {

    @CommandLine.Mixin
    private ConfigurationOption config = new ConfigurationOption();

    @CommandLine.Option(
            names = "--id",
            paramLabel = "NAME",
            required = true,
            description = "Name of this executor, unique among all of them, e.g. executor-1.")
    private String id = "";

    @CommandLine.Option(
            names = "--region",
            paramLabel = "REGION",
            description = "Where it runs; default: the first region of the control plane.")
    private String region = "";

    /** @param arguments {@code --config FILE --id NAME --region REGION} */
    public static void main(String[] arguments) {
        Service.logWith("log4j2-executor.xml");
        UncaughtErrors.endProcess();
        System.exit(VersionProvider.on(new CommandLine(new MigrationExecutor())).execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException {
        return Service.run(() -> {
            ForeshardConfiguration configuration = ConfigurationLoader.loadFor(NeededSecrets.EXECUTOR, config.file());
            return ExecutorProcess.start(configuration, id, region(configuration));
        });
    }

    private Region region(ForeshardConfiguration configuration) {
        if (region.isEmpty()) {
            return configuration.controlPlaneRegions().get(0);
        }
        Region given = new Region(region);
        if (!configuration.regions().contains(given)) {
            throw new IllegalArgumentException("--region " + region + ": expected one of " + configuration.regions());
        }
        return given;
    }
}
