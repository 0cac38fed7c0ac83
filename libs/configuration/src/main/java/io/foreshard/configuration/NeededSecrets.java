package io.foreshard.configuration;

import io.foreshard.core.Region;
import java.util.List;

/** Says which secret files a program reads at its start. All programs share one configuration, but need not share its secrets. */
@FunctionalInterface
public interface NeededSecrets {

    NeededSecrets ALL = path -> true;
    NeededSecrets JOB = path -> path.get(0).equals("kafka");
    NeededSecrets COMMAND = NeededSecrets::isLoginToServer;
    NeededSecrets EXECUTOR = path -> isLoginToServer(path) || path.get(0).equals("console");

    /** @param path the segments of a secret's option, such as {@code [partitions, eu-1, password]} */
    boolean includes(List<String> path);

    static NeededSecrets ofSidecar(Region region) {
        return path -> path.get(0).equals("caches")
                ? path.get(1).equals(region.name())
                : isLoginToServer(path) || path.get(0).equals("sidecar");
    }

    private static boolean isLoginToServer(List<String> path) {
        return List.of("kafka", "etcd", "partitions", "caches").contains(path.get(0))
                && !path.equals(List.of("kafka", "schemaRegistry"));
    }
}
