package io.foreshard.servers;

/**
 * One member of an etcd cluster, as all members know it. Immutable.
 *
 * @param name unique in the cluster; also of its log
 * @param port for clients, on loopback; the caller holds its lease
 * @param peerPort for the other members
 * @param advertisedPeerPort where the other members connect, which may be a proxy that leads to {@code peerPort}
 */
public record EtcdMember(String name, int port, int peerPort, int advertisedPeerPort) {

    /** A member that the others reach directly. */
    public EtcdMember(String name, int port, int peerPort) {
        this(name, port, peerPort, peerPort);
    }

    /** Returns the HTTP header by which this member's Raft requests name their sender. */
    public String senderHeader() {
        return "X-PeerURLs: " + peerUrl();
    }

    String peerUrl() {
        return "http://127.0.0.1:" + advertisedPeerPort;
    }
}
