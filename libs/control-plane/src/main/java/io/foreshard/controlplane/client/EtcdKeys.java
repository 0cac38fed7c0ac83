package io.foreshard.controlplane.client;

import com.google.common.base.Strings;
import com.google.common.hash.Hashing;
import io.etcd.jetcd.ByteSequence;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.StableHash;
import io.foreshard.core.migration.MigrationRecord;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Names of the keys. An item or customer is the rest of its key, verbatim, so any UTF-8 survives.
 *
 * <p>The keys are no API. All lie below the prefix, and their values are JSON. BUCKET is a hash of the customer from 000 to 255, so that a sidecar can
 * load the map in parts. The methods say who writes each key, and explain those that are only bookkeeping. The others have these values:
 *
 * <ul>
 *   <li>{@code /map/rule} has the partitions of the default rule.
 *   <li>{@code /map/BUCKET/i/CUSTOMER:ITEM} has an item's home, epoch, previous home and migration.
 *   <li>{@code /map/BUCKET/c/CUSTOMER} has the home of a customer's new items, and {@code /assign/BUCKET/CUSTOMER} one that is being changed.
 *   <li>{@code /customer-move/CUSTOMER} has the request to move a whole customer.
 *   <li>{@code /erasure/CUSTOMER} says when an erasure began, until it ends. {@code /erased/DIGEST} marks a complete one.
 *   <li>{@code /retirement} has the stage and the epoch of the latest retirement. While that is open, {@code /retirement-plan} and
 *       {@code /retiring/CUSTOMER[:ITEM]} name its keys and its customers.
 *   <li>{@code /stamps} has the deployment's id, each store's address and latest stamp, and the partitions that were given up.
 *   <li>{@code /setback/PARTITION} says when the store was found to have gone back, until the repair.
 *   <li>{@code /policy-version/NAME} has a policy with its version, and after its removal the version alone. {@code /policy/NAME} repeats the name
 *       for the processes of release 0.6.
 *   <li>{@code /snapshot-receipt/PARTITION} has the revision of the policies and the key rules in that store's snapshot.
 *   <li>{@code /policy-receipt/LEASE} has the revision of the policies that a process obeys. {@code /policy-receipt/sidecar/HOST/ADDRESS/PORT} keeps it
 *       while a sidecar is cut off.
 *   <li>{@code /sidecar/LEASE} and {@code /exec/ID} stand for a running sidecar or executor.
 *   <li>{@code /mig/BUCKET/CUSTOMER:ITEM} has a migration's source, target, state, claim, deadline and verdict, and why it was requested.
 *       {@code /parked/BUCKET/CUSTOMER:ITEM} has the same during the cooldown, with its bytes, pause and round trips.
 *   <li>{@code /lock/BUCKET/CUSTOMER:ITEM} names the executor that runs a migration, and {@code /obstacle/BUCKET/CUSTOMER:ITEM} says why its clean-up is
 *       blocked.
 *   <li>{@code /election/NAME} names the leader of a task, such as {@code change-publisher-PARTITION}, {@code cache-keeper-REGION} or
 *       {@code cache-invalidator-REGION}. {@code /publisher/NAME} says what an elected publisher has published.
 *   <li>The keys below {@code /ctl/pause/}, {@code /ctl/hold/}, {@code /ctl/cancel/}, {@code /ctl/drain/} and {@code /ctl/evacuate/} have the reason, who
 *       has set them and when. A cancellation also names its migration.
 *   <li>{@code /ctl/pause/named/NAME} is a named pause. The further pauses that release 0.6 sets with it have the field {@code standIn}.
 *   <li>{@code /ctl/limit/NAME} has a value with its reason, who has set it and when. {@code /ctl/epoch-floor} has only a value.
 *   <li>{@code /differing/GROUP} names the shared tables of this group whose copies differ.
 *   <li>{@code /unconverted/PAGE} has hashes of the long keys whose customers {@code foreshard init} could not find.
 *   <li>{@code /followed/GROUP} is empty, and says that an application follows the moves of this table group.
 *   <li>{@code /evacuation/PARTITION} has the customers that are left, the time that is left, and the obstacles.
 * </ul>
 */
public record EtcdKeys(String prefix) {

    /** The key of an evacuation begins with this, below {@link #controls}. */
    public static final String EVACUATE = "evacuate/";

    public static final int BUCKETS = 256;

    private static final String[] NAMES = IntStream.range(0, BUCKETS)
            .mapToObj(bucket -> String.format(Locale.ROOT, "%03d", bucket))
            .toArray(String[]::new);

    public static ByteSequence bytes(String key) {
        return ByteSequence.from(key, StandardCharsets.UTF_8);
    }

    public static String text(ByteSequence key) {
        return key.toString(StandardCharsets.UTF_8);
    }

    public static int bucket(String customerId) {
        return StableHash.bucket(customerId, BUCKETS);
    }

    public String map() {
        return prefix + "/map/";
    }

    /** {@code foreshard init} creates the default rule. */
    public String rule() {
        return map() + "rule";
    }

    public String mapBucket(int bucket) {
        return map() + name(bucket) + "/";
    }

    /** The commit of a migration and the handover of a customer write this entry. */
    public String mapItem(ItemId item) {
        return itemsOf(item.customerId()) + item.itemId();
    }

    /** What the keys of all item entries of a customer start with: no customer holds a colon. */
    public String itemsOf(String customerId) {
        return mapBucket(bucket(customerId)) + "i/" + customerId + ":";
    }

    /** Sidecars and executors write this entry, and the {@link #assignment} while it is being changed. */
    public String mapCustomer(String customerId) {
        return mapBucket(bucket(customerId)) + "c/" + customerId;
    }

    public String assignments() {
        return prefix + "/assign/";
    }

    public String assignment(String customerId) {
        return assignments() + name(bucket(customerId)) + "/" + customerId;
    }

    public String customerMoves() {
        return prefix + "/customer-move/";
    }

    /** Executors keep the request here until the move ends. */
    public String customerMove(String customerId) {
        return customerMoves() + customerId;
    }

    public String erasures() {
        return prefix + "/erasure/";
    }

    /** {@code foreshard erase} writes this key when it begins, and {@link #erased} when it is complete. */
    public String erasure(String customerId) {
        return erasures() + customerId;
    }

    /**
     * Marks a complete erasure, so that it can be repeated in a store that returns from a backup. The key holds a digest, since it stays for good.
     *
     * @param group is empty for the customer's keys
     */
    public String erased(String customerId, Optional<String> group) {
        return prefix + "/erased/"
                + Hashing.sha256().hashString(customerId + ":" + group.orElse(""), StandardCharsets.UTF_8);
    }

    /** The elected executor and {@code foreshard reconcile} write this key. */
    public String stamps() {
        return prefix + "/stamps";
    }

    /** Executors and sidecars record here that a store has gone back. */
    public String rollbacks() {
        return prefix + "/setback/";
    }

    /** {@code foreshard reconcile} writes this empty key whenever a repair needs an epoch. */
    public String repair() {
        return prefix + "/repair";
    }

    /** An executor keeps an empty key here for each partition while it leaves the default rule. */
    public String ruleHandovers() {
        return prefix + "/rule-handover/";
    }

    /** An executor publishes the progress here. */
    public String evacuation(PartitionId partition) {
        return prefix + "/evacuation/" + partition;
    }

    /** Sidecars and {@code foreshard init} write these marks, and {@code foreshard tables remove} deletes one. */
    public String followedGroups() {
        return prefix + "/followed/";
    }

    /** An executor writes and deletes these notes, and {@code foreshard status} reads them. */
    public String differingTables() {
        return prefix + "/differing/";
    }

    public String policies() {
        return prefix + "/policy/";
    }

    /** Commands, executors and sidecars write these keys, together with those below {@link #policies}. */
    public String policyVersions() {
        return prefix + "/policy-version/";
    }

    /** Is written with every change of a policy. Its value says whether the topic's policies have been taken over. */
    public String policyRevision() {
        return prefix + "/policy-revision";
    }

    /** {@code foreshard init} records here the region of each partition, and a starting process one that has changed. */
    public String partitionRegions() {
        return prefix + "/partition-regions";
    }

    /** Each executor and each sidecar writes its acknowledgement under its lease. */
    public String policyAcks() {
        return prefix + "/policy-receipt/";
    }

    /** These acknowledgements say which policies and key rules each store has. Sidecars, executors and commands write them. */
    public String snapshotAcks() {
        return prefix + "/snapshot-receipt/";
    }

    /** These acknowledgements outlive the lease of their sidecar. */
    public String sidecarAcks() {
        return policyAcks() + "sidecar/";
    }

    /** {@code foreshard init} records here the number of the last step that it has taken. */
    public String initStep() {
        return prefix + "/init-step";
    }

    /** {@code foreshard init} writes this empty key, without which the processes of release 0.6 forget no keys. */
    public String forgetting() {
        return prefix + "/forgetting";
    }

    /** The elected executor writes this key with each step of a retirement. Audits, erasures and repairs may end one. */
    public String retirement() {
        return prefix + "/retirement";
    }

    /** Is written together with {@link #retirement}, and names the keys and customers. */
    public String retirementPlan() {
        return prefix + "/retirement-plan";
    }

    /** Each customer and each item that the open retirement concerns has an empty key here. */
    public String retirementMarks() {
        return prefix + "/retiring/";
    }

    public String retirementMark(String customerId) {
        return retirementMarks() + customerId;
    }

    public String retirementMark(ItemId item) {
        return retirementMarks() + item.key();
    }

    /** Sidecars record here under which key rules the data was written. */
    public String keyRules() {
        return prefix + "/key-rules";
    }

    /** {@code foreshard init} records here under which items long and binary keys are stored. It lies below the key rules, so that one watch follows both. */
    public String keyLayout() {
        return keyRules() + "/layout";
    }

    /** {@code foreshard init} writes the numbered pages of the keys that it could not convert, and the layout says how many of them count. */
    public String unconvertedItems() {
        return prefix + "/unconverted/";
    }

    /** A sidecar has a key here under its lease while it may use the former items of such keys, which keeps {@code foreshard init} from converting them. */
    public String formerItemUsers() {
        return prefix + "/former-item-user/";
    }

    /** Each running sidecar has a key here under its lease, which keeps the key rules from being changed. */
    public String sidecars() {
        return prefix + "/sidecar/";
    }

    /** Executors write the records of migrations here, and below {@link #parkedRecords} during the cooldown. */
    public String records() {
        return prefix + "/mig/";
    }

    public String record(ItemId item) {
        return records() + name(bucket(item.customerId())) + "/" + item.key();
    }

    public String recordsOf(String customerId) {
        return records() + name(bucket(customerId)) + "/" + customerId + ":";
    }

    public String parkedRecords() {
        return prefix + "/parked/";
    }

    public String parkedRecord(ItemId item) {
        return parkedRecords() + name(bucket(item.customerId())) + "/" + item.key();
    }

    public String parkedRecordsOf(String customerId) {
        return parkedRecords() + name(bucket(customerId)) + "/" + customerId + ":";
    }

    /** What the keys of the old copies in one partition start with. */
    public String oldCopies(PartitionId source) {
        return prefix + "/old-copy/" + source + "/";
    }

    /** The first key of the old copies that were left at this time or earlier. The newest come first, because etcd reads cheaply only forwards. */
    public String oldCopiesUpTo(PartitionId source, Instant time) {
        return oldCopies(source)
                + Strings.padStart(Long.toString(Long.MAX_VALUE - Math.max(0, time.toEpochMilli())), 19, '0') + "/";
    }

    /** Executors write this key when they park a migration. Its value is the id of that migration. */
    public String oldCopy(MigrationRecord parked) {
        return oldCopiesUpTo(parked.sourceHome().partition(), parked.stateSince())
                + parked.item().key();
    }

    /** Executors and {@code foreshard erase} write this empty key whenever the number of parked records changes. */
    public String parkedChange() {
        return prefix + "/parked-change";
    }

    /** An executor holds these keys under its lease, and also those below {@link #obstacles}. */
    public String locks() {
        return prefix + "/lock/";
    }

    public String lock(ItemId item) {
        return locks() + name(bucket(item.customerId())) + "/" + item.key();
    }

    public String obstacles() {
        return prefix + "/obstacle/";
    }

    public String obstacle(ItemId item) {
        return obstacles() + name(bucket(item.customerId())) + "/" + item.key();
    }

    /** Each running executor has a key here. */
    public String members() {
        return prefix + "/exec/";
    }

    /** The executor or sidecar that leads a task holds this key under its lease. */
    public String election(String name) {
        return prefix + "/election/" + name;
    }

    /** An elected executor or sidecar records here how far it has published. */
    public String published(String publisher) {
        return prefix + "/publisher/" + publisher;
    }

    /** The operators' commands write the keys below this prefix. */
    public String controls() {
        return prefix + "/ctl/";
    }

    /** Present while a partition is being evacuated. */
    public String evacuate(PartitionId partition) {
        return controls() + EVACUATE + partition;
    }

    public String epochFloor() {
        return controls() + "epoch-floor";
    }

    /** What follows the bucket in a key under one of the bucketed prefixes. */
    public static String afterBucket(String key, String prefix) {
        return key.substring(prefix.length() + name(0).length() + 1);
    }

    private static String name(int bucket) {
        return NAMES[bucket];
    }
}
