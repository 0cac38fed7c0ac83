package io.foreshard.controlplane.client;

import io.foreshard.servers.EtcdMember;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.TemporaryFolder;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A real etcd of the members m0, m1 and m2. */
final class ThreeMembers implements AutoCloseable {

    private final TemporaryFolder folder = TemporaryFolder.create("three-members");
    private final List<PortLease> leases = PortLease.take(6);
    private final List<EtcdServer> servers;

    ThreeMembers() {
        List<EtcdMember> members = IntStream.range(0, 3)
                .mapToObj(i -> new EtcdMember(
                        "m" + i, leases.get(2 * i).port(), leases.get(2 * i + 1).port()))
                .toList();
        servers = members.stream()
                .map(member -> CompletableFuture.supplyAsync(
                        () -> EtcdServer.startMember(folder.resolve(member.name()), member, members),
                        task -> new Thread(task).start()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    EtcdServer member(int index) {
        return servers.get(index);
    }

    EtcdOptions options() {
        return EtcdOptions.of(
                servers.stream().map(server -> URI.create(server.endpoint())).toList());
    }

    @Override
    public void close() {
        servers.forEach(EtcdServer::close);
        leases.forEach(PortLease::close);
        folder.close();
    }
}
