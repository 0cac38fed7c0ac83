package io.foreshard.flink;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.ItemId;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.PreviousRun;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.RegionAnswers;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.SharedKafka;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Both jobs continue from the savepoints that each release took of them, leave no state behind, and can store their state again.
 * What the state must hold is known from the records that the release wrote to its topics.
 *
 * <p>The state is in RocksDB, as the manual recommends. That keeps old bytes until they are read, and migrates records whose schema has changed. The
 * {@code StoredStateTest} of each job restores to the heap.
 */
class ReleasedSavepointsIT {

    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    static Path folder;

    private static KafkaServer kafka;
    private static JobCluster flink;
    private static Deployment release01;
    private static Deployment release02;
    private static Deployment release03;
    private static Deployment release04;
    private static Deployment release05;
    private static Deployment release06;

    /** What a job needs to continue as it ran in one release. The savepoints name the topics with their prefix. */
    private record Deployment(Path savepoints, List<String> regions, TestTopics topics) {

        static Deployment of(String release, String topicPrefix, String... regions) throws Exception {
            Path savepoints = folder.resolve(release);
            unpack("/released/" + release + "/savepoints.zip", savepoints);
            return new Deployment(
                    savepoints, List.of(regions), TestTopics.create(kafka.bootstrapServers(), topicPrefix));
        }
    }

    @BeforeAll
    static void start() throws Exception {
        kafka = SharedKafka.get();
        Configuration settings = new Configuration();
        settings.setString("state.backend.type", "rocksdb");
        flink = JobCluster.start(folder.resolve("checkpoints"), settings);
        release01 = Deployment.of("0.1", "", "us-east", "eu-west", "ap-northeast");
        release02 = Deployment.of("0.2", "rel2.", "us-east", "eu-west");
        release03 = Deployment.of("0.3", "rel3.", "us-east", "eu-west");
        release04 = Deployment.of("0.4", "rel4.", "us-east", "eu-west");
        release05 = Deployment.of("0.5", "rel5.", "us-east", "eu-west");
        release06 = Deployment.of("0.6", "rel6.", "us-east", "eu-west");
    }

    @AfterAll
    static void stop() throws Exception {
        release01.topics().close();
        release02.topics().close();
        release03.topics().close();
        release04.topics().close();
        release05.topics().close();
        release06.topics().close();
        flink.close();
    }

    /** The item had moved at epoch 81, after 15 accesses from another region within 28 seconds. */
    @Test
    void theAnalyzerOfRelease01KnowsTheItemsHomeAndItsPreviousRun() throws Exception {
        AccessRun run = runAfterAccess(release01, new ItemId("rel-06", "profile"), "us-east");
        assertEquals("eu-west-1", run.getHomePartition());
        assertEquals(81, run.getHomeEpoch());
        assertEquals(new PreviousRun("eu-west", 1797872321200L, 1797872349200L, 15L), run.getPrevious());
    }

    /** The item is a customer of a table group, who had three accesses from us-east. */
    @Test
    @Tag("release")
    void theAnalyzerOfRelease02KnowsTheItemsHomeAndItsPreviousRun() throws Exception {
        AccessRun run = runAfterAccess(release02, new ItemId("41", "shop"), "eu-west");
        assertEquals("us-east-1", run.getHomePartition());
        assertEquals(3, run.getHomeEpoch());
        assertEquals(new PreviousRun("us-east", 1798267309349L, 1798267311097L, 3L), run.getPrevious());
    }

    /** The same customer of a table group, with three other accesses. */
    @Test
    @Tag("release")
    void theAnalyzerOfRelease03KnowsTheItemsHomeAndItsPreviousRun() throws Exception {
        AccessRun run = runAfterAccess(release03, new ItemId("41", "shop"), "eu-west");
        assertEquals("us-east-1", run.getHomePartition());
        assertEquals(3, run.getHomeEpoch());
        assertEquals(new PreviousRun("us-east", 1798378665323L, 1798378665583L, 3L), run.getPrevious());
    }

    /** This release also counts the accesses from each region over all runs. */
    @Test
    @Tag("release")
    void theAnalyzerOfRelease04KnowsTheItemsHomeItsPreviousRunAndItsAnswers() throws Exception {
        AccessRun run = runAfterAccess(release04, new ItemId("41", "shop"), "eu-west");
        assertEquals("us-east-1", run.getHomePartition());
        assertEquals(4, run.getHomeEpoch());
        assertEquals(new PreviousRun("us-east", 1798627557955L, 1798627558557L, 3L), run.getPrevious());
        assertEquals(
                Map.of("us-east", 3L, "eu-west", 1L),
                run.getAnswers().getRegions().stream()
                        .collect(toMap(RegionAnswers::getRegion, RegionAnswers::getAccesses)));
    }

    /** This release keeps an item's models and a customer's agenda in states of their own. */
    @Test
    @Tag("release")
    void theAnalyzerOfRelease05KnowsTheItemsHomeItsPreviousRunAndItsAnswers() throws Exception {
        AccessRun run = runAfterAccess(release05, new ItemId("41", "shop"), "eu-west");
        assertEquals("us-east-1", run.getHomePartition());
        assertEquals(4, run.getHomeEpoch());
        assertEquals(new PreviousRun("us-east", 1798850229442L, 1798850230042L, 3L), run.getPrevious());
        assertEquals(
                Map.of("us-east", 3L, "eu-west", 1L),
                run.getAnswers().getRegions().stream()
                        .collect(toMap(RegionAnswers::getRegion, RegionAnswers::getAccesses)));
    }

    /** The release's last record of this item has the run, the home and three answers. */
    @Test
    void theAnalyzerOfRelease06KnowsTheItemsHomeItsPreviousRunAndItsAnswers() throws Exception {
        AccessRun run = runAfterAccess(release06, new ItemId("41", "shop"), "eu-west");
        assertEquals("us-east-1", run.getHomePartition());
        assertEquals(5, run.getHomeEpoch());
        assertEquals(new PreviousRun("us-east", 1799151678845L, 1799151679445L, 3L), run.getPrevious());
        assertEquals(
                Map.of("us-east", 3L, "eu-west", 1L),
                run.getAnswers().getRegions().stream()
                        .collect(toMap(RegionAnswers::getRegion, RegionAnswers::getAccesses)));
    }

    /** The item had been at its first home since its first access, at 1797872043206. */
    @Test
    void thePlannerOfRelease01KnowsWhatTheItemsStayHasBrought() throws Exception {
        LedgerEntry stay = stayAfterMove(release01, new ItemId("rel-02", "stats"), "ap-northeast");
        assertEquals("s:rel-02:stats:1797872043206", stay.getId());
        assertEquals(LedgerKind.STAY, stay.getKind());
        assertEquals("us-east", stay.getRegion());
        assertEquals(2, stay.getAccesses());
    }

    /** The item had one access, at 1798267387811. */
    @Test
    @Tag("release")
    void thePlannerOfRelease02KnowsWhatTheItemsStayHasBrought() throws Exception {
        LedgerEntry stay = stayAfterMove(release02, new ItemId("us-1", "profile"), "eu-west");
        assertEquals("s:us-1:profile:1798267387811", stay.getId());
        assertEquals(LedgerKind.STAY, stay.getKind());
        assertEquals("us-east", stay.getRegion());
        assertEquals(1, stay.getAccesses());
    }

    /** The item had one access, at 1798378592815. */
    @Test
    @Tag("release")
    void thePlannerOfRelease03KnowsWhatTheItemsStayHasBrought() throws Exception {
        LedgerEntry stay = stayAfterMove(release03, new ItemId("us-1", "profile"), "eu-west");
        assertEquals("s:us-1:profile:1798378592815", stay.getId());
        assertEquals(LedgerKind.STAY, stay.getKind());
        assertEquals("us-east", stay.getRegion());
        assertEquals(1, stay.getAccesses());
    }

    /** The item had one access, at 1798627290265. */
    @Test
    @Tag("release")
    void thePlannerOfRelease04KnowsWhatTheItemsStayHasBrought() throws Exception {
        LedgerEntry stay = stayAfterMove(release04, new ItemId("back", "profile"), "eu-west");
        assertEquals("s:back:profile:1798627290265", stay.getId());
        assertEquals(LedgerKind.STAY, stay.getKind());
        assertEquals("us-east", stay.getRegion());
        assertEquals(1, stay.getAccesses());
    }

    /** The release's own ledger has this stay as open, with its beginning and one access. */
    @Test
    @Tag("release")
    void thePlannerOfRelease05KnowsWhatTheItemsStayHasBrought() throws Exception {
        LedgerEntry stay = stayAfterMove(release05, new ItemId("again", "new"), "eu-west");
        assertEquals("s:again:new:1798850219582", stay.getId());
        assertEquals(LedgerKind.STAY, stay.getKind());
        assertEquals("us-east", stay.getRegion());
        assertEquals(1, stay.getAccesses());
    }

    /** The release's own ledger has this stay as open, with its beginning and one access. */
    @Test
    void thePlannerOfRelease06KnowsWhatTheItemsStayHasBrought() throws Exception {
        LedgerEntry stay = stayAfterMove(release06, new ItemId("again", "new"), "eu-west");
        assertEquals("s:again:new:1799151677016", stay.getId());
        assertEquals(LedgerKind.STAY, stay.getKind());
        assertEquals("us-east", stay.getRegion());
        assertEquals(1, stay.getAccesses());
    }

    /** The release's events show one move of this customer. They had no field for the outcome. */
    @Test
    void thePlannerOfRelease06KnowsHowRecentMovesHaveEnded() throws Exception {
        try (var reports = release06.topics().tail(Topic.CUSTOMER_REPORTS, CustomerReport.class)) {
            JobID job = submit(release06, MigrationPlanner.class);
            CustomerQuery query = CustomerQuery.newBuilder()
                    .setId("moves")
                    .setKind(QueryKind.EXPLAIN)
                    .setCustomerId("commuter")
                    .setTimestamp(System.currentTimeMillis())
                    .build();
            release06
                    .topics()
                    .write(
                            Topic.CUSTOMER_QUERIES,
                            "commuter",
                            RecordCodec.of(CustomerQuery.class).encode(query));
            CustomerReport report = await(
                    reports, found -> found.getQueryId().equals("moves") && found.getJob() == ReportingJob.PLANNER);
            stopWithSavepoint(job);
            assertEquals(
                    Map.of("m-9d3e82e44ddce40c-53-1799148000000", MoveOutcome.MOVED),
                    report.getMoves().stream()
                            .collect(toMap(MigrationEvent::getMigrationId, MigrationEvent::getOutcome)));
        }
    }

    /** Restores the analyzer, accesses an item from a region, and returns the run that this access begins. */
    private static AccessRun runAfterAccess(Deployment deployment, ItemId item, String region) throws Exception {
        AccessEvent access = AccessEvent.newBuilder()
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setTimestamp(System.currentTimeMillis())
                .setRegion(region)
                .setOperation(Operation.READ)
                .build();
        try (var runs = deployment.topics().tail(Topic.ACCESS_RUNS, AccessRun.class)) {
            JobID job = submit(deployment, AccessPatternAnalyzer.class);
            deployment
                    .topics()
                    .write(
                            Topic.ACCESS_LOGS,
                            item.customerId(),
                            RecordCodec.of(AccessEvent.class).encode(access));
            AccessRun run = await(runs, found -> found.getCustomerId().equals(item.customerId()));
            stopWithSavepoint(job);
            return run;
        }
    }

    /**
     * Restores the planner, reports an item at a new home in a region, and returns the ledger's entry for its former home. The planner also reads what the
     * analyzer's test of that release has published, so the two tests need different customers.
     */
    private static LedgerEntry stayAfterMove(Deployment deployment, ItemId item, String region) throws Exception {
        long now = System.currentTimeMillis();
        AccessRun elsewhere = AccessRun.newBuilder()
                .setId(item.key() + "|RUN|new")
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setRegion(region)
                .setStart(now)
                .setLastAccess(now)
                .setLength(1)
                .setHomePartition(region + "-1")
                .setHomeEpoch(1000)
                .build();
        try (var ledger = deployment.topics().tail(Topic.PLACEMENT_LEDGER, LedgerEntry.class)) {
            JobID job = submit(deployment, MigrationPlanner.class);
            deployment
                    .topics()
                    .write(
                            Topic.ACCESS_RUNS,
                            item.customerId(),
                            RecordCodec.of(AccessRun.class).encode(elsewhere));
            LedgerEntry stay = await(
                    ledger,
                    found -> found.getCustomerId().equals(item.customerId())
                            && found.getItemId().equals(item.itemId()));
            stopWithSavepoint(job);
            return stay;
        }
    }

    private static JobID submit(Deployment deployment, Class<?> job) throws Exception {
        try (Stream<Path> savepoints = Files.list(deployment.savepoints().resolve(job.getSimpleName()))) {
            String savepoint = savepoints.findFirst().orElseThrow().toUri().toString();
            return flink.submit(savepoint, job, "--config", configure(deployment));
        }
    }

    /** Writes the deployment's foreshard.yaml, and returns its path. */
    private static String configure(Deployment deployment) throws Exception {
        ConfigurationDocument document = ConfigurationDocument.empty(folder);
        document.set("regions", deployment.regions());
        document.set(List.of("roundTrips", "us-east", "eu-west"), "76ms");
        if (deployment.regions().contains("ap-northeast")) {
            document.set(List.of("roundTrips", "us-east", "ap-northeast"), "148ms");
            document.set(List.of("roundTrips", "eu-west", "ap-northeast"), "204ms");
        }
        document.set("kafka.bootstrapServers", kafka.bootstrapServers());
        document.set("kafka.topicPrefix", deployment.topics().prefix());
        document.set("etcd.endpoints", "127.0.0.1:1");
        for (String region : deployment.regions()) {
            document.set(List.of("partitions", region + "-1", "region"), region);
            document.set(List.of("partitions", region + "-1", "kind"), "postgres");
            document.set(List.of("partitions", region + "-1", "host"), "127.0.0.1");
            document.set(List.of("partitions", region + "-1", "port"), 1);
        }
        document.set("analyzer.stateTimeToLive", "3650d"); // the savepoints grow old
        Path file = deployment.savepoints().resolve("foreshard.yaml");
        document.write(file);
        return file.toString();
    }

    private static <T extends SpecificRecord> T await(TestTopics.Tail<T> tail, Predicate<T> wanted) throws Exception {
        Eventually.holds(SOON, () -> tail.read().stream().anyMatch(wanted), () -> "a record, among " + tail.read());
        return tail.read().stream().filter(wanted).findFirst().orElseThrow();
    }

    private static void stopWithSavepoint(JobID job) throws Exception {
        assertFalse(flink.wasRestarted(job));
        flink.stop(job, folder.resolve("later"));
    }

    private static void unpack(String resource, Path into) throws IOException {
        try (InputStream stream = ReleasedSavepointsIT.class.getResourceAsStream(resource);
                ZipInputStream zip = new ZipInputStream(stream)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = into.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(zip, target);
                }
            }
        }
    }
}
