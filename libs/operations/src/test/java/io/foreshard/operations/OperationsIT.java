package io.foreshard.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.actions.Author;
import io.foreshard.operations.actions.Control;
import io.foreshard.operations.actions.Controls;
import io.foreshard.operations.explain.Explanation;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.operations.ledger.Benefit;
import io.foreshard.operations.ledger.RecentLedger;
import io.foreshard.operations.moves.History;
import io.foreshard.operations.moves.HistorySearch;
import io.foreshard.operations.moves.PastMove;
import io.foreshard.operations.moves.PastMoves;
import io.foreshard.operations.status.Health;
import io.foreshard.operations.status.JobHealth;
import io.foreshard.operations.status.Overview;
import io.foreshard.operations.status.RecentFlows;
import io.foreshard.operations.status.Status;
import io.foreshard.partitions.redis.ReadCounts;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.SharedKafka;
import io.foreshard.servers.TemporaryFolder;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/**
 * Tests the read model on real servers without executors and jobs: what it says when they are missing, and how it reads long topics. The store of us-1 does
 * not run either. A stack with all parts is asked in the system tests.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperationsIT {

    private static final Region EU = new Region("eu");
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int MOVES = 3_000;

    /** The n-th move happened n minutes before this time. */
    private final Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS).minus(Duration.ofHours(2));

    private final Resources resources = new Resources();
    private ForeshardConfiguration configuration;
    private RedisServer cache;
    private Servers servers;
    private Operations operations;
    private KafkaProducer<byte[], byte[]> producer;

    @BeforeAll
    void start() {
        TemporaryFolder folder = resources.add(TemporaryFolder.create("operations-it"));
        EtcdServer etcd = resources.add(EtcdServer.start(folder.resolve("etcd")));
        RedisServer eu = resources.add(RedisServer.start(folder.resolve("eu"), RedisOptions.store()));
        RedisServer us = resources.add(RedisServer.start(folder.resolve("us"), RedisOptions.store()));
        cache = resources.add(RedisServer.start(folder.resolve("cache"), RedisOptions.cache(8L << 20)));
        configuration = Samples.document()
                .set("kafka.topicPrefix", SharedKafka.newPrefix())
                .set("kafka.bootstrapServers", List.of(SharedKafka.get().bootstrapServers()))
                .set("etcd.endpoints", List.of(URI.create(etcd.endpoint()).getAuthority()))
                .set("partitions.eu-1.port", eu.port())
                .set("partitions.eu-1.password", new Secret(eu.password()))
                .set("caches.eu.host", "127.0.0.1")
                .set("caches.eu.port", cache.port())
                .set("sidecars.eu.port", 5)
                .set("sidecar.keyRules", List.of("{keys: *:profile, staleIfError: 1h}"))
                .set("partitions.us-1.port", us.port())
                .toConfiguration(Map.of());
        us.stop();
        servers = resources.add(new Servers(configuration, EU));
        TopicCreation.create(
                servers.admin(),
                Arrays.stream(Topic.values())
                        .map(topic -> new NewTopic(name(topic), topic == Topic.MIGRATION_EVENTS ? 4 : 1, (short) 1))
                        .toList());
        servers.store(Samples.EU).initialize(new ShardMap(servers.etcd()).initializeRule(List.of(Samples.EU)));
        operations = resources.add(Operations.open(configuration, EU, Duration.ofSeconds(1)));
        producer = resources.add(new KafkaProducer<>(
                ProducerSettings.reliable(configuration.kafka().clientProperties(EU)),
                new ByteArraySerializer(),
                new ByteArraySerializer()));
        for (int minutes = MOVES; minutes > 0; minutes--) {
            publishMove("c" + minutes, start.minus(Duration.ofMinutes(minutes)));
        }
        producer.flush();
    }

    @AfterAll
    void stop() {
        resources.close();
    }

    private String name(Topic topic) {
        return configuration.kafka().name(topic);
    }

    private void publishMove(String customer, Instant time) {
        RecordCodec<MigrationEvent> codec = RecordCodec.of(MigrationEvent.class);
        for (MigrationState state : EnumSet.range(MigrationState.FROZEN, MigrationState.COOLDOWN)) {
            byte[] value = codec.encode(
                    Samples.event(customer, state, time).setBytes(100).build());
            var _ = producer.send(new ProducerRecord<>(
                    name(Topic.MIGRATION_EVENTS), null, time.toEpochMilli(), RecordKeys.ofCustomer(customer), value));
        }
    }

    private static List<String> customers(List<PastMove> moves) {
        return moves.stream().map(PastMove::customer).toList();
    }

    private Instant minutesBeforeStart(int minutes) {
        return start.minus(Duration.ofMinutes(minutes));
    }

    @Test
    void historyCountsADroppedShadowAsNoFailure() {
        publishOnProbation("a", MigrationState.COMMITTED, "PROCEEDED", MoveOutcome.MOVED);
        publishOnProbation("a-confirmed", MigrationState.REFUSED, "MAP_CHANGED", MoveOutcome.REFUSED);
        publishOnProbation("b", MigrationState.ABORTED, "DEADLINE", MoveOutcome.DROPPED);
        publishOnProbation("c", MigrationState.ABORTED, "NOTHING_TO_MOVE", MoveOutcome.DROPPED);
        publishOnProbation("d", MigrationState.ABORTED, "STORE_FAILED", MoveOutcome.ABORTED);
        producer.flush();
        History history = operations.history(new History.Filter("glancer", null, start, null, 10));
        assertEquals(1, history.shadowsConfirmed());
        assertEquals(2, history.shadowsDropped());
        assertTrue(
                history.summary().matches("1 move .* 1 failed attempt, .* 1 confirmed, 2 dropped."), history.summary());
        assertTrue(history.moves().stream()
                .anyMatch(move -> move.text().startsWith("The shadow on probation in us-1 was dropped: DEADLINE.")));
    }

    private void publishOnProbation(String id, MigrationState state, String cause, MoveOutcome outcome) {
        Instant time = start.plus(Duration.ofMinutes(10));
        byte[] value = RecordCodec.of(MigrationEvent.class)
                .encode(Samples.event("glancer", state, time)
                        .setMigrationId(id)
                        .setVerdict("PROBATION")
                        .setCause(cause)
                        .setOutcome(outcome)
                        .setRedundant(outcome == MoveOutcome.REFUSED)
                        .build());
        var _ = producer.send(new ProducerRecord<>(
                name(Topic.MIGRATION_EVENTS), null, time.toEpochMilli(), RecordKeys.ofCustomer("glancer"), value));
    }

    @Test
    void historyFindsTheMovesOfAPeriodOrOfACustomer() {
        History period = operations.history(
                new History.Filter(null, null, minutesBeforeStart(702), minutesBeforeStart(700), 10));
        assertEquals(List.of("c702", "c701", "c700"), customers(period.moves()));
        assertFalse(period.truncated());
        assertTrue(period.summary().startsWith("3 moves with 300 bytes, and 0 failed attempts"), period.summary());

        assertEquals(
                MOVES,
                operations
                        .history(new History.Filter(null, null, Instant.EPOCH, start, 5_000))
                        .moves()
                        .size());
        assertEquals(
                List.of("c2999"),
                customers(operations
                        .history(new History.Filter("c2999", null, Instant.EPOCH, null, 10))
                        .moves()));
        History none = operations.history(new History.Filter("c2999", "other", Instant.EPOCH, null, 10));
        assertTrue(none.summary().startsWith("No move is on record"), none.summary());
    }

    @Test
    void theLatestMovesAreFoundWithoutReadingTheWholeTopic() {
        History.Filter latest = new History.Filter(null, null, Instant.EPOCH, start, 2);
        PastMoves moves = new PastMoves(latest, servers::regionOf);
        assertTrue(
                new HistorySearch(servers).search(latest, moves, 50, Instant.now()), "50 of 12,000 records are enough");
        assertEquals(List.of("c2", "c1"), customers(moves.list()));

        History.Filter all = new History.Filter(null, null, Instant.EPOCH, start, MOVES);
        assertFalse(new HistorySearch(servers).search(all, new PastMoves(all, servers::regionOf), 50, Instant.now()));
    }

    @Test
    void flowsCountEachMoveOfTheLastHourOnceHoweverOftenTheyAreRead() {
        RecentFlows flows = new RecentFlows(servers);
        assertEquals(List.of(), flows.read(Instant.now()).flows());
        for (int moves = 1; moves <= 3; moves++) {
            publishMove("recent" + moves, Instant.now());
            producer.flush();
            Overview.Flow flow = flows.read(Instant.now()).flows().get(0);
            assertEquals(new Overview.Flow("eu", "us", moves, 100L * moves, flow.usd()), flow);
        }
        assertEquals(
                List.of(),
                flows.read(Instant.now().plus(Duration.ofMinutes(62))).flows());
    }

    @Test
    void statusNamesWhatIsMissingAndHowFarAJobIsBehind() throws Exception {
        TopicPartition accesses = new TopicPartition(name(Topic.ACCESS_LOGS), 0);
        for (int minutes : new int[] {90, 20, 1}) {
            long time = Instant.now().minus(Duration.ofMinutes(minutes)).toEpochMilli();
            producer.send(new ProducerRecord<>(accesses.topic(), 0, time, new byte[1], new byte[1]))
                    .get();
        }
        servers.admin()
                .alterConsumerGroupOffsets(
                        configuration.kafka().topicPrefix() + "foreshard-access-pattern-analyzer",
                        Map.of(accesses, new OffsetAndMetadata(1)))
                .all()
                .get();

        countReads(ReadCounts.Kind.STALE, 500, Duration.ofHours(2));
        countReads(ReadCounts.Kind.STALE, 40, Duration.ofMinutes(30));
        countReads(ReadCounts.Kind.STALE, 2, Duration.ZERO);
        countReads(ReadCounts.Kind.DISTANT_STRICT, 1200, Duration.ofMinutes(5));

        Status status = operations.status();
        assertStaleReadsAreShown(status);
        assertStrictReadsAreShown(status);
        assertEquals(
                "Something has failed: partition us-1, executors, sidecars, analyzer, planner.",
                status.summary(),
                status::toString);
        Status.Part analyzer = status.parts().stream()
                .filter(part -> part.name().equals("analyzer"))
                .findFirst()
                .orElseThrow();
        assertTrue(
                analyzer.text().matches("did not answer .* is 2\\d min and 2 records behind its input"),
                analyzer.text());

        assertTrue(
                status.parts()
                        .contains(new Status.Part(
                                Status.Kind.ACCESS_LOG,
                                "access logs",
                                Health.UNKNOWN,
                                "not known: the analyzer did not answer")),
                status::toString);

        JobHealth health = new JobHealth(servers, new JobQueries(servers, SOON));
        Function<Integer, Health> behindBy = minutes -> health.judge(
                        ReportingJob.ANALYZER, true, Optional.of(new JobHealth.Lag(2, Duration.ofMinutes(minutes))))
                .health();
        assertEquals(List.of(Health.OK, Health.WARNING), List.of(behindBy.apply(4), behindBy.apply(6)));
        assertEquals(
                Health.UNKNOWN,
                health.judge(ReportingJob.ANALYZER, false, Optional.of(new JobHealth.Lag(0, Duration.ZERO)))
                        .health());
    }

    private void publishAdvice(String key, String home, double savingMillis) {
        ItemId item = ItemId.parse(key);
        LedgerEntry advice = LedgerEntry.newBuilder()
                .setId(key)
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setKind(LedgerKind.ADVICE)
                .setPreviousRegion(home)
                .setRegion(home.equals("eu") ? "us" : "eu")
                .setBegin(start.toEpochMilli())
                .setEnd(start.toEpochMilli())
                .setControl(false)
                .setPredictedMillis(savingMillis)
                .build();
        servers.publish(
                Topic.PLACEMENT_LEDGER, RecordKeys.ofCustomer(item.customerId()), LedgerEntry.class, List.of(advice));
    }

    @Test
    void adviceForItemsWithoutDataStandsApartAndAStoreThatIsDownProvesNothing() {
        ItemId stored = new ItemId("ida", "cart");
        long epoch = new ShardMap(servers.etcd()).locate(stored).home().epoch();
        Mutation put = new Mutation.Put(
                new ItemValue.StringValue(Bytes.utf8("pears")),
                new Mutation.Expiry.Never(),
                Mutation.Condition.ALWAYS,
                false);
        var _ = servers.store(Samples.EU).apply(stored, epoch, put);
        publishAdvice("ida:cart", "eu", 1);
        publishAdvice("ida:*", "eu", 20);
        publishAdvice("ida:unwritten", "eu", 300);
        publishAdvice("ghost:*", "eu", 4_000);
        publishAdvice("uma:cart", "us", 50_000);

        Benefit benefit = new RecentLedger(servers).read(Instant.now());

        assertEquals(new Benefit.AdviceSum(2, 4_300), benefit.assumedAdvice());
        assertEquals(new Benefit.AdviceSum(1, 50_000), benefit.uncheckedAdvice());
        assertEquals(50_021, benefit.advisedSavingMillis());
        assertTrue(
                benefit.sentences().stream().anyMatch(text -> text.matches(".*was not checked: .*us-1.*")),
                benefit::toString);
    }

    @Test
    void withoutTheJobsAnExplanationHasWhatTheServersKnow() {
        Explanation explanation = operations.explain("c5", null);
        assertEquals(List.of("Customer c5 is in none of the stores that have answered."), explanation.sentences());
        assertNull(explanation.exists());
        assertEquals(List.of("c5"), customers(explanation.moves()));
        assertEquals(3, explanation.warnings().size(), explanation::toString);
        assertTrue(
                explanation.warnings().get(2).startsWith("The planner did not answer within 1 s"),
                explanation::toString);
        assertThrows(IllegalArgumentException.class, () -> operations.explain("", null));
    }

    @Test
    void aStoreThatIsDownIsReportedBesideTheWhereaboutsOfACustomer() {
        List<String> failures = new ArrayList<>();

        assertEquals(List.of(), operations.whereabouts("c5", failures::add).sentences());
        assertEquals(1, failures.size(), failures::toString);
    }

    @Test
    void theEndOfAGeneralPauseNamesThePausesThatRemain() {
        Author bea = new Author("bea", "maintenance");
        operations.pause(EU, bea);
        String answer = operations.resume(null, bea).text();
        operations.resume(EU, bea);

        assertTrue(answer.endsWith("still paused: eu"), answer);
    }

    @Test
    void aSecondHoldOrPauseSaysWhoseItReplaces() {
        ItemId item = new ItemId("dan", "cart");
        Author ana = new Author("ana", "audit");
        Author eve = new Author("eve", "import");
        String first = operations.hold(item, ana).text();
        String second = operations.hold(item, eve).text();
        operations.release(item, eve);
        operations.pause(EU, ana);
        String pause = operations.pause(EU, eve).text();
        operations.resume(EU, eve);

        assertFalse(first.contains("replaces"), first);
        assertTrue(second.matches(".*; this replaces the hold by ana of \\S+Z \\(audit\\)"), second);
        assertTrue(pause.contains("this replaces the pause by ana"), pause);
    }

    @Test
    void anAdoptionClosesTheConnectionsToTheStores() {
        try (Servers own = new Servers(configuration, EU)) {
            DefaultRule rule = new ShardMap(own.etcd()).rule().orElseThrow();
            PartitionStore before = own.store(Samples.EU);
            own.follow(rule);
            assertEquals(0, before.size().items());

            own.follow(rule.withTableGroups(Map.of("shop", Samples.EU)));

            assertThrows(StoreException.class, before::size);
            assertEquals(0, own.ask(Samples.EU, PartitionStore::size).items());
        }
    }

    @Test
    void aControlKeepsWhoHasSetItAndEarlierReleasesStillReadIt() {
        Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        ItemId item = new ItemId("ann", "cart");
        operations.hold(item, new Author("bea", "audit"));
        new ControlKeys(servers.etcd(), "cyd").evacuate(Samples.US, "old disks");
        List<Control> controls = Controls.read(servers, Instant.now()).all();
        assertEquals(
                List.of("HOLD ann:cart bea audit", "EVACUATION us-1 cyd old disks"),
                controls.stream()
                        .map(one -> one.kind() + " " + one.subject() + " " + one.by() + " " + one.reason())
                        .toList());
        assertFalse(Objects.requireNonNull(controls.get(0).since()).isBefore(before));
        assertEquals(
                Map.of(item, "audit"), new ControlKeys(servers.etcd()).read().held());
        operations.release(item, new Author("bea", ""));
        new ControlKeys(servers.etcd()).endDrain(Samples.US);
        assertEquals(List.of(), Controls.read(servers, Instant.now()).all());
    }

    private static void assertStaleReadsAreShown(Status status) {
        Status.Part part = status.parts().stream()
                .filter(one -> one.name().equals("stale reads in eu"))
                .findFirst()
                .orElseThrow();
        assertEquals(Health.WARNING, part.health());
        assertTrue(part.text().startsWith("42 in the last hour"), part.text());
        assertEquals(42, OperationsJson.tree(part).path("staleReads").asLong());
    }

    private static void assertStrictReadsAreShown(Status status) {
        Status.Part part = status.parts().stream()
                .filter(one -> one.name().equals("strict reads in eu"))
                .findFirst()
                .orElseThrow();
        assertEquals(Health.OK, part.health());
        assertTrue(part.text().startsWith("1,200 went to another region in the last hour"), part.text());
        assertEquals(1200, OperationsJson.tree(part).path("distantStrictReads").asLong());
    }

    private void countReads(ReadCounts.Kind kind, long reads, Duration ago) {
        List<String> command =
                ReadCounts.adding(kind, reads, Instant.now().minus(ago).toEpochMilli());
        try (Jedis client = new Jedis("127.0.0.1", cache.port(), 30_000)) {
            client.sendCommand(Protocol.Command.EVAL, command.stream().skip(1).toArray(String[]::new));
        }
    }
}
