package io.foreshard.configuration;

import io.foreshard.configuration.document.ConfigurationDocument;
import java.nio.file.Path;
import java.util.Map;

/** Reads and checks {@code foreshard.yaml} in one step. To change options in between, use a {@link ConfigurationDocument}. */
public final class ConfigurationLoader {

    private ConfigurationLoader() {}

    /**
     * Reads a file, overridden by this process's environment.
     *
     * @throws ConfigurationException naming everything that is wrong
     */
    public static ForeshardConfiguration load(Path file) {
        return load(file, System.getenv());
    }

    /**
     * Reads a file, overridden by the given environment.
     *
     * @throws ConfigurationException naming everything that is wrong
     */
    public static ForeshardConfiguration load(Path file, Map<String, String> environment) {
        return ConfigurationDocument.readDeployment(file).toConfiguration(environment);
    }

    /** Reads a file as {@link #load(Path)} does, but only the secret files that one program needs. */
    public static ForeshardConfiguration loadFor(NeededSecrets program, Path file) {
        return ConfigurationDocument.readDeployment(file).toConfiguration(System.getenv(), program);
    }

    /** Returns the shipped defaults of a replay, overridden by this process's environment. */
    public static PolicyConfiguration defaultPolicy() {
        return ConfigurationDocument.empty(Path.of("")).toPolicyConfiguration(System.getenv());
    }

    /**
     * Reads what a replay needs of a file, overridden by this process's environment.
     *
     * @throws ConfigurationException naming everything that is wrong
     */
    public static PolicyConfiguration loadPolicy(Path file) {
        return ConfigurationDocument.read(file).toPolicyConfiguration(System.getenv());
    }
}
