package io.foreshard.configuration.document;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The options that most installations set, in the order of the reference page, each explained in a sentence. */
final class CommonOptions {

    static final Map<String, String> SENTENCES = Collections.unmodifiableMap(sentences());

    private CommonOptions() {}

    private static Map<String, String> sentences() {
        Map<String, String> sentences = new LinkedHashMap<>();
        sentences.put("regions", "The regions in which your users or your data are.");
        sentences.put(
                "roundTrips.*.*",
                "The round-trip time between two regions, as `ping` measures it; one direction is enough.");
        sentences.put(
                "timeZones.*", "The time zone of a region, so that forecasts follow its working day; UTC by default.");
        sentences.put(
                "controlPlane.regions",
                "The regions in which members of etcd run, with that of Kafka first; by default the first region.");
        sentences.put("partitions.*.region", "The region that this data store is in.");
        sentences.put("partitions.*.kind", "The kind of this data store.");
        sentences.put("partitions.*.host", "The host name or address of this data store.");
        sentences.put("partitions.*.port", "The TCP port of this data store.");
        sentences.put("partitions.*.passwordFile", "The file with the password for this data store.");
        sentences.put(
                "partitions.*.tls.enabled",
                "Whether to demand TLS; you have to say so for every server that is not on loopback, also under `caches` and `etcd`.");
        sentences.put(
                "partitions.*.capacity",
                "The size of the data above which nothing more is moved into this store; `0B` means no limit.");
        sentences.put("caches.*.host", "The host name or address of the Redis that caches for this region.");
        sentences.put("caches.*.port", "The TCP port of that Redis.");
        sentences.put("kafka.bootstrapServers", "The Kafka brokers to connect to first.");
        sentences.put(
                "kafka.replicationFactor",
                "The number of replicas of the topics that `foreshard init` creates; by default the brokers decide.");
        sentences.put("etcd.endpoints", "The members of the etcd cluster.");
        sentences.put(
                "sidecars.*.bindAddress",
                "The address that the sidecar of this region listens on; any other than a loopback address needs `sidecar.users`.");
        sentences.put("sidecars.*.port", "The port that Redis clients connect to.");
        sentences.put("sidecars.*.metricsPort", "The HTTP port for health checks and metrics; 0 turns it off.");
        sentences.put(
                "sidecars.*.forwardingPort",
                "The HTTP port at which nginx or Envoy asks [where to forward a request](guides/forwarding.md); 0 turns it off.");
        sentences.put(
                "sidecar.users.*.passwordFile",
                "The file with the password of this user; without any users, clients connect without a password.");
        sentences.put(
                "sidecar.users.*.keyPatterns",
                "The keys that this user may access, such as `shop-*`; with `%R~` in front, for reading only.");
        sentences.put(
                "sidecar.boundedKeys",
                "The keys that [may be stale](guides/redis-clients.md#cached-reads), such as `*:profile`; caches and prefetching serve these, and other reads are strict.");
        sentences.put(
                "sidecar.stalenessBound",
                "The maximum age of the data that a bounded read returns; raise it to serve more reads from the cache.");
        sentences.put(
                "sidecar.localCache",
                "The memory that each sidecar uses for its own cache, up to a fifth of its heap; `0B` turns it off.");
        sentences.put(
                "executor.concurrency",
                "The number of migrations that one executor runs concurrently; raise it if migrations queue up.");
        sentences.put(
                "executor.copyBytesPerSecond",
                "The rate at which all executors together copy data into one partition; lower it to protect a busy store.");
        sentences.put(
                "analyzer.window",
                "The interval over which accesses are counted; demand that changes faster than this is not seen.");
        sentences.put(
                "planner.mode",
                "Whether items are moved (`act`) or decisions are only published to `placement-ledger` (`advise`).");
        sentences.put(
                "planner.cooldown",
                "The minimum time between two moves of one item; raise it if items move back and forth.");
        sentences.put(
                "planner.moveCostRoundTrips",
                "The cost of a move, in mean round trips between two regions; raise it for fewer moves.");
        return sentences;
    }
}
