package io.foreshard.operations.status;

import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.homes.DifferingTables;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.homes.FollowedGroups;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.controlplane.members.Membership;
import io.foreshard.core.Region;
import io.foreshard.core.policy.StoredPolicies;
import io.foreshard.operations.NoAnswer;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.PendingAnswer;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.actions.Controls;
import io.foreshard.operations.actions.PolicyConfirmation;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.operations.kafka.Offsets;
import io.foreshard.operations.ledger.Benefit;
import io.foreshard.operations.moves.LiveMove;
import io.foreshard.operations.moves.LiveMoves;
import io.foreshard.operations.status.Status.Kind;
import io.foreshard.operations.status.Status.Part;
import io.foreshard.operations.steps.KeyStep;
import io.foreshard.partitions.redis.ReadCounts;
import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Asks all parts of a deployment at the same time, and judges their answers. Thread-safe. */
public record StatusSurvey(
        Servers servers,
        Executor threads,
        Supplier<List<Part>> jobs,
        Supplier<LiveMoves> moves,
        Supplier<Benefit> benefit) {

    private static final int MAX_STUCK_MOVES = 20;
    private static final int MAX_DEAD_LETTERS_READ = 50;

    /** A dead letter causes a warning for this long. */
    private static final Duration DEAD_LETTER_PERIOD = Duration.ofHours(1);

    /** A stale read causes a warning for this long. */
    private static final Duration STALE_READ_PERIOD = Duration.ofMinutes(1);

    /** An erasure that began longer ago has most likely been interrupted. */
    private static final Duration MAX_ERASURE_TIME = Duration.ofMinutes(5);

    public Status take() {
        PendingAnswer<List<Part>> ofJobs = PendingAnswer.ask(threads, jobs);
        PendingAnswer<LiveMoves> ofMoves = PendingAnswer.ask(threads, moves);
        PendingAnswer<Benefit> ofLedger = PendingAnswer.ask(threads, benefit);
        PendingAnswer<Controls> controls = PendingAnswer.ask(threads, () -> Controls.read(servers, Instant.now()));
        PendingAnswer<Part> deadLetters = ask(Kind.DEAD_LETTERS, "dead letters", this::deadLetters);
        PendingAnswer<List<Part>> erasures = PendingAnswer.ask(threads, this::erasures);
        PendingAnswer<List<Part>> groups = PendingAnswer.ask(threads, this::tableGroups);
        PendingAnswer<List<Part>> policies = PendingAnswer.ask(threads, this::policies);

        List<Part> parts = new ArrayList<>();
        askServersAndProcesses().forEach(answer -> parts.add(answer.get()));
        ofJobs.await(why -> {
                    JobQueries.JOBS.forEach(job -> parts.add(unknown(Kind.JOB, JobQueries.nameOf(job), why)));
                    parts.add(unknown(Kind.ACCESS_LOG, LogHealth.ALL, why));
                })
                .ifPresent(parts::addAll);
        parts.add(deadLetters.get());
        Optional<LiveMoves> live = ofMoves.await(why -> parts.add(unknown(Kind.MOVES, "moves", why)));
        live.map(StatusSurvey::judge).ifPresent(parts::add);
        erasures.await(why -> parts.add(unknown(Kind.MOVES, "erasures", why))).ifPresent(parts::addAll);
        groups.await(why -> parts.add(unknown(Kind.MOVES, "table groups", why))).ifPresent(parts::addAll);
        policies.await(why -> parts.add(unknown(Kind.POLICIES, "policies", why)))
                .ifPresent(parts::addAll);

        Optional<Controls> set = controls.await(why -> parts.add(unknown(Kind.ETCD, "pauses and holds", why)));
        // The ledger says nothing about health, so it has no row.
        Health health = Collections.max(parts.stream().map(Part::health).toList());
        return new Status(
                Instant.now(),
                health,
                summary(health, parts),
                parts,
                live.map(LiveMoves::moves).orElse(List.of()).stream()
                        .filter(LiveMove::stuck)
                        .limit(MAX_STUCK_MOVES)
                        .toList(),
                set.map(Controls::all).orElse(List.of()),
                ofLedger.await(why -> {}).orElse(null));
    }

    private List<PendingAnswer<Part>> askServersAndProcesses() {
        ServerChecks checks = new ServerChecks(servers);
        ForeshardConfiguration configuration = servers.configuration();
        List<PendingAnswer<Part>> answers = new ArrayList<>();
        answers.add(askServer(Kind.KAFKA, "kafka", checks::kafka));
        answers.add(askServer(Kind.ETCD, "etcd", checks::etcd, () -> KeyStep.reminder(servers.etcd())));
        for (PartitionConfiguration partition : configuration.partitions().values()) {
            answers.add(askServer(
                    Kind.PARTITION,
                    "partition " + partition.id(),
                    () -> checks.partition(partition),
                    () -> checks.lostWrites(partition.id())));
        }
        for (CacheConfiguration cache : configuration.caches().values()) {
            answers.add(askServer(Kind.CACHE, "cache of " + cache.region(), () -> servers.askCache(cache)));
            if (configuration.sidecar(cache.region()).isPresent()) {
                String name = "strict reads in " + cache.region();
                answers.add(ask(Kind.CACHE, name, () -> distantStrictReads(name, cache)));
            }
            if (configuration.sidecar().staleBounds().isOn()) {
                String name = "stale reads in " + cache.region();
                answers.add(ask(Kind.CACHE, name, () -> staleReads(name, cache)));
            }
        }
        answers.add(ask(Kind.EXECUTORS, "executors", this::executors));
        if (!configuration.sidecars().isEmpty()) {
            answers.add(ask(Kind.SIDECARS, "sidecars", this::sidecars));
        }
        return answers;
    }

    private PendingAnswer<Part> askServer(Kind kind, String name, Supplier<String> check) {
        return askServer(kind, name, check, Optional::empty);
    }

    private PendingAnswer<Part> askServer(
            Kind kind, String name, Supplier<String> check, Supplier<Optional<String>> warning) {
        return PendingAnswer.ask(threads, () -> {
            try {
                Part works = new Part(kind, name, Health.OK, check.get());
                return warning.get()
                        .map(text -> new Part(kind, name, Health.WARNING, text))
                        .orElse(works);
            } catch (RuntimeException e) {
                String why = OperationException.describe(e);
                return NoAnswer.explains(e) ? unknown(kind, name, why) : new Part(kind, name, Health.FAILED, why);
            }
        });
    }

    private PendingAnswer<Part> ask(Kind kind, String name, Supplier<Part> check) {
        return PendingAnswer.ask(threads, () -> {
            try {
                return check.get();
            } catch (RuntimeException e) {
                return unknown(kind, name, OperationException.describe(e));
            }
        });
    }

    /** A part that cannot be asked may well be working. If another server is in the way, that has a row of its own. */
    static Part unknown(Kind kind, String name, String why) {
        return new Part(kind, name, Health.UNKNOWN, "not known: " + why);
    }

    private Part staleReads(String name, CacheConfiguration cache) {
        Instant now = Instant.now();
        Optional<ReadCounts> counts = servers.readCounts(ReadCounts.Kind.STALE, cache, now);
        boolean isRecent = counts.filter(
                        reads -> reads.latest().plus(STALE_READ_PERIOD).isAfter(now))
                .isPresent();
        String text = counts.map(reads ->
                        Words.number(reads.lastHour()) + " in the last hour while a home was unreachable, the latest "
                                + Words.time(reads.latest(), now))
                .orElse("none in the last hour");
        long count = counts.map(ReadCounts::lastHour).orElse(0L);
        return new Part(Kind.CACHE, name, isRecent ? Health.WARNING : Health.OK, text, null, null, null, count, null);
    }

    /** Such reads are slow but right, so they cause no warning. */
    private Part distantStrictReads(String name, CacheConfiguration cache) {
        long count = servers.readCounts(ReadCounts.Kind.DISTANT_STRICT, cache, Instant.now())
                .map(ReadCounts::lastHour)
                .orElse(0L);
        String text = count == 0
                ? "none went to another region in the last hour"
                : Words.number(count)
                        + " went to another region in the last hour, because no cache was allowed to answer;"
                        + " sidecar.boundedKeys names the keys that may be stale";
        return new Part(Kind.CACHE, name, Health.OK, text, null, null, null, null, count);
    }

    private Part executors() {
        List<String> names = Membership.list(servers.etcd()).stream()
                .map(Membership.Member::id)
                .toList();
        return names.isEmpty()
                ? new Part(Kind.EXECUTORS, "executors", Health.FAILED, "none is running, so nothing moves")
                : new Part(
                        Kind.EXECUTORS, "executors", Health.OK, names.size() + " running: " + String.join(", ", names));
    }

    private Part sidecars() {
        Map<String, Integer> running = new KeyRuleRegister(servers.etcd()).countByRegion();
        List<String> regions = servers.configuration().sidecars().keySet().stream()
                .map(Region::name)
                .toList();
        String text = regions.stream()
                .map(region -> (running.containsKey(region) ? running.get(region) : "none") + " in " + region)
                .collect(Collectors.joining(", "));
        return new Part(
                Kind.SIDECARS, "sidecars", running.keySet().containsAll(regions) ? Health.OK : Health.FAILED, text);
    }

    /** Reads only the latest ones. More are counted by their offsets, which also count the markers of transactions. */
    private Part deadLetters() {
        return servers.read(Topic.DEAD_LETTERS, reading -> {
            List<TopicPartition> partitions = reading.partitions();
            Offsets.Range recent = reading.rangeSince(partitions, Instant.now().minus(DEAD_LETTER_PERIOD));
            List<DeadLetter> latest = new ArrayList<>();
            reading.read(
                    recent.latest(MAX_DEAD_LETTERS_READ),
                    reading.decoding(DeadLetter.class, latest::add, unreadable -> {}));
            if (latest.isEmpty()) {
                return new Part(Kind.DEAD_LETTERS, "dead letters", Health.OK, "none in the last hour");
            }
            String count = recent.size() <= MAX_DEAD_LETTERS_READ
                    ? Words.number(latest.size())
                    : "about " + Words.number(recent.size());
            DeadLetter letter = latest.getLast();
            return new Part(
                    Kind.DEAD_LETTERS,
                    "dead letters",
                    Health.WARNING,
                    count + " in the last hour, the latest from " + letter.getTopic() + ": " + letter.getDetail()
                            + "; see: foreshard tail dead-letters --since 1h");
        });
    }

    /** Has a row only if a policy may not be in force. */
    private List<Part> policies() {
        StoredPolicies stored = new PolicyRegister(servers.etcd()).read();
        if (stored.names().isEmpty()) {
            return List.of();
        }
        List<String> findings = new PolicyConfirmation(servers).missingProcesses(stored.revision());
        return findings.isEmpty()
                ? List.of()
                : List.of(new Part(Kind.POLICIES, "policies", Health.WARNING, String.join("; ", findings)));
    }

    private List<Part> tableGroups() {
        List<Part> parts = new ArrayList<>(unfollowedGroups());
        DifferingTables notes = new DifferingTables(servers.etcd());
        servers.configuration().tables().values().stream()
                .filter(group -> !group.shared().isEmpty())
                .map(TableGroupConfiguration::name)
                .forEach(group -> notes.of(group)
                        .ifPresent(tables -> parts.add(new Part(
                                Kind.MOVES,
                                "shared rows of " + group,
                                Health.WARNING,
                                "copies in " + tables + " differed at the last comparison; see: foreshard tables check "
                                        + group))));
        return parts;
    }

    /** Every group begins like this, so it needs no attention. */
    private List<Part> unfollowedGroups() {
        Set<String> groups = servers.configuration().tables().keySet();
        if (groups.isEmpty()) {
            return List.of();
        }
        return new FollowedGroups(servers.etcd())
                .unfollowedAmong(groups).stream()
                        .map(group -> new Part(
                                Kind.MOVES,
                                "table group " + group,
                                Health.OK,
                                "the planner only advises, until a data source or a proxy asks a sidecar for one of"
                                        + " its homes; see: foreshard ledger --advice"))
                        .toList();
    }

    private List<Part> erasures() {
        Instant now = Instant.now();
        return new ErasureRegister(servers.etcd())
                .unfinished().entrySet().stream()
                        .map(erasure -> new Part(
                                Kind.MOVES,
                                "erasure of " + erasure.getKey(),
                                erasure.getValue().plus(MAX_ERASURE_TIME).isBefore(now) ? Health.WARNING : Health.OK,
                                "began " + Words.time(erasure.getValue(), now)
                                        + "; the customer is refused until a run of foreshard erase ends"))
                        .toList();
    }

    private static Part judge(LiveMoves moves) {
        return new Part(
                Kind.MOVES,
                "moves",
                moves.stuck() == 0 ? Health.OK : Health.WARNING,
                Words.number(moves.underWay()) + " under way, " + Words.number(moves.stuck()) + " stuck, "
                        + Words.number(moves.coolingDown()) + " in their cooldown");
    }

    private static String summary(Health health, List<Part> parts) {
        String worst = parts.stream()
                .filter(part -> part.health() == health)
                .map(Part::name)
                .collect(Collectors.joining(", "));
        return switch (health) {
            case OK -> "All parts work.";
            case WARNING -> "Something needs attention: " + worst + ".";
            case UNKNOWN -> "Something could not be checked: " + worst + ".";
            case FAILED -> "Something has failed: " + worst + ".";
        };
    }
}
