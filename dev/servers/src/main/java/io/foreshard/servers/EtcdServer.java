package io.foreshard.servers;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** One etcd member, alone or in a cluster, durable, without users and TLS. Not thread-safe. */
public final class EtcdServer extends Server {

    private static final String SINGLE = "single";

    private final EtcdMember member;
    private final List<EtcdMember> cluster;
    private final Map<String, String> flags;

    /** @param cluster empty for a member that is alone */
    private EtcdServer(Path folder, EtcdMember member, List<EtcdMember> cluster, Map<String, String> flags) {
        super(member.name(), folder, Duration.ofSeconds(60), List.of(member.port(), member.peerPort()));
        this.member = member;
        this.cluster = List.copyOf(cluster);
        this.flags = Map.copyOf(flags);
    }

    /**
     * Starts it on a free port.
     *
     * @param folder gets its data and log; data of an earlier life is used again
     * @throws ServerException if it is not installed or does not get healthy
     */
    public static EtcdServer start(Path folder) {
        return start(folder, 0, Map.of());
    }

    /** As {@link #start(Path)} with further flags, on a port that the caller chose, or on a free one if it is 0. */
    public static EtcdServer start(Path folder, int port, Map<String, String> flags) {
        return startMember(folder, new EtcdMember("etcd", port, 0), List.of(), flags);
    }

    /**
     * Starts one member of a cluster; returns when it has found a leader, so a majority must be started in parallel.
     *
     * @param members all of them, this one included; the same at every start
     */
    public static EtcdServer startMember(Path folder, EtcdMember member, List<EtcdMember> members) {
        return startMember(folder, member, members, Map.of());
    }

    /** @param flags further ones of etcd by their names, e.g. {@code quota-backend-bytes} */
    public static EtcdServer startMember(
            Path folder, EtcdMember member, List<EtcdMember> members, Map<String, String> flags) {
        return launch(member.port(), () -> new EtcdServer(folder, member, members, flags));
    }

    /** As etcd's clients want it, e.g. {@code http://127.0.0.1:2379}. */
    @Override
    public String endpoint() {
        return "http://127.0.0.1:" + port();
    }

    @Override
    protected ChildProcess.Spec spec() {
        String client = endpoint();
        String peer = "http://127.0.0.1:" + ports().get(1);
        String members =
                cluster.stream().map(one -> one.name() + "=" + one.peerUrl()).collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(List.of(
                Programs.require("etcd", "etcd-server").toString(),
                "--name=" + (cluster.isEmpty() ? SINGLE : name()),
                "--data-dir=" + folder().resolve("data"),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + (cluster.isEmpty() ? peer : member.peerUrl()),
                "--initial-cluster=" + (cluster.isEmpty() ? SINGLE + "=" + peer : members),
                "--auto-compaction-retention=1h",
                "--logger=zap",
                "--log-level=warn"));
        flags.forEach((flag, value) -> command.add("--" + flag + "=" + value));
        return ChildProcess.Spec.of(name(), command, folder(), log());
    }

    @Override
    protected HealthCheck healthCheck() {
        return HealthChecks.etcd(port());
    }
}
