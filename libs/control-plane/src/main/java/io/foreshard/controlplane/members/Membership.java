package io.foreshard.controlplane.members;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.client.WatchedKeys;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which executors are alive: each keeps a key under its lease, written again whenever the lease is held anew. Thread-safe.
 */
public final class Membership implements AutoCloseable {

    /** The field in which executors and sidecars declare {@link #PROTOCOL_LEVEL}. */
    public static final String LEVEL = "protocolLevel";

    /** Release 0.6 has level 3. Its executors stop evacuations, parking and retirements beside a member with a lower level than that, or with none. */
    public static final int PROTOCOL_LEVEL = 4;

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    private final EtcdClient client;
    private final WatchedKeys<Member> watched;

    /**
     * @param id unique among the executors
     * @param address where its HTTP API answers, or any other text for people
     * @param since clock time of its start, ms
     * @param options its encoded start options; empty if it reports none
     */
    public record Member(String id, String address, long since, String options) {

        public Member(String id, String address, long since) {
            this(id, address, since, "");
        }
    }

    /**
     * Follows the members without being one.
     *
     * @param listener gets each new set; must not block
     */
    public Membership(EtcdClient client, Consumer<Set<String>> listener) {
        this.client = client;
        this.watched = new WatchedKeys<>(
                client,
                client.keys().members(),
                Membership::decode,
                snapshot -> listener.accept(snapshot.values().keySet()));
    }

    /** Returns the executors that are alive now, ordered by id. */
    public static List<Member> list(EtcdClient client) {
        return client.list(client.keys().members()).stream()
                .map(Membership::decode)
                .toList();
    }

    static ObjectNode encode(Member self) {
        return Json.object()
                .put("id", self.id())
                .put("address", self.address())
                .put("since", self.since())
                .put(RunningService.OPTIONS, self.options())
                .put(LEVEL, PROTOCOL_LEVEL);
    }

    private static Member decode(KeyValue stored) {
        return Json.read(
                stored,
                node -> new Member(
                        Json.text(node, "id"),
                        Json.text(node, "address"),
                        Json.number(node, "since"),
                        node.path(RunningService.OPTIONS).asText()));
    }

    /** Makes this process a member as long as it holds the lease. */
    public void join(SessionLease lease, Member self) {
        lease.listen(new SessionLease.Listener() {
            @Override
            public void onHeld(long leaseId) {
                write(leaseId, self);
            }

            @Override
            public void onLost() {
                LOG.warn("executor {} counts as gone until its lease is back", self.id());
            }
        });
    }

    private void write(long leaseId, Member self) {
        Op put = Ops.putUnderLease(client.keys().members() + self.id(), Json.bytes(encode(self)), leaseId);
        EtcdClient.whenDone(
                client.transact("join the executors as " + self.id(), List.of(), List.of(put), List.of()),
                answer -> LOG.info("executor {} has joined", self.id()),
                failure -> LOG.warn("not joined: {}", failure.getMessage()));
    }

    /** The members by the latest listing and the events since. */
    public WatchedKeys.Snapshot<Member> current() {
        return watched.current();
    }

    /** Waits for the first listing; returns whether it came in time. */
    public boolean awaitListing(Duration timeout) {
        return watched.awaitListing(timeout);
    }

    @Override
    public void close() {
        watched.close();
    }
}
