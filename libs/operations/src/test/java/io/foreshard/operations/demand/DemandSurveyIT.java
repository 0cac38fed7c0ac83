package io.foreshard.operations.demand;

import static io.foreshard.operations.demand.AnalyzerTopics.outage;
import static io.foreshard.operations.demand.AnalyzerTopics.spike;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.operations.Operations;
import io.foreshard.operations.Samples;
import io.foreshard.operations.Servers;
import io.foreshard.operations.demand.AnomalyList.Rank;
import io.foreshard.operations.explain.Explanation;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.operations.kafka.TopicView;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.Await;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.SharedKafka;
import io.foreshard.servers.TemporaryFolder;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Reads prepared topics from a broker that checks rights. The system tests list what a running analyzer has published. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DemandSurveyIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int HOUR = 60;

    private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final Resources shared = new Resources();
    private TemporaryFolder folder;
    private KafkaServer kafka;
    private KafkaProducer<byte[], byte[]> producer;
    private Resources resources;
    private AnalyzerTopics topics;
    private Servers servers;
    private DemandSurvey survey;

    @BeforeAll
    void startKafka() {
        folder = shared.add(TemporaryFolder.create("demand-survey-it"));
        kafka = shared.add(
                KafkaServer.start(folder.resolve("kafka"), KafkaOptions.single().withLogin()));
        kafka.putUser("operator", "secret");
        producer = shared.add(new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", kafka.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer()));
    }

    @BeforeEach
    void createTopics() {
        resources = new Resources();
        topics = new AnalyzerTopics(producer, SharedKafka.newPrefix());
        servers = resources.add(Samples.servers(document()));
        create(
                Topic.ACCESS_ANOMALIES,
                Topic.ANOMALY_UPDATES,
                Topic.REGION_ALARMS,
                Topic.MOBILITY_SCORES,
                Topic.CUSTOMER_QUERIES,
                Topic.CUSTOMER_REPORTS);
        survey = new DemandSurvey(servers);
    }

    @AfterEach
    void disconnect() {
        resources.close();
    }

    @AfterAll
    void stopKafka() {
        shared.close();
    }

    @Test
    void eachAnomalyOfTheLastDayIsListedOnceWithItsEvidence() {
        topics.anomaly("old", ago(25 * HOUR));
        topics.anomaly("ann", ago(30));
        assertEquals(List.of("ann"), customers(survey.anomalies(Rank.LATEST, now)));
        topics.anomalyWithEvidence(spike("<b>", ago(20)), ago(200), ago(20));
        topics.anomaly(spike("ann", ago(30)), ago(10));

        AnomalyList list = survey.anomalies(Rank.LATEST, now);
        assertEquals(List.of("<b>", "ann"), customers(list));
        assertEquals(List.of(), list.gaps());
        assertEquals(
                List.of(
                        "It had a spike from us: 300 accesses in 3 h, where 12.5 (4 to 23) were expected.",
                        "It had a spike from us: 300 accesses, where 12.5 (4 to 23) were expected."),
                list.latest().stream().map(AnomalyList.Entry::text).toList());
        assertEquals(ago(200), list.latest().get(0).evidenceSince());
        assertNull(list.latest().get(1).evidenceSince());
        assertEquals(List.of(), customers(survey.anomalies(Rank.LATEST, now.plus(Duration.ofDays(1)))));
    }

    @Test
    void olderRecordsThatArriveDuringAReadStayOutsideItsPeriod() throws Exception {
        CompletableFuture<Void> writing = CompletableFuture.runAsync(
                () -> IntStream.range(0, 300).forEach(number -> topics.anomaly("ann", ago(HOUR))),
                Thread.ofPlatform().daemon()::start);
        ForeshardConfiguration configuration = document().toConfiguration(Map.of());
        try (TopicReading reading = new TopicReading(
                configuration.kafka(), configuration.controlPlaneRegions().get(0), Topic.ACCESS_ANOMALIES)) {
            do {
                assertEquals(0, reading.rangeSince(reading.partitions(), now).size());
            } while (!writing.isDone());
        } finally {
            writing.join();
        }
    }

    @Test
    void aBurstIsListedOnceWithItsLatestFiguresAndRanksFirstByExcess() {
        AccessAnomaly.Builder burst = spike("burst", ago(90)).setObserved(16);
        topics.anomalyWithEvidence(burst, ago(91), ago(90));
        topics.anomaly(spike("drop", ago(80)).setObserved(0).setExpected(900), ago(80));
        IntStream.range(0, 50).forEach(number -> topics.anomaly("later" + number, ago(10)));
        topics.update(update("without-first-report", now, 1e6, true), ago(86));
        topics.update(
                new AnomalyUpdate(
                        burst.getId(), "burst", "cart", ago(86).toEpochMilli(), 9_000.0, 20.0, 9.0, 35.0, 99.0, false),
                ago(86));
        assertEquals(
                "It had a spike from us: 9,000 accesses in 5 min so far, where 20.0 (9 to 35) were expected.",
                survey.anomaliesOf("burst", null, Set.of(), Rank.LATEST, now)
                        .latest()
                        .get(0)
                        .text());

        topics.update(update(burst.getId(), ago(81), 20_000, true), ago(30));
        AnomalyList list = survey.anomalies(Rank.EXCESS, now);

        assertEquals(52, list.total());
        assertEquals(List.of("burst", "drop"), customers(list).subList(0, 2));
        AnomalyList.Entry first = list.latest().get(0);
        assertEquals(List.of(ago(91), ago(90), ago(81)), List.of(first.evidenceSince(), first.time(), first.until()));
        assertEquals(19_960, first.excess());
        assertEquals(true, first.ended());
    }

    private static AnomalyUpdate update(String id, Instant until, double observed, boolean ended) {
        return new AnomalyUpdate(id, "burst", "cart", until.toEpochMilli(), observed, 40.0, 25.0, 60.0, 99.0, ended);
    }

    @Test
    void anUpdateAmongTheReportsCountsUntilTheTopicOfUpdatesHasOne() {
        AccessAnomaly.Builder over = spike("over", ago(90));
        AccessAnomaly.Builder lasting = spike("lasting", ago(90));
        topics.anomaly(over, ago(90));
        topics.anomaly(lasting, ago(90));
        topics.updateInReport(update(over.getId(), ago(80), 1_040, true), ago(80));
        topics.updateInReport(update(lasting.getId(), ago(80), 540, false), ago(80));
        topics.update(update(lasting.getId(), ago(70), 2_040, false), ago(70));

        AnomalyList list = survey.anomalies(Rank.EXCESS, now);

        assertEquals(
                List.of(2_000.0, 1_000.0),
                list.latest().stream().map(AnomalyList.Entry::excess).toList());
    }

    @Test
    void theUpdatesOfOtherAnomaliesDoNotDisplaceAnUpdate() {
        AccessAnomaly.Builder burst = spike("burst", ago(90));
        topics.anomaly(burst, ago(90));
        topics.update(update(burst.getId(), ago(81), 20_000, true), ago(80));
        IntStream.range(0, 20).forEach(n -> topics.update(update("other", now, 1, true), ago(70)));

        AnomalyList list = new DemandSurvey(servers, new TopicView.Bounds(5, 100)).anomalies(Rank.EXCESS, now);

        assertEquals(19_960, list.latest().get(0).excess());
        assertEquals(List.of(), list.gaps());
    }

    @Test
    void aCustomerHasItsOwnLatestAnomalies() {
        for (int minutes = 20; minutes > 8; minutes--) {
            topics.anomaly("ann", ago(minutes));
        }
        topics.anomaly(spike("ann", ago(5)).setItemId("profile"), ago(5));
        topics.anomaly("anna", ago(1));

        AnomalyList all = survey.anomaliesOf("ann", null, Set.of(), Rank.LATEST, now);
        assertEquals(List.of(13, 10), List.of(all.total(), all.latest().size()));
        assertEquals(ago(5), all.latest().get(0).time());
        assertEquals(
                1,
                survey.anomaliesOf("ann", "profile", Set.of(), Rank.LATEST, now).total());
    }

    @Test
    void theTimesOfAReplayAreThoseOfTheClock() {
        ConfigurationDocument replay =
                document().set("timeScale.clockOrigin", ago(10).toString()).set("timeScale.factor", 4);
        topics.anomalyWithEvidence(spike("ann", Instant.ofEpochSecond(1200)), Instant.ofEpochSecond(240), ago(5));

        AnomalyList.Entry entry = new DemandSurvey(resources.add(Samples.servers(replay)))
                .anomalies(Rank.LATEST, now)
                .latest()
                .get(0);
        assertEquals(ago(5), entry.time());
        assertEquals(ago(9), entry.evidenceSince());
    }

    @Test
    void itemsAreRankedByTheirLatestScore() {
        topics.score("outdated", 1, ago(49 * HOUR));
        topics.score("ann", 0.9, ago(30 * HOUR));
        topics.score("bea", 0.5, ago(30 * HOUR));
        topics.score("at-home", 0, ago(20));
        assertEquals(List.of("ann", "bea"), customers(survey.scores(now)));
        topics.score("ann", 0.2, ago(10));
        topics.score("ann", 0.2, ago(10));

        ScoreRanking ranking = survey.scores(now);
        assertEquals(List.of("bea", "ann"), customers(ranking));
        assertEquals(
                new ScoreRanking.Entry(ago(10), "ann", "cart", 0.2, 0, 1, "eu", "us", 3, null),
                ranking.highest().get(1));
        assertEquals(3, ranking.total());

        topics.busyScore("busy", 0.498, ago(5));
        assertEquals(List.of("busy", "bea", "ann"), customers(survey.scores(now)));
    }

    @Test
    void erasedCustomersAndEndedItemsDisappearUntilTheyAreUsedAgain() {
        for (String customer : List.of("erased", "ended", "explained")) {
            topics.anomaly(customer, ago(30));
            topics.score(customer, 0.5, ago(30));
        }
        assertEquals(3, survey.anomalies(Rank.LATEST, now).total());
        topics.end("ended", ago(29));
        topics.query(QueryKind.ERASE, "erased", ago(20));
        topics.query(QueryKind.EXPLAIN, "explained", ago(20));
        topics.anomaly(spike("erased", ago(21)), ago(19)); // The job had not read the erasure yet.

        assertEquals(List.of("explained"), customers(survey.anomalies(Rank.LATEST, now)));
        assertEquals(1, survey.scores(now).total());
        assertEquals(
                0,
                survey.anomaliesOf("erased", null, Set.of("cart"), Rank.LATEST, now)
                        .total());
        assertEquals(
                0, survey.anomaliesOf("ended", null, Set.of(), Rank.LATEST, now).total());

        topics.anomaly("erased", ago(5));
        topics.score("erased", 0.9, ago(5));
        topics.score("ended", 0.7, ago(5));
        assertEquals(
                1,
                survey.anomaliesOf("erased", null, Set.of(), Rank.LATEST, now).total());
        assertEquals(List.of("erased", "ended", "explained"), customers(survey.scores(now)));
    }

    @Test
    void anAlarmLastsUntilItsEndIsReportedOrOverdue() {
        topics.alarm(outage("past", ago(40 * HOUR)), ago(40 * HOUR));
        topics.alarm(outage("past", ago(40 * HOUR)).setEnded(true), ago(38 * HOUR));
        topics.alarm(outage("lost", ago(30 * HOUR)), ago(30 * HOUR));
        topics.alarm(outage("long", ago(24 * HOUR + 30)), ago(24 * HOUR + 30));
        topics.alarm(outage("short", ago(200)), ago(200));
        topics.alarm(outage("short", ago(200)).setEnded(true), ago(60));
        topics.alarm(outage("short", ago(200)), ago(59)); // The job has recovered, and repeats the beginning.
        topics.anomaly(spike("ann", ago(190)).setPartOf("short"), ago(190));

        assertEquals(
                List.of("long LASTING", "lost UNKNOWN", "short ENDED"), alarms(survey.anomalies(Rank.LATEST, now)));
        assertEquals(
                List.of("long LASTING", "short ENDED"),
                alarms(survey.anomaliesOf("ann", null, Set.of(), Rank.LATEST, now)));
        assertEquals(List.of("long LASTING"), alarms(survey.anomaliesOf("bea", null, Set.of(), Rank.LATEST, now)));
    }

    @Test
    void aScoreIsNotShownIfItsSuccessorMayHaveBeenSkipped() {
        DemandSurvey small = new DemandSurvey(servers, new TopicView.Bounds(2, 100));
        topics.anomaly("ended", ago(50));
        topics.score("ended", 1, ago(50));
        assertEquals(List.of(), small.scores(now).gaps());
        topics.end("ended", ago(40));
        topics.score("ann", 0.5, ago(30));
        topics.score("bea", 0.4, ago(20));

        assertEquals(List.of("ann", "bea"), customers(small.scores(now)));
        assertGaps(small.scores(now).gaps(), "some from before " + ago(30) + " are left out");
        assertGaps(small.anomalies(Rank.LATEST, now).gaps(), "Items that ended before " + ago(30) + " may be included");
    }

    @Test
    void aListSaysWhatItHasLeftOutUntilThatHasLeftItsPeriod() {
        DemandSurvey small = new DemandSurvey(servers, new TopicView.Bounds(100, 2));
        topics.anomaly("ann", ago(20));
        topics.anomaly("bea", ago(30));
        topics.garbage(Topic.ACCESS_ANOMALIES, ago(15));
        topics.anomaly("cyd", ago(10));

        AnomalyList list = small.anomalies(Rank.LATEST, now);
        assertEquals(List.of("cyd", "ann"), customers(list));
        assertGaps(list.gaps(), "too many records", "cannot be decoded");
        assertGaps(small.anomalies(Rank.LATEST, now.plus(Duration.ofDays(1))).gaps());
    }

    @Test
    void nobodyIsListedWhileTheErasuresCannotBeRead() throws Exception {
        topics.anomaly("ann", ago(5));
        topics.score("ann", 0.5, ago(5));
        topics.alarm(outage("outage", ago(5)), ago(5));
        DemandSurvey restricted = new DemandSurvey(resources.add(Samples.servers(asOperator(document()))));
        allowOnly("operator", AclOperation.WRITE, Topic.CUSTOMER_QUERIES);
        Await.atMost(SOON).until(() -> "the ACL", () -> {
            topics.query(QueryKind.EXPLAIN, "ann", ago(1)); // Without a new record, there is nothing to refuse.
            return !restricted.scores(now).gaps().isEmpty();
        });

        AnomalyList list = restricted.anomalies(Rank.LATEST, now);
        assertGaps(list.gaps(), "needs the right Read on the topics [" + name(Topic.CUSTOMER_QUERIES));
        assertEquals(List.of(), customers(list));
        assertEquals(List.of("outage LASTING"), alarms(list));
        assertEquals(List.of(), customers(restricted.scores(now)));
    }

    @Test
    void withTheRightsOfRelease04AnExplanationOnlyLacksTheAnomalies() throws Exception {
        Operations operations = openAsOperator();
        topics.anomaly("ann", ago(5));
        Explanation allowed = operations.explain("ann", "cart");
        assertEquals(List.of("ann"), customers(allowed.anomalies()));
        allowOnly("analyzer", AclOperation.WRITE, Topic.ACCESS_ANOMALIES, Topic.REGION_ALARMS, Topic.MOBILITY_SCORES);
        Await.atMost(SOON)
                .until(() -> "the ACLs", () -> !operations.scores().gaps().isEmpty());

        Explanation refused = operations.explain("ann", "cart");
        assertEquals(false, refused.exists());
        assertEquals(allowed.sentences(), refused.sentences());
        assertEquals(allowed.warnings(), refused.warnings());
        assertGaps(refused.anomalies().gaps(), name(Topic.ACCESS_ANOMALIES), name(Topic.REGION_ALARMS));
    }

    private Operations openAsOperator() {
        create(Topic.SCHEMAS, Topic.MIGRATION_EVENTS, Topic.PLACEMENT_POLICIES);
        EtcdServer etcd = resources.add(EtcdServer.start(folder.resolve("etcd")));
        RedisServer store = resources.add(RedisServer.start(folder.resolve("eu"), RedisOptions.store()));
        Servers all = resources.add(Samples.servers(asOperator(document())
                .set("etcd.endpoints", List.of(URI.create(etcd.endpoint()).getAuthority()))
                .set("partitions.eu-1.port", store.port())
                .set("partitions.eu-1.password", new Secret(store.password()))));
        all.store(Samples.EU).initialize(new ShardMap(all.etcd()).initializeRule(List.of(Samples.EU)));
        return resources.add(Operations.open(all.configuration(), all.from(), Duration.ZERO));
    }

    private ConfigurationDocument document() {
        return Samples.document()
                .set("kafka.topicPrefix", topics.prefix())
                .set("kafka.bootstrapServers", List.of(kafka.bootstrapServers()));
    }

    private ConfigurationDocument asOperator(ConfigurationDocument document) {
        Map<String, String> login = kafka.loginProperties("operator", "secret");
        return document.set("kafka.bootstrapServers", List.of(requireNonNull(login.get("bootstrap.servers"))))
                .set("kafka.securityProtocol", "sasl-ssl")
                .set("kafka.username", "operator")
                .set("kafka.password", new Secret("secret"))
                .set("kafka.truststoreFile", requireNonNull(login.get("ssl.truststore.location")))
                .set("kafka.truststorePassword", new Secret(requireNonNull(login.get("ssl.truststore.password"))));
    }

    /** This broker allows everything on a topic until it has an ACL. */
    private void allowOnly(String user, AclOperation operation, Topic... restricted) {
        AccessControlEntry right = new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW);
        kafka.allow(Stream.of(restricted)
                .map(topic -> new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, name(topic), PatternType.LITERAL), right))
                .toList());
    }

    private void create(Topic... wanted) {
        TopicCreation.create(
                servers.admin(),
                Stream.of(wanted)
                        .map(topic -> new NewTopic(name(topic), 1, (short) 1))
                        .toList());
    }

    private String name(Topic topic) {
        return topics.prefix() + topic.topicName();
    }

    private Instant ago(int minutes) {
        return now.minus(Duration.ofMinutes(minutes));
    }

    private static void assertGaps(List<String> gaps, String... parts) {
        assertEquals(parts.length, gaps.size(), gaps::toString);
        for (int i = 0; i < parts.length; i++) {
            assertTrue(gaps.get(i).contains(parts[i]), gaps::toString);
        }
    }

    private static List<String> customers(AnomalyList list) {
        return list.latest().stream().map(AnomalyList.Entry::customer).toList();
    }

    private static List<String> customers(ScoreRanking ranking) {
        return ranking.highest().stream().map(ScoreRanking.Entry::customer).toList();
    }

    private static List<String> alarms(AnomalyList list) {
        return list.alarms().stream()
                .map(alarm -> alarm.id() + " " + alarm.state())
                .toList();
    }
}
