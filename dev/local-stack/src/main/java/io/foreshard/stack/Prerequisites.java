package io.foreshard.stack;

import io.foreshard.servers.Programs;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Looks for the servers' programs before a stack starts, so that the user learns of all missing packages at once. */
final class Prerequisites {

    private Prerequisites() {}

    /** @throws StackException that names the missing programs and their packages */
    static void check(StoreKind store) {
        Map<String, String> missing = missingPackagesByProgram(store);
        if (!missing.isEmpty()) {
            List<String> packages = missing.values().stream().distinct().toList();
            throw new StackException("these programs are not installed: " + String.join(", ", missing.keySet())
                    + "; put them on the PATH, or on Debian and Ubuntu run: apt-get install "
                    + String.join(" ", packages));
        }
    }

    private static Map<String, String> missingPackagesByProgram(StoreKind store) {
        Map<String, String> missing = new LinkedHashMap<>();
        missing.put("etcd", "etcd-server");
        missing.put("redis-server", "redis-server");
        missing.keySet().removeIf(program -> Programs.find(program).isPresent());
        if (store != StoreKind.REDIS) {
            for (String program : List.of("postgres", "initdb", "psql")) {
                if (Programs.findPostgres(program).isEmpty()) {
                    missing.put(program, "postgresql");
                }
            }
        }
        return missing;
    }
}
