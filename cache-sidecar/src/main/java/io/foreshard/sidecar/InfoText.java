package io.foreshard.sidecar;

import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.core.Region;
import io.foreshard.runtime.Build;
import io.foreshard.sidecar.access.LocalCache;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.server.RespServer;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The sections of INFO, with Redis's names where they mean the same. Thread-safe. */
record InfoText(Region region, SidecarMetrics metrics, LocalCache local, RespServer listener, SessionLease lease) {

    private static final Set<String> EVERYTHING = Set.of("all", "everything");
    private static final String COMMANDS = "Commandstats";

    /** @param requested sections in lower case; the default ones if there are none */
    String of(List<String> requested) {
        boolean everything = requested.stream().anyMatch(EVERYTHING::contains);
        boolean usual = requested.isEmpty() || requested.contains("default");
        StringBuilder text = new StringBuilder();
        sections().forEach((name, lines) -> {
            if (everything || (usual && !name.equals(COMMANDS)) || requested.contains(name.toLowerCase(Locale.ROOT))) {
                text.append(text.isEmpty() ? "# " : "\r\n# ").append(name).append("\r\n");
                lines.get().forEach(line -> text.append(line).append("\r\n"));
            }
        });
        return text.toString();
    }

    private Map<String, Supplier<List<String>>> sections() {
        Map<String, Supplier<List<String>>> sections = new LinkedHashMap<>();
        sections.put("Server", this::server);
        sections.put("Clients", this::clients);
        sections.put("Memory", this::memory);
        sections.put("Persistence", () -> List.of("loading:0"));
        sections.put("Stats", this::stats);
        sections.put("Replication", () -> List.of("role:master", "connected_slaves:0"));
        sections.put("CPU", InfoText::cpu);
        sections.put(COMMANDS, metrics::commandLines);
        sections.put("Cluster", () -> List.of("cluster_enabled:0"));
        sections.put("Keyspace", List::of);
        return sections;
    }

    private List<String> server() {
        long seconds = ManagementFactory.getRuntimeMXBean().getUptime() / 1000;
        return List.of(
                "redis_version:7.0.15",
                "foreshard_version:" + Build.CURRENT.version(),
                "foreshard_commit:" + Build.CURRENT.commit(),
                "foreshard_lease:" + lease.id().orElse(0),
                "redis_mode:standalone",
                "os:" + System.getProperty("os.name") + " " + System.getProperty("os.version"),
                "arch_bits:64",
                "process_id:" + ProcessHandle.current().pid(),
                "tcp_port:" + listener.address().getPort(),
                "uptime_in_seconds:" + seconds,
                "uptime_in_days:" + seconds / 86_400,
                "region:" + region);
    }

    private List<String> clients() {
        return List.of(
                "connected_clients:" + listener.connections(),
                "blocked_clients:" + listener.waitingConnections(),
                "maxclients:" + listener.maximumConnections());
    }

    private List<String> memory() {
        Runtime runtime = Runtime.getRuntime();
        return List.of(
                "used_memory:" + (runtime.totalMemory() - runtime.freeMemory()),
                "maxmemory:" + runtime.maxMemory(),
                "maxmemory_policy:noeviction",
                "local_cache_bytes:" + local.bytes(),
                "local_cache_items:" + local.entries());
    }

    private List<String> stats() {
        long remote = metrics.reads(Tier.REMOTE_HOME);
        long all = Arrays.stream(Tier.values()).mapToLong(metrics::reads).sum();
        List<String> lines = new ArrayList<>();
        lines.add("total_connections_received:" + listener.accepted());
        lines.add("rejected_connections:" + listener.rejected());
        lines.add("nearby_reads:" + (all - remote));
        lines.add("stale_reads:" + metrics.staleReads());
        for (Tier tier : Tier.values()) {
            lines.add("reads_" + tier.name().toLowerCase(Locale.ROOT) + ":" + metrics.reads(tier));
        }
        return lines;
    }

    private static List<String> cpu() {
        Duration used = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        return List.of(String.format(Locale.ROOT, "used_cpu_user:%.6f", used.toNanos() / 1e9));
    }
}
