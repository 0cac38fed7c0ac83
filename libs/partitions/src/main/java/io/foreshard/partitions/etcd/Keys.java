package io.foreshard.partitions.etcd;

import com.google.common.base.Strings;
import io.etcd.jetcd.ByteSequence;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.StableHash;
import io.foreshard.core.migration.MigrationRecord;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Locale;
import java.util.stream.IntStream;

/** Names of the keys. An item or customer is the rest of its key, verbatim, so any UTF-8 survives. */
record Keys(String prefix) {

    static final int BUCKETS = 256;

    private static final String[] NAMES = IntStream.range(0, BUCKETS)
            .mapToObj(bucket -> String.format(Locale.ROOT, "%03d", bucket))
            .toArray(String[]::new);

    static ByteSequence bytes(String key) {
        return ByteSequence.from(key, StandardCharsets.UTF_8);
    }

    static String text(ByteSequence key) {
        return key.toString(StandardCharsets.UTF_8);
    }

    static int bucket(String customerId) {
        return StableHash.bucket(customerId, BUCKETS);
    }

    String map() {
        return prefix + "/map/";
    }

    String rule() {
        return map() + "rule";
    }

    String mapBucket(int bucket) {
        return map() + name(bucket) + "/";
    }

    String mapItem(ItemId item) {
        return itemsOf(item.customerId()) + item.itemId();
    }

    /** What the keys of all item entries of a customer start with: no customer holds a colon. */
    String itemsOf(String customerId) {
        return mapBucket(bucket(customerId)) + "i/" + customerId + ":";
    }

    String mapCustomer(String customerId) {
        return mapBucket(bucket(customerId)) + "c/" + customerId;
    }

    String assignments() {
        return prefix + "/assign/";
    }

    String assignment(String customerId) {
        return assignments() + name(bucket(customerId)) + "/" + customerId;
    }

    String customerMoves() {
        return prefix + "/customer-move/";
    }

    String customerMove(String customerId) {
        return customerMoves() + customerId;
    }

    String erasures() {
        return prefix + "/erasure/";
    }

    String erasure(String customerId) {
        return erasures() + customerId;
    }

    String ruleHandovers() {
        return prefix + "/rule-handover/";
    }

    String evacuation(PartitionId partition) {
        return prefix + "/evacuation/" + partition;
    }

    String policies() {
        return prefix + "/policy/";
    }

    String policyVersions() {
        return prefix + "/policy-version/";
    }

    /** Is written with every change of a policy. */
    String policyRevision() {
        return prefix + "/policy-revision";
    }

    String policyReceipts() {
        return prefix + "/policy-receipt/";
    }

    /** These receipts outlive the lease of their sidecar. */
    String sidecarReceipts() {
        return policyReceipts() + "sidecar/";
    }

    String keyRules() {
        return prefix + "/key-rules";
    }

    String sidecars() {
        return prefix + "/sidecar/";
    }

    String records() {
        return prefix + "/mig/";
    }

    String record(ItemId item) {
        return records() + name(bucket(item.customerId())) + "/" + item.key();
    }

    String recordsOf(String customerId) {
        return records() + name(bucket(customerId)) + "/" + customerId + ":";
    }

    String parkedRecords() {
        return prefix + "/parked/";
    }

    String parkedRecord(ItemId item) {
        return parkedRecords() + name(bucket(item.customerId())) + "/" + item.key();
    }

    String parkedRecordsOf(String customerId) {
        return parkedRecords() + name(bucket(customerId)) + "/" + customerId + ":";
    }

    /** What the keys of the old copies in one partition start with. */
    String oldCopies(PartitionId source) {
        return prefix + "/old-copy/" + source + "/";
    }

    /** The first key of the old copies that were left at this time or earlier. The newest come first, because etcd reads cheaply only forwards. */
    String oldCopiesUpTo(PartitionId source, Instant time) {
        return oldCopies(source)
                + Strings.padStart(Long.toString(Long.MAX_VALUE - Math.max(0, time.toEpochMilli())), 19, '0') + "/";
    }

    String oldCopy(MigrationRecord parked) {
        return oldCopiesUpTo(parked.sourceHome().partition(), parked.stateSince())
                + parked.item().key();
    }

    /** Is written whenever the number of parked records changes. */
    String parkedChange() {
        return prefix + "/parked-change";
    }

    String locks() {
        return prefix + "/lock/";
    }

    String lock(ItemId item) {
        return locks() + name(bucket(item.customerId())) + "/" + item.key();
    }

    String obstacles() {
        return prefix + "/obstacle/";
    }

    String obstacle(ItemId item) {
        return obstacles() + name(bucket(item.customerId())) + "/" + item.key();
    }

    String members() {
        return prefix + "/exec/";
    }

    String election(String name) {
        return prefix + "/election/" + name;
    }

    String published(String publisher) {
        return prefix + "/publisher/" + publisher;
    }

    String controls() {
        return prefix + "/ctl/";
    }

    /** Present while a partition is being evacuated. */
    String evacuate(PartitionId partition) {
        return controls() + ControlKeys.EVACUATE + partition;
    }

    String epochFloor() {
        return controls() + "epoch-floor";
    }

    /** What follows the bucket in a key under one of the bucketed prefixes. */
    static String afterBucket(String key, String prefix) {
        return key.substring(prefix.length() + name(0).length() + 1);
    }

    private static String name(int bucket) {
        return NAMES[bucket];
    }
}
