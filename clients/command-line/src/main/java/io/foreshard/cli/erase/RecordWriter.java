package io.foreshard.cli.erase;

import io.foreshard.cli.erase.ErasureRecord.Erased;
import io.foreshard.cli.erase.ErasureRecord.Expiring;
import io.foreshard.cli.erase.ErasureRecord.Staying;
import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.partitions.Remnant;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.workflows.erasure.CustomerErasure.Outcome;
import io.foreshard.workflows.erasure.CustomerErasure.RemovedKeys;
import io.foreshard.workflows.erasure.ErasurePlan;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Puts the results of an erasure's steps into words. For one thread. */
final class RecordWriter {

    private static final String ETCD = "etcd";
    private static final String KAFKA = "Kafka";
    private static final String REFUSES_LATE_CALLS = "refuses late writes and moves";

    private final ForeshardConfiguration configuration;
    private final ErasurePlan plan;
    private final Instant startedAt;
    private final List<Erased> erased = new ArrayList<>();
    private final List<Expiring> expires = new ArrayList<>();
    private final List<String> unconfirmed = new ArrayList<>();
    private final List<Staying> stays = new ArrayList<>();
    private final List<Staying> leftToOperator = new ArrayList<>();
    private final Map<String, List<Remnant>> remnants = new TreeMap<>();
    private final Predicate<Remnant> isChecked;
    private List<String> unconverted = List.of();

    /** @param isChecked whether the operator has searched a place */
    RecordWriter(
            ForeshardConfiguration configuration, ErasurePlan plan, Predicate<Remnant> isChecked, Instant startedAt) {
        this.isChecked = isChecked;
        this.configuration = configuration;
        this.plan = plan;
        this.startedAt = startedAt;
    }

    /** Removing a policy would end the residency of data that is written under this id later, so that is left to the operator. */
    void policies(Collection<PlacementPolicy> inForce) {
        String customer = plan.scope().customerId();
        for (PlacementPolicy policy : inForce) {
            if (policy.getCustomerPattern().equals(customer) || policy.getId().equals(customer)) {
                leftToOperator.add(new Staying(
                        "policies",
                        "policy " + policy.getId() + ", which names the customer",
                        "it also holds for new data; foreshard policy remove ends it"));
            }
        }
    }

    /** @param at when the last store had erased its data */
    void stores(Outcome outcome, Instant at) {
        outcome.items().forEach((partition, items) -> {
            String place = partition.name();
            erased.add(new Erased(place, "values", items.values()));
            erased.add(new Erased(place, "stored replies", items.replies()));
            erased.add(new Erased(place, "records of keys", items.records()));
            String names = items.fences() == 1 ? "the name of 1 key" : "the names of " + items.fences() + " keys";
            String what = items.fences() == 0 ? "" : ", and " + names + " that moved from or to here";
            stays.add(new Staying(place, "the id with a home and an epoch" + what, REFUSES_LATE_CALLS));
        });
        outcome.rows()
                .forEach((group, rows) -> rows.forEach((partition, here) -> {
                    erased.add(new Erased(partition.name(), "rows of " + group, here.rows()));
                    if (here.largeObjects() > 0) {
                        erased.add(new Erased(partition.name(), "large objects of " + group, here.largeObjects()));
                    }
                    remnants(partition.name(), here.keptObjects());
                    stays.add(new Staying(partition.name(), "the id in the fence of " + group, REFUSES_LATE_CALLS));
                }));
        if (!outcome.items().isEmpty()) {
            Instant stale = roundedUp(at.plus(configuration.sidecar().stalenessBound()));
            expires.add(new Expiring(
                    "sidecars",
                    "copies in memory",
                    "when the sidecar reads the change log, or else evicts them; none is served after " + stale,
                    null));
            expires.add(new Expiring(
                    "sidecars",
                    "the names of keys in SLOWLOG",
                    "when later commands replace them, or at SLOWLOG RESET",
                    null));
        }
    }

    void remnants(String place, List<Remnant> found) {
        for (Remnant remnant : found) {
            if (isChecked.test(remnant)) {
                leftToOperator.add(
                        new Staying(place, "any data in " + remnant.name(), "you have searched there yourself"));
            } else {
                remnants.computeIfAbsent(place, first -> new ArrayList<>()).add(remnant);
            }
        }
    }

    void missedKeys(String why) {
        unconverted = List.of("long and binary keys");
        stays.add(new Staying("stores", "keys may be left, so repeat the erasure later", why));
    }

    void changeLogs(Outcome outcome, Set<PartitionId> trimmed) {
        outcome.items().forEach((partition, items) -> {
            if (trimmed.contains(partition)) {
                erased.add(new Erased(partition.name(), "change logs", 1));
            } else if (items.lastChange().isPresent()) {
                expires.add(new Expiring(
                        partition.name(),
                        "the names of the keys in the change log",
                        "a minute after a sidecar of its region has published them, which none has done yet",
                        null));
            }
        });
    }

    void etcd(RemovedKeys removed) {
        erased.add(new Erased(ETCD, "entries of the shard map", removed.mapEntries()));
        erased.add(new Erased(ETCD, "migrations", removed.migrations()));
        erased.add(new Erased(ETCD, "pauses, holds and cancellations", removed.controls()));
        int entries = plan.scope().groups().size() + (plan.scope().items().isPresent() ? 1 : 0);
        if (entries > 0) {
            String what = "the id in " + (entries == 1 ? "1 entry" : entries + " entries") + " of the shard map";
            stays.add(new Staying(ETCD, what, "leads clients to the new home"));
            stays.add(new Staying(KAFKA, what, "the topic " + shardMapTopic() + " repeats etcd"));
        }
    }

    void cache(Region region, long entries) {
        erased.add(new Erased("cache " + region, "entries", entries));
    }

    void shardMap(int items) {
        erased.add(new Erased(KAFKA, "keys of " + shardMapTopic(), items));
    }

    /** Kafka closes a segment only when a later record arrives, so even a bound gives no date. */
    void compaction(Optional<Duration> bound) {
        if (!plan.isKnown()) {
            return;
        }
        String what = "earlier records of " + shardMapTopic();
        bound.ifPresentOrElse(
                lag -> expires.add(new Expiring(
                        KAFKA,
                        what,
                        "after " + DurationText.format(lag)
                                + ", once their partition gets another record; tombstones after delete.retention.ms more",
                        null)),
                () -> stays.add(new Staying(KAFKA, what, "max.compaction.lag.ms has no limit, and could not be set")));
    }

    private String shardMapTopic() {
        return configuration.kafka().name(Topic.SHARD_MAP);
    }

    /** @param awaited the jobs that may have state */
    void jobs(Map<ReportingJob, CustomerReport> answers, Set<ReportingJob> awaited) {
        for (ReportingJob job : JobQueries.JOBS) {
            String place = JobQueries.nameOf(job);
            CustomerReport answer = answers.get(job);
            if (answer != null) {
                erased.add(new Erased(place, "states of items", answer.getItemCount()));
            } else if (awaited.contains(job)) {
                unconfirmed.add(place);
                expires.add(new Expiring(
                        place,
                        "its state of the customer",
                        "it has not answered, and erases that when it runs again",
                        null));
            }
        }
        expires.add(new Expiring(
                "jobs",
                "their state in checkpoints and savepoints",
                "when those are deleted; with RocksDB, later checkpoints keep it until the job is restored from a new savepoint",
                null));
        stays.add(new Staying(
                "jobs",
                "the id with its home, and the time of the erasure",
                "they ignore earlier accesses in late logs"));
    }

    /** @param retention how long each topic keeps a record at most, if it has a limit */
    ErasureRecord finished(Map<String, Optional<Duration>> retention, Instant now) {
        topics(retention, now);
        expires.add(new Expiring(
                ETCD,
                "earlier revisions of its keys",
                "when etcd has compacted its history, was defragmented and has recycled its write-ahead log, which has no time limit",
                null));
        if (plan.isKnown()) {
            expires.add(new Expiring(
                    "stores",
                    "old values in dead rows, write-ahead logs and append-only files",
                    "when the server vacuums, recycles or rewrites them",
                    null));
        }
        tablesLeft();
        RemnantReport left = new RemnantReport(remnants);
        stays.addAll(left.stays());
        stays.addAll(leftToOperator);
        stays.add(new Staying("elsewhere", "your backups, subscribers and log files", "Foreshard cannot reach them"));
        return new ErasureRecord(
                plan.scope().customerId(),
                plan.isKnown(),
                left.isEmpty() && unconverted.isEmpty() && unconfirmed.isEmpty(),
                startedAt.truncatedTo(ChronoUnit.SECONDS),
                roundedUp(now),
                plan.interruptedSince()
                        .map(since -> since.truncatedTo(ChronoUnit.SECONDS))
                        .orElse(null),
                List.copyOf(erased),
                List.copyOf(expires),
                List.copyOf(stays),
                List.copyOf(unconfirmed),
                left.tablesWithRows(),
                left.largeObjects(),
                Stream.concat(left.notSearched().stream(), unconverted.stream()).toList());
    }

    private void topics(Map<String, Optional<Duration>> retention, Instant now) {
        Map<Optional<Duration>, List<String>> byTime = new LinkedHashMap<>();
        retention.forEach((topic, kept) ->
                byTime.computeIfAbsent(kept, first -> new ArrayList<>()).add(topic));
        byTime.forEach((kept, names) -> {
            String what = "the id, keys, accesses and reasons for moves in " + String.join(", ", names);
            if (kept.isPresent()) {
                Instant by = roundedUp(now.plus(kept.get()));
                expires.add(new Expiring(KAFKA, what, "by " + by, by));
            } else {
                stays.add(new Staying(KAFKA, what, "the retention has no limit"));
            }
        });
    }

    private void tablesLeft() {
        if (!plan.scope().groups().isEmpty()) {
            expires.add(new Expiring(
                    "tables",
                    "samples of values in PostgreSQL's statistics",
                    "when the table is next analyzed while it has rows",
                    null));
        }
        plan.otherSpellings()
                .forEach(rows -> remnants("tables", List.of(new Remnant(Remnant.Kind.OTHER_SPELLING, rows.key()))));
        configuration.tables().forEach((name, group) -> {
            if (!plan.rule().tableGroups().containsKey(name)) {
                remnants("tables", List.of(Remnant.ofUnadopted(name)));
            } else if (!group.stay().isEmpty()) {
                stays.add(new Staying(
                        "tables",
                        "rows of " + String.join(", ", group.stay())
                                + " that lack the id, or have it only beside their key column",
                        "Foreshard cannot know whose they are"));
            }
            if (!group.shared().isEmpty()) {
                stays.add(new Staying(
                        "tables",
                        "any rows in " + String.join(", ", group.shared()),
                        "they are listed under shared, and moves may have copied them to other partitions"));
            }
        });
    }

    private static Instant roundedUp(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    }
}
