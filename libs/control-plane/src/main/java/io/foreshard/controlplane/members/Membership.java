package io.foreshard.controlplane.members;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.ControlPlaneException;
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

    static final String LEVEL = "protocolLevel";

    /** Release 0.3 reads and writes this flag instead of a level. */
    private static final String MOVES_CUSTOMERS = "movesCustomers";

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

    /**
     * Whether no executor that is alive now has a lower level than this.
     *
     * @throws ControlPlaneException if etcd does not answer, or the key of a member cannot be read
     */
    public static boolean allSupport(EtcdClient client, ProtocolLevel needed) {
        return listBelow(client, needed).isEmpty();
    }

    /** Returns the ids of the executors that are alive now, and have a lower level than this. */
    public static List<String> listBelow(EtcdClient client, ProtocolLevel needed) {
        return client.list(client.keys().members()).stream()
                .filter(member -> Json.read(member, Membership::levelOf) < needed.number())
                .map(member -> Json.text(member, "id"))
                .toList();
    }

    /** Returns the ids of the executors that delete old copies although moves are paused: those before release 0.4, the first to declare a level. */
    public static List<String> listDeletingDuringPauses(EtcdClient client) {
        return client.list(client.keys().members()).stream()
                .filter(member -> !Json.read(member, node -> node.has(LEVEL)))
                .map(member -> decode(member).id())
                .toList();
    }

    /** Returns a number, because a later release may declare a level that this one has no name for. */
    private static long levelOf(JsonNode member) {
        if (member.has(LEVEL)) {
            return Json.number(member, LEVEL);
        }
        return (member.path(MOVES_CUSTOMERS).asBoolean() ? ProtocolLevel.CUSTOMER_MOVES : ProtocolLevel.ITEM_MOVES)
                .number();
    }

    static ObjectNode encode(Member self) {
        return Json.object()
                .put("id", self.id())
                .put("address", self.address())
                .put("since", self.since())
                .put(RunningService.OPTIONS, self.options())
                .put(LEVEL, ProtocolLevel.CURRENT.number())
                .put(MOVES_CUSTOMERS, true);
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
