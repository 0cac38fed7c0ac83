package io.foreshard.controlplane.client;

import io.etcd.jetcd.maintenance.AlarmMember;
import io.etcd.jetcd.maintenance.AlarmResponse;
import io.etcd.jetcd.maintenance.AlarmType;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.options.GetOption;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.grpc.Status;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Looks for what will stop etcd, or has: alarms, a history that is never compacted, a large database. For one thread. */
public final class EtcdCheck {

    /** Half of etcd's default quota. */
    private static final long LARGE_BYTES = 1L << 30;

    /** Below it there may have been no time for a compaction yet. */
    private static final long YOUNG_REVISIONS = 100_000;

    private final EtcdClient client;
    private final long youngRevisions;

    public EtcdCheck(EtcdClient client) {
        this(client, YOUNG_REVISIONS);
    }

    EtcdCheck(EtcdClient client, long youngRevisions) {
        this.client = client;
        this.youngRevisions = youngRevisions;
    }

    /**
     * Why etcd takes no writes now; empty if it does. The remedy ends with a write, because a member of etcd 3.4 that crashes before the next one would apply
     * the writes that it has refused.
     */
    public List<String> alarms() {
        AlarmResponse answer = client.await(client.call(
                "list alarms", false, etcd -> etcd.getMaintenanceClient().listAlarms()));
        long revision = client.revision();
        return answer.getAlarms().stream()
                .map(AlarmMember::getAlarmType)
                .filter(type -> type != AlarmType.NONE)
                .distinct()
                .map(type -> type == AlarmType.NOSPACE
                        ? "its database quota is used up, and it takes no writes: run " + etcdctl("compact " + revision)
                                + ", " + etcdctl("defrag") + ", " + etcdctl("alarm disarm") + " and right after it "
                                + etcdctl("put unused 1")
                        : "alarm " + type + ": a member's data is damaged; replace that member")
                .toList();
    }

    private String etcdctl(String command) {
        return etcdctl(client.options().endpoints(), command);
    }

    static String etcdctl(List<URI> endpoints, String command) {
        return "'etcdctl --endpoints=" + endpoints.stream().map(URI::toString).collect(Collectors.joining(",")) + " "
                + command + "'";
    }

    /** What will go wrong if nothing is changed. */
    public List<String> warnings() {
        List<String> found = new ArrayList<>();
        if (keepsAllHistory()) {
            found.add("its history is never compacted and will fill the database: start each member with"
                    + " --auto-compaction-retention=1h, and run " + etcdctl("compact " + client.revision()));
        }
        for (URI endpoint : client.options().endpoints()) {
            try {
                long bytes = status(endpoint).getDbSize();
                if (bytes > LARGE_BYTES) {
                    found.add("the database of " + endpoint + " has " + (bytes >> 20)
                            + " MiB, and etcd takes no writes at its quota (2048 MiB by default): defragment it, or"
                            + " raise --quota-backend-bytes");
                }
            } catch (ControlPlaneException e) {
                if (!isRefusal(e)) {
                    found.add("member " + endpoint + " does not answer: " + e.getMessage());
                }
            }
        }
        return found;
    }

    /** Some versions, such as 3.5.30, report their status to root only. A member that refuses has answered. */
    private static boolean isRefusal(ControlPlaneException failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.PERMISSION_DENIED;
    }

    /**
     * Returns the size of the largest database among the members that answer, which is what their quota limits. It is empty if they report it to root only.
     *
     * @throws ControlPlaneException if no member answers
     */
    public OptionalLong largestDatabaseBytes() {
        List<Long> sizes = new ArrayList<>();
        List<ControlPlaneException> failures = new ArrayList<>();
        for (URI endpoint : client.options().endpoints()) {
            try {
                sizes.add(status(endpoint).getDbSize());
            } catch (ControlPlaneException e) {
                failures.add(e);
            }
        }
        if (sizes.isEmpty() && failures.stream().noneMatch(EtcdCheck::isRefusal)) {
            throw failures.get(0);
        }
        return sizes.stream().mapToLong(Long::longValue).max();
    }

    /** Names the members whose version has known faults, or could not be read. */
    public List<String> versionWarnings() {
        List<String> found = new ArrayList<>();
        for (URI endpoint : client.options().endpoints()) {
            try {
                EtcdVersions.warning(status(endpoint).getVersion())
                        .ifPresent(warning -> found.add("member " + endpoint + " " + warning));
            } catch (ControlPlaneException e) {
                found.add("the version of " + endpoint + " could not be checked: " + e.getMessage());
            }
        }
        return found;
    }

    private StatusResponse status(URI endpoint) {
        return client.await(client.call(
                "ask " + endpoint + " for its status",
                false,
                etcd -> etcd.getMaintenanceClient().statusMember(endpoint.toString())));
    }

    private boolean keepsAllHistory() {
        if (client.revision() < youngRevisions) {
            return false;
        }
        try {
            var _ = client.await(client.get(
                    client.keys().rule(),
                    GetOption.builder().withRevision(1).withCountOnly(true).build()));
            return true;
        } catch (ControlPlaneException e) {
            if (e.code() == Code.COMPACTED) {
                return false;
            }
            throw e;
        }
    }
}
