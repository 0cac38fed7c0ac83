package io.foreshard.stack;

import io.foreshard.configuration.PartitionConfiguration.Kind;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.servers.EtcdMember;
import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.PortLease;
import io.foreshard.stack.proxy.LinkSpec;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Every server of a stack with its port, and every link between regions: decided before anything starts, since Kafka
 * must know the proxy's ports. Holds the leases of the ports until it is closed. Only read, but for that.
 */
final class StackPlan implements AutoCloseable {

    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<PortLease> leases = new ArrayList<>();

    final StackOptions options;
    final Path runFolder;
    final Path configurationFile;
    final List<RegionPlan> regions = new ArrayList<>();
    final List<Integer> executorPorts = new ArrayList<>();
    final int kafkaPort = port();
    final int proxyControlPort = port();
    final int jobManagerMetricsPort = port();
    final int taskManagerMetricsPort = port();

    /** All executors get this port for the console, so that its address outlives the executor that serves it. */
    final int consolePort = port();

    /** Of Flink's web page and REST interface. */
    final int flinkPort = port();

    /** Where the TaskManager finds the JobManager. */
    final int flinkRpcPort = port();

    /** Every cross-region way, what goes through the proxy. */
    final List<LinkSpec> links = new ArrayList<>();

    /** How Kafka shows itself to the regions that it is not in, and to all if they log in. */
    final Map<Region, KafkaOptions.View> kafkaViews = new LinkedHashMap<>();

    /** Of all its users, if it has any. */
    final String kafkaPassword = password();

    /** One is named etcd, several have a number or the name of their region. */
    final List<EtcdMember> etcd = new ArrayList<>();

    /** Of the supervisor itself. */
    final StackControl.Endpoint control = new StackControl.Endpoint(port(), password());

    /** @param earlierPasswords of stores whose data is used again, by partition */
    StackPlan(StackOptions options, Map<String, String> earlierPasswords) {
        this.options = options;
        this.runFolder = RunFolder.reachable(options.runFolder);
        this.configurationFile = runFolder.resolve("foreshard.yaml");
        planEtcd();
        for (int i = 0; i < options.executors; i++) {
            executorPorts.add(port());
        }
        for (int i = 0; i < options.regions.size(); i++) {
            regions.add(planRegion(options.regions.get(i), i, earlierPasswords));
        }
        options.regions.forEach(this::planLinksFrom);
        if (options.kafkaLogin) {
            int login = port();
            kafkaViews.put(options.controlPlane(), new KafkaOptions.View(login, login));
        }
    }

    /** The port at which clients of a region reach a server of another one, or empty if it is in their own. */
    Optional<Integer> portFrom(Region from, String server) {
        String name = linkName(from, server);
        return links.stream()
                .filter(link -> link.name().equals(name))
                .map(LinkSpec::listenPort)
                .findFirst();
    }

    @Override
    public void close() {
        leases.forEach(PortLease::close);
        leases.clear();
    }

    Region regionOf(EtcdMember member) {
        return options.etcdPerRegion ? options.regions.get(etcd.indexOf(member)) : options.controlPlane();
    }

    /** Returns the ports that the clients of a region use for etcd, or none if they use those of all members. */
    List<Integer> etcdPortsFrom(Region from) {
        return options.etcdPerRegion
                ? List.of(etcd.get(options.regions.indexOf(from)).port())
                : etcd.stream()
                        .flatMap(member -> portFrom(from, member.name()).stream())
                        .toList();
    }

    private void planEtcd() {
        if (options.etcdPerRegion) {
            options.regions.forEach(region -> etcd.add(new EtcdMember("etcd-" + region, port(), port(), port())));
            etcd.forEach(to -> etcd.forEach(from -> links.add(peerLink(from, to))));
            return;
        }
        for (int i = 1; i <= options.etcdMembers; i++) {
            etcd.add(new EtcdMember(options.etcdMembers == 1 ? "etcd" : "etcd-" + i, port(), port()));
        }
    }

    /** A member's link to itself carries the requests that name no sender, such as probes and forwarded lease renewals. */
    private LinkSpec peerLink(EtcdMember from, EtcdMember to) {
        boolean local = from.equals(to);
        return new LinkSpec(
                linkName(regionOf(from), to.name()),
                regionOf(from).name(),
                regionOf(to).name(),
                to.advertisedPeerPort(),
                to.peerPort(),
                local ? 0 : roundTrip(regionOf(from), regionOf(to)).toNanos() / 1e6,
                local ? "" : from.senderHeader());
    }

    private RegionPlan planRegion(Region region, int index, Map<String, String> earlierPasswords) {
        PartitionId partition = new PartitionId(region + "-1");
        Kind kind = options.store.ofRegion(index);
        int storePort = port();
        return new RegionPlan(
                region,
                partition,
                kind,
                earlierPasswords.getOrDefault(partition.name(), password()),
                storePort,
                options.standbys && kind == Kind.POSTGRES ? planAddress(region, partition, storePort) : List.of(),
                port(),
                port(),
                port(),
                port());
    }

    /** One address for the primary and its standby, which leads to the first of them. */
    private List<Integer> planAddress(Region region, PartitionId partition, int storePort) {
        List<Integer> ports = List.of(port(), port());
        links.add(new LinkSpec(partition.name(), region.name(), region.name(), storePort, ports.get(0), 0));
        return ports;
    }

    private void planLinksFrom(Region from) {
        for (RegionPlan to : regions) {
            if (!to.region().equals(from)) {
                addLink(from, to.region(), to.partition().name(), to.storePort());
            }
        }
        Region control = options.controlPlane();
        if (!control.equals(from)) {
            int listen = port();
            int advertised = addLink(from, control, "kafka", listen);
            kafkaViews.put(from, new KafkaOptions.View(listen, advertised));
            if (!options.etcdPerRegion) {
                etcd.forEach(member -> addLink(from, control, member.name(), member.port()));
            }
        }
    }

    private int addLink(Region from, Region to, String server, int targetPort) {
        int listen = port();
        double millis = roundTrip(from, to).toNanos() / 1e6;
        links.add(new LinkSpec(linkName(from, server), from.name(), to.name(), listen, targetPort, millis));
        return listen;
    }

    private Duration roundTrip(Region from, Region to) {
        return Optional.ofNullable(
                        options.roundTrips.getOrDefault(from, Map.of()).get(to))
                .or(() -> Optional.ofNullable(
                        options.roundTrips.getOrDefault(to, Map.of()).get(from)))
                .orElseThrow(() -> new StackException("no round trip given between " + from + " and " + to));
    }

    private static String linkName(Region from, String server) {
        return from + ">" + server;
    }

    /** A free one, until this is closed. */
    int port() {
        PortLease lease = PortLease.take();
        leases.add(lease);
        return lease.port();
    }

    private static String password() {
        byte[] bytes = new byte[12];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
