package io.foreshard.controlplane.client;

import io.etcd.jetcd.Response;
import io.etcd.jetcd.maintenance.HashKVResponse;
import io.etcd.jetcd.options.GetOption;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.foreshard.controlplane.client.MemberReading.Hash;
import io.grpc.Status;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Asks each configured endpoint of etcd, on a connection of its own, for its revision and its hash. It never turns to the addresses that members advertise,
 * which the operator has not chosen for the login. For one thread; calls block.
 */
final class MemberSurvey implements AutoCloseable {

    /** With this revision, a member hashes up to its newest one. */
    private static final long NEWEST = 0;

    private static final String NEEDS_ROOT = "etcd gives hashes to root only, so run the check once as that user";

    private final Map<URI, EtcdClient> clients = new LinkedHashMap<>();
    private final Map<URI, String> failures = new LinkedHashMap<>();

    MemberSurvey(EtcdOptions options) {
        options.endpoints()
                .forEach(endpoint ->
                        clients.computeIfAbsent(endpoint, one -> EtcdClient.open(options.withEndpoints(List.of(one)))));
    }

    /** Returns the readings of the members that answer. One that has not answered is not asked again, since each call may take a whole timeout. */
    List<MemberReading> read() {
        Map<URI, Response.Header> first = headers();
        Map<URI, Response.Header> second = headers();
        long reachedByAll = second.values().stream()
                .mapToLong(Response.Header::getRevision)
                .min()
                .orElse(NEWEST);
        List<MemberReading> readings = new ArrayList<>();
        first.forEach((endpoint, before) -> Optional.ofNullable(second.get(endpoint))
                .ifPresent(after -> readings.add(new MemberReading(
                        endpoint,
                        after.getMemberId(),
                        before.getRevision(),
                        after.getRevision(),
                        hash(endpoint, after.getMemberId(), reachedByAll)))));
        return readings;
    }

    /** Why an endpoint gave no reading, or no hash. */
    Map<URI, String> failures() {
        return new LinkedHashMap<>(failures);
    }

    private Map<URI, Response.Header> headers() {
        Map<URI, Response.Header> headers = new LinkedHashMap<>();
        GetOption count = GetOption.builder().withCountOnly(true).build();
        for (URI endpoint : List.copyOf(clients.keySet())) {
            EtcdClient client = clientOf(endpoint);
            try {
                headers.put(
                        endpoint,
                        client.await(client.get(client.keys().rule(), count)).getHeader());
            } catch (ControlPlaneException e) {
                failures.put(endpoint, String.valueOf(e.getMessage()));
                clients.remove(endpoint);
                client.close();
            }
        }
        return headers;
    }

    private Optional<Hash> hash(URI endpoint, long memberId, long revision) {
        if (failures.containsKey(endpoint)) {
            return Optional.empty();
        }
        try {
            return Optional.of(askForHash(endpoint, memberId, revision));
        } catch (ControlPlaneException e) {
            // etcd refuses the revision of the last compaction too, which is the newest one while nothing is written.
            if (e.code() == Code.COMPACTED && revision != NEWEST) {
                return hash(endpoint, memberId, NEWEST);
            }
            // etcd 3.4 gives this refusal no status of its own.
            boolean needsRoot =
                    String.valueOf(Status.fromThrowable(e).getDescription()).endsWith("permission denied");
            failures.put(endpoint, needsRoot ? NEEDS_ROOT : String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    private Hash askForHash(URI endpoint, long memberId, long revision) {
        EtcdClient client = clientOf(endpoint);
        HashKVResponse answer = client.await(client.call(
                "ask for the hash", false, etcd -> etcd.getMaintenanceClient().hashKV(endpoint.toString(), revision)));
        if (answer.getHeader().getMemberId() != memberId) {
            throw new ControlPlaneException(Code.BROKEN, "this address leads to several members");
        }
        long upTo = revision == NEWEST ? answer.getHeader().getRevision() : revision;
        return new Hash(answer.getCompacted(), upTo, answer.getHash());
    }

    private EtcdClient clientOf(URI endpoint) {
        return Objects.requireNonNull(clients.get(endpoint));
    }

    @Override
    public void close() {
        clients.values().forEach(EtcdClient::close);
    }
}
