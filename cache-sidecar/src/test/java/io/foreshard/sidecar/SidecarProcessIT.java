package io.foreshard.sidecar;

import static io.foreshard.sidecar.SidecarWorld.EU_1;
import static io.foreshard.sidecar.SidecarWorld.US_1;
import static io.foreshard.sidecar.SidecarWorld.await;
import static io.foreshard.sidecar.SidecarWorld.connect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.homes.FollowedGroups;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.redis.KeyFile;
import io.foreshard.partitions.redis.SidecarClient;
import io.foreshard.partitions.tables.TableGroupInstallation;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.PrefetchHint;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.workflows.transfer.Import;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.RedisClient;

/** Sidecars of two regions on real servers: what one region does, the other learns, and nothing is served past its bound. */
class SidecarProcessIT {

    private static final Duration SOON = Duration.ofMinutes(1);

    private static SidecarWorld world;
    private static SidecarProcess eu;
    private static SidecarProcess us;
    private static RawConnection here;
    private static RawConnection there;

    @BeforeAll
    static void start() throws Exception {
        world = new SidecarWorld();
        eu = world.start(SidecarWorld.EU);
        us = world.start(SidecarWorld.US);
        here = connect(eu);
        there = connect(us);
        await("the first write", SOON, () -> here.call("SET", "warm:up", "1").equals("+OK\r\n"));
        await("caching in both regions", SOON, () -> {
            there.call("GET", "warm:up");
            here.call("GET", "warm:up");
            return us.plane().local().entries() > 0 && eu.plane().local().entries() > 0;
        });
        await("a copy that the change log vouches for", SOON, () -> {
            there.call("GET", "warm:up");
            long before = us.metrics().reads(Tier.LOCAL_CACHE);
            TimeUnit.MILLISECONDS.sleep(SidecarWorld.BOUND.toMillis() + 100);
            there.call("GET", "warm:up");
            return us.metrics().reads(Tier.LOCAL_CACHE) > before;
        });
    }

    @AfterAll
    static void stop() throws Exception {
        here.close();
        there.close();
        us.close();
        eu.close();
        world.close();
    }

    private static String bulk(String value) {
        return "$" + value.length() + "\r\n" + value + "\r\n";
    }

    @Test
    void a_write_in_one_region_ends_the_cached_copy_in_the_other() throws Exception {
        assertEquals("+OK\r\n", here.call("SET", "c:x", "1"));
        assertEquals(bulk("1"), there.call("GET", "c:x"));
        long before = us.metrics().reads(Tier.LOCAL_CACHE);
        TimeUnit.MILLISECONDS.sleep(SidecarWorld.BOUND.toMillis() + 1000);
        assertEquals(bulk("1"), there.call("GET", "c:x"));
        assertEquals(before + 1, us.metrics().reads(Tier.LOCAL_CACHE), "it was vouched for by the change log");
        assertEquals("+OK\r\n", here.call("SET", "c:x", "2"));
        await(
                "the new value",
                SidecarWorld.BOUND,
                () -> there.call("GET", "c:x").equals(bulk("2")));
    }

    @Test
    void what_one_sidecar_has_read_another_one_of_its_region_finds_nearby() throws Exception {
        assertEquals("+OK\r\n", here.call("SET", "shared:x", "1"));
        try (SidecarProcess second = world.start(SidecarWorld.US);
                RawConnection connection = connect(second)) {
            await("watermarks of the second", SOON, () -> {
                connection.call("GET", "warm:up");
                long hits = second.metrics().reads(Tier.LOCAL_CACHE);
                TimeUnit.MILLISECONDS.sleep(SidecarWorld.BOUND.toMillis() + 500);
                connection.call("GET", "warm:up");
                return second.metrics().reads(Tier.LOCAL_CACHE) > hits;
            });
            assertEquals(bulk("1"), there.call("GET", "shared:x"));
            await("the fill", SOON, () -> filled("fsc:shared:x"));
            long remote = second.metrics().reads(Tier.REMOTE_HOME);
            assertEquals(bulk("1"), connection.call("GET", "shared:x"));
            assertEquals(remote, second.metrics().reads(Tier.REMOTE_HOME));
            assertTrue(second.metrics().reads(Tier.REGIONAL_CACHE) > 0);
        }
    }

    @Test
    void who_can_connect_is_served_at_once() throws Exception {
        try (SidecarProcess second = world.start(SidecarWorld.US);
                RawConnection connection = connect(second)) {
            assertEquals("+OK\r\n", connection.call("SET", "first:x", "1"));
            assertEquals("+OK\r\n", connection.call("SET", "first-too:x", "1"));
        }
    }

    private static boolean filled(String key) {
        try (RedisClient redis = RedisClient.create("127.0.0.1", world.usCache.port())) {
            String value = redis.get(key);
            return value != null && value.startsWith("1C");
        }
    }

    @Test
    void a_hint_makes_the_first_read_a_local_one_long_after_the_staleness_bound() throws Exception {
        assertEquals("+OK\r\n", here.call("SET", "traveller:profile", "p"));
        assertEquals("+OK\r\n", here.call("SET", "traveller:cart", "q"));
        // A write that the region learns of after a hint counts against the customer's other hints.
        TimeUnit.MILLISECONDS.sleep(SidecarWorld.BOUND.toMillis());
        hint("traveller", List.of("profile", "cart"));
        await("the fetch", SOON, () -> counter("foreshard_prefetch_fetched_items_total") >= 2);
        TimeUnit.MILLISECONDS.sleep(SidecarWorld.BOUND.toMillis() + 1000);
        double first = counter("foreshard_prefetch_first_access_hits_total");
        double hits = counter("foreshard_prefetch_hits_total");
        long local = us.metrics().reads(Tier.LOCAL_CACHE);
        assertEquals(bulk("p"), there.call("GET", "traveller:profile"));
        assertEquals(bulk("p"), there.call("GET", "traveller:profile"));
        assertEquals(local + 2, us.metrics().reads(Tier.LOCAL_CACHE));
        assertEquals(hits + 2, counter("foreshard_prefetch_hits_total"));
        await("the account", SOON, () -> counter("foreshard_prefetch_first_access_hits_total") == first + 1);
    }

    private static void hint(String customer, List<String> items) throws Exception {
        long now = System.currentTimeMillis();
        world.send(
                Topic.PREFETCH_HINTS,
                PrefetchHint.class,
                customer,
                new PrefetchHint("hint-" + now, customer, "us-east", items, now + 1000, 0.9, 60_000L, now));
    }

    private static double counter(String name) {
        return us.metrics()
                .registry()
                .scrape()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElse(0);
    }

    /** Keeps the shadow within the staleness bound, as an executor does. */
    private static void refreshShadow(PartitionStore target, ItemId item, ItemSnapshot snapshot) {
        var install = new StoreCommand.InstallShadow(new Fence(1_000_000, 1), snapshot, System.currentTimeMillis());
        assertTrue(target.execute(item, install).done());
    }

    @Test
    void a_shadow_answers_bounded_reads_and_counts_them_until_the_item_is_frozen() throws Exception {
        assertEquals("+OK\r\n", here.call("SET", "mover:x", "old"));
        ItemId item = new ItemId("mover", "x");
        try (PartitionStore source = world.store(EU_1);
                PartitionStore target = world.store(US_1)) {
            ItemSnapshot snapshot = source.inspect(item).snapshot().orElseThrow();
            refreshShadow(target, item, snapshot);
            world.send(Topic.MIGRATION_EVENTS, MigrationEvent.class, "mover", event(MigrationState.SHADOWING));
            long before = us.metrics().reads(Tier.SHADOW);
            await("an answer of the shadow", SOON, () -> {
                refreshShadow(target, item, snapshot);
                assertEquals(bulk("old"), there.call("GET", "mover:x"));
                return us.metrics().reads(Tier.SHADOW) > before;
            });
            assertTrue(target.inspect(item).shadowReads() > 0);
            world.send(Topic.MIGRATION_EVENTS, MigrationEvent.class, "mover", event(MigrationState.FROZEN));
            await("its end", SOON, () -> {
                refreshShadow(target, item, snapshot);
                long shadow = us.metrics().reads(Tier.SHADOW);
                assertEquals(bulk("old"), there.call("GET", "mover:x"));
                return us.metrics().reads(Tier.SHADOW) == shadow;
            });
        }
    }

    @Test
    void applications_find_the_home_of_an_item_and_report_what_they_did_there() throws Exception {
        ConfigurationDocument document = world.document();
        int eu1 =
                URI.create(world.postgres.jdbcUrl().substring("jdbc:".length())).getPort();
        int http = SidecarWorld.freePort();
        try (SidecarProcess second = new SidecarProcess(
                        document.set("sidecars.us-east.metricsPort", http).toConfiguration(Map.of()),
                        SidecarWorld.US,
                        InstantSource.system());
                RawConnection connection = connect(second)) {
            assertEquals(
                    "{\"partition\":\"eu-1\",\"epoch\":1,\"region\":\"eu-west\",\"host\":\"127.0.0.1\",\"port\":" + eu1
                            + ",\"database\":\"foreshard\",\"sslmode\":\"prefer\"}",
                    get(http, "/v1/home/app:sh%C3%B6p").replaceFirst("\"epoch\":\\d+", "\"epoch\":1"));
            assertTrue(get(http, "/v1/home/app").contains("customerId:itemId"));
            String home = connection.call("FORESHARD.HOME", "app:shop", "7");
            assertTrue(home.startsWith("*14\r\n$9\r\npartition\r\n" + bulk("eu-1")), home);
            assertTrue(home.contains(bulk("port") + bulk("" + eu1)), home);
            assertTrue(connection.call("FORESHARD.SIGNUP", "app").startsWith("-ERR"));
            assertTrue(
                    connection.call("FORESHARD.ACCESS", "app:shop", "LOOK", "1").startsWith("-ERR"));
            assertEquals("+OK\r\n", connection.call("FORESHARD.ACCESS", "app:shop", "WRITE", "1500"));
            AccessEvent event = world.awaitAccess("app");
            assertEquals(
                    "shop us-east WRITE 1500 REMOTE_HOME",
                    String.join(
                            " ",
                            event.getItemId(),
                            event.getRegion(),
                            event.getOperation() + "",
                            event.getLatencyMicros() + "",
                            event.getServedBy() + ""));
        }
    }

    /** The customers live in a partition of the sidecar's own region that has TLS and is down, so a farther one has to spell them. */
    @Test
    void every_spelling_of_a_customer_leads_to_the_same_home() throws Exception {
        String uuid = "aaaaaaaa-0000-4000-8000-000000000001";
        int http = SidecarWorld.freePort();
        ForeshardConfiguration configuration = world.document()
                .set("sidecars.us-east.metricsPort", http)
                .set("partitions.us-2.region", "us-east")
                .set("partitions.us-2.kind", "postgres")
                .set("partitions.us-2.host", "127.0.0.1")
                .set("partitions.us-2.port", SidecarWorld.freePort())
                .set("partitions.us-2.tls.enabled", true)
                .set("tables.accounts.key", "id")
                .set("tables.accounts.tables", List.of("accounts"))
                .set("tables.accounts.lookUps", List.of("accounts.id"))
                .set("tables.devices.key", "id")
                .set("tables.devices.tables", List.of("devices"))
                .toConfiguration(Map.of());
        installGroups(
                configuration,
                "CREATE TABLE accounts (id bigint PRIMARY KEY); CREATE TABLE devices (id uuid PRIMARY KEY); INSERT INTO accounts VALUES (9)");
        try (EtcdClient etcd = EtcdClient.open(ConfiguredEtcd.options(configuration.etcd(), SidecarWorld.EU))) {
            ShardMap map = new ShardMap(etcd);
            map.add(
                    List.of(new ItemId("4", "accounts"), new ItemId(uuid, "devices"), new ItemId("4", "cart")),
                    new Home(new PartitionId("us-2"), map.currentEpoch()));
        }
        try (SidecarProcess second = new SidecarProcess(configuration, SidecarWorld.US, InstantSource.system());
                RawConnection connection = connect(second)) {
            String home = connection.call("FORESHARD.HOME", "4:accounts");
            assertTrue(home.contains(bulk("us-2")) && home.endsWith(bulk("sslmode") + bulk("verify-full")), home);
            for (String key : List.of(
                    "04:accounts",
                    "+4:accounts",
                    uuid.toUpperCase(Locale.ROOT) + ":devices",
                    uuid.replace("-", "") + ":devices")) {
                await(
                        "the home of " + key,
                        SOON,
                        () -> connection.call("FORESHARD.HOME", key).equals(home));
            }
            assertTrue(
                    connection
                            .call("FORESHARD.FIND", "accounts.id:accounts", "09")
                            .startsWith("-UNAVAILABLE"),
                    "another customer may have the value in us-2, which is down");
            assertTrue(connection
                    .call("FORESHARD.FIND", "accounts.name:accounts", "8")
                    .startsWith("-ERR expected a column"));
            assertEquals("*0\r\n", connection.call("FORESHARD.AUTHORITY", "us-2"));
            assertTrue(get(http, "/v1/home/04:accounts").contains("us-2"));
            assertTrue(
                    connection.call("FORESHARD.HOME", "04:cart").contains(bulk("eu-1")), "an item is no table group");
            assertTrue(connection.call("FORESHARD.HOME", "FOUR:accounts").contains(bulk("eu-1")));
            assertEquals("+OK\r\n", connection.call("FORESHARD.ACCESS", "04:accounts", "READ", "1"));
            assertEquals("accounts", world.awaitAccess("4").getItemId());
            assertThatOnlyApplicationsMarkGroups(configuration, connection, uuid);
        }
    }

    /** Both groups have been asked for. A report of an access and a tool's question show no application that follows. */
    private static void assertThatOnlyApplicationsMarkGroups(
            ForeshardConfiguration configuration, RawConnection connection, String uuid) throws Exception {
        Set<String> groups = configuration.tables().keySet();
        try (EtcdClient etcd = EtcdClient.open(ConfiguredEtcd.options(configuration.etcd(), SidecarWorld.EU))) {
            FollowedGroups followed = new FollowedGroups(etcd);
            await("both marks", SOON, () -> followed.unfollowedAmong(groups).isEmpty());
            awaitLostMark(followed, connection);

            followed.unmark("devices");
            connection.call("FORESHARD.ACCESS", uuid + ":devices", "READ", "1");
            connection.call("CLIENT", "NO-TOUCH", "ON");
            connection.call("FORESHARD.HOME", uuid + ":devices");
            connection.call("CLIENT", "NO-TOUCH", "OFF");
            awaitLostMark(followed, connection);
            awaitLostMark(followed, connection); // the round before has ended
            assertEquals(Set.of("devices"), followed.unfollowedAmong(groups));
        }
    }

    private static void awaitLostMark(FollowedGroups followed, RawConnection connection) throws Exception {
        followed.unmark("accounts");
        await("the lost mark", SOON, () -> {
            connection.call("FORESHARD.HOME", "4:accounts");
            return followed.unfollowedAmong(Set.of("accounts")).isEmpty();
        });
    }

    private static void installGroups(ForeshardConfiguration configuration, String tables) throws SQLException {
        try (Connection owner = DriverManager.getConnection(world.postgres.jdbcUrl(), world.postgres.user(), "");
                Statement statement = owner.createStatement()) {
            statement.execute(tables);
        }
        var options = ConfiguredPartitions.optionsUnverified(
                configuration, configuration.partition(EU_1).orElseThrow(), SidecarWorld.EU);
        for (var group : configuration.tables().values()) {
            try (TableGroupInstallation installation =
                    new TableGroupInstallation(options, group, world.postgres.user())) {
                installation.install(Optional.of(EU_1));
            }
        }
    }

    private static String get(int port, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(SOON)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void a_connection_without_touch_is_answered_and_is_no_demand() throws Exception {
        ItemId item = new ItemId("report", "x");
        try (PartitionStore source = world.store(EU_1);
                PartitionStore target = world.store(US_1);
                RawConnection report = connect(us)) {
            assertEquals("-ERR syntax error\r\n", report.call("CLIENT", "NO-TOUCH", "yes"));
            assertEquals("+OK\r\n", report.call("CLIENT", "NO-TOUCH", "ON"));
            assertTrue(report.call("CLIENT", "INFO").contains(" flags=T "));
            useInEveryWay(report);
            ItemSnapshot snapshot = source.inspect(item).snapshot().orElseThrow();
            var _ = target.execute(
                    item,
                    new StoreCommand.InstallShadow(new Fence(1_000_000, 1), snapshot, System.currentTimeMillis()));
            world.send(
                    Topic.MIGRATION_EVENTS,
                    MigrationEvent.class,
                    "report",
                    MigrationEvent.newBuilder(event(MigrationState.SHADOWING))
                            .setCustomerId("report")
                            .build());
            await(
                    "the shadow",
                    SOON,
                    () -> us.metrics()
                                    .registry()
                                    .get("foreshard.shadow.open")
                                    .gauge()
                                    .value()
                            > 0);
            useInEveryWay(report);

            report.call("DEL", "report:ended");
            assertEquals("ended", world.awaitAccess("report").getItemId(), "the first record in the log");
            assertEquals(0, target.inspect(item).shadowReads());

            report.call("RESET");
            assertTrue(report.call("CLIENT", "INFO").contains(" flags=N "));
            report.call("SET", "report:x", "used");
            await("the demand", SOON, () -> target.inspect(item).shadowReads() > 0);
        }
    }

    @Test
    void an_import_recognizes_a_sidecar_of_another_deployment() throws Exception {
        URI address = URI.create("redis://127.0.0.1:" + us.server().address().getPort());
        EtcdOptions options = EtcdOptions.of(List.of(URI.create(world.etcd.endpoint())));
        try (EtcdClient own = EtcdClient.connect(options);
                EtcdClient other = EtcdClient.connect(options.withPrefix("/other"))) {
            await("the registration", SOON, () -> Import.isSidecarOf(own, address));
            assertFalse(Import.isSidecarOf(other, address));
        }
    }

    @Test
    void an_import_is_no_demand() throws Exception {
        KeyFile.Entry entry = new KeyFile.Entry(
                0, Bytes.utf8("imported:loaded"), new ItemValue.StringValue(Bytes.utf8("1")), OptionalLong.empty());
        try (SidecarClient importer = new SidecarClient(
                        URI.create("redis://127.0.0.1:" + us.server().address().getPort()));
                RawConnection application = connect(us)) {
            assertTrue(importer.write(entry, /* overwrites= */ true));
            application.call("SET", "imported:used", "1");

            assertEquals("used", world.awaitAccess("imported").getItemId(), "the first record in the log");
        }
    }

    private static void useInEveryWay(RawConnection client) throws Exception {
        client.call("MSET", "report:x", "1", "report:ended", "1");
        assertEquals(bulk("1"), client.call("GET", "report:x"));
        assertEquals(bulk("1"), client.call("GET", "report:x"));
        assertEquals("*2\r\n" + bulk("1") + bulk("1"), client.call("MGET", "report:x", "report:ended"));
        assertEquals(":2\r\n", client.call("EVAL", "return redis.call('INCR', KEYS[1])", "1", "report:x"));
        client.call("WATCH", "report:x");
        client.call("MULTI");
        client.call("GET", "report:x");
        assertEquals("*1\r\n" + bulk("2"), client.call("EXEC"));
        assertEquals(bulk("2"), client.call("GET", "report:x"));
        assertTrue(client.call("KEYS", "report:*").contains("report:x"));
        assertEquals("+OK\r\n", client.call("FORESHARD.ACCESS", "report:x", "READ", "1"));
    }

    private static MigrationEvent event(MigrationState state) {
        return MigrationEvent.newBuilder()
                .setId("m1/1/" + state)
                .setMigrationId("m1")
                .setCustomerId("mover")
                .setItemId("x")
                .setSourcePartition("eu-1")
                .setTargetPartition("us-1")
                .setFromState("")
                .setState(state)
                .setCause("TEST")
                .setEpoch(1_000_000)
                .setClaim(1)
                .setExecutor("test")
                .setTimestamp(System.currentTimeMillis())
                .setEventTime(System.currentTimeMillis())
                .build();
    }

    @Test
    void a_tightened_policy_purges_both_caches_and_nothing_comes_back() throws Exception {
        assertEquals("+OK\r\n", here.call("SET", "german:x", "1"));
        assertEquals(bulk("1"), there.call("GET", "german:x"));
        await("the fill", SOON, () -> filled("fsc:german:x"));
        world.send(
                Topic.PLACEMENT_POLICIES,
                PlacementPolicy.class,
                "residency",
                PlacementPolicy.newBuilder()
                        .setId("residency")
                        .setCustomerPattern("german*")
                        .setAllowedRegions(List.of("eu-west"))
                        .build());
        await(
                "the purge",
                SOON,
                () -> !isHeld("german:x") && keys("fsc:german*").isEmpty());
        long remote = us.metrics().reads(Tier.REMOTE_HOME);
        assertEquals(bulk("1"), there.call("GET", "german:x"));
        assertEquals(bulk("1"), there.call("GET", "german:x"));
        assertEquals(remote + 2, us.metrics().reads(Tier.REMOTE_HOME));
        TimeUnit.MILLISECONDS.sleep(200);
        assertFalse(isHeld("german:x"));
        assertEquals(Set.of(), keys("fsc:german*"));
    }

    private static boolean isHeld(String key) {
        return us.plane().local().get(new Key(key.getBytes(java.nio.charset.StandardCharsets.UTF_8))) != null;
    }

    private static Set<String> keys(String pattern) {
        try (RedisClient redis = RedisClient.create("127.0.0.1", world.usCache.port())) {
            return redis.keys(pattern);
        }
    }
}
