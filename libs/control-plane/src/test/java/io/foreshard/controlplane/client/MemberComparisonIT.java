package io.foreshard.controlplane.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.options.CompactOption;
import io.foreshard.configuration.Secret;
import io.foreshard.servers.Await;
import io.foreshard.servers.EtcdServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the members of a real etcd. */
class MemberComparisonIT {

    private static final MemberComparison AGREEMENT = new MemberComparison(3, List.of(), List.of());
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void namesAMemberWhoseDataWasDamagedAndNeverVouchesForOneThatIsDown() throws IOException {
        try (ThreeMembers cluster = new ThreeMembers();
                EtcdClient client = connect(cluster.options())) {
            put(client, "home-in-europe");
            assertEquals(AGREEMENT, MemberComparison.of(client));
            Fixtures.now(client.compact(client.revision(), CompactOption.DEFAULT));
            assertEquals(AGREEMENT, MemberComparison.of(client));

            EtcdServer damaged = cluster.member(2);
            damaged.stop();
            awaitAnswers(cluster.options(), 2);
            MemberComparison whileDown = MemberComparison.of(client);
            assertEquals(List.of(), whileDown.differences());
            assertTrue(whileDown.doubts().toString().contains("[m2] were not compared"), whileDown.toString());

            replaceInDatabase(damaged, "home-in-europe", "home-in-africa");
            damaged.restart();
            awaitAnswers(cluster.options(), 3);
            assertDiffers(damaged, MemberComparison.of(client));
            client.change("a later write", List.of(), Ops.put("/foreshard/y", EtcdKeys.bytes("later")));
            assertDiffers(damaged, MemberComparison.of(client));
        }
    }

    @Test
    @Tag("release")
    void soundMembersNeverDifferDuringWritesAndCompactions() {
        try (ThreeMembers cluster = new ThreeMembers();
                EtcdClient client = connect(cluster.options())) {
            AtomicBoolean running = new AtomicBoolean(true);
            CompletableFuture<Void> load = CompletableFuture.runAsync(
                    () -> {
                        for (int i = 1; running.get(); i++) {
                            put(client, "value " + i);
                            if (i % 20 == 0) {
                                Fixtures.now(client.compact(client.revision(), CompactOption.DEFAULT));
                            }
                        }
                    },
                    task -> new Thread(task).start());
            try {
                for (int i = 0; i < 15; i++) {
                    assertEquals(List.of(), MemberComparison.of(client).differences());
                }
            } finally {
                running.set(false);
                load.join();
            }
        }
    }

    @Test
    @Tag("release")
    void warnsOfMembersThatAreNotConfiguredOrGiveTheirHashToRootOnly() {
        try (ThreeMembers cluster = new ThreeMembers()) {
            EtcdOptions options = cluster.options();
            MemberComparison ofOne =
                    compare(options.withEndpoints(options.endpoints().subList(0, 1)));
            assertTrue(ofOne.doubts().toString().contains("were not compared"), ofOne.toString());

            addUsers(options);
            MemberComparison withoutRoot = compare(options.withCredentials(login("foreshard")));
            assertEquals(List.of(), withoutRoot.differences());
            assertEquals(3, withoutRoot.doubts().size(), withoutRoot.toString());
            assertTrue(withoutRoot.doubts().get(0).contains("root only"), withoutRoot.toString());
            assertEquals(AGREEMENT, compare(options.withCredentials(login("root"))));
        }
    }

    private static void assertDiffers(EtcdServer member, MemberComparison found) {
        assertEquals(1, found.differences().size(), found.toString());
        String difference = found.differences().get(0);
        assertTrue(difference.startsWith("member m2 at " + member.endpoint() + " differs"), difference);
        assertTrue(difference.contains("member add m2 --peer-urls=http://"), difference);
    }

    /** etcd's database has no checksums for its values, so the member starts with the other text. */
    private static void replaceInDatabase(EtcdServer stopped, String text, String other) throws IOException {
        Path database = stopped.folder().resolve("data/member/snap/db");
        String content = Files.readString(database, ISO_8859_1);
        assertTrue(content.contains(text));
        Files.writeString(database, content.replace(text, other), ISO_8859_1);
    }

    /** The stopped member may have been the leader. */
    private static void awaitAnswers(EtcdOptions options, int members) {
        Await.atMost(PATIENCE).until(members + " members answer", () -> {
            try (MemberSurvey survey = new MemberSurvey(options)) {
                return survey.read().size() == members;
            }
        });
    }

    private static void addUsers(EtcdOptions options) {
        try (Client admin =
                Client.builder().endpoints(options.endpoints().get(0)).build()) {
            Auth auth = admin.getAuthClient();
            for (String name : List.of("root", "foreshard")) {
                Fixtures.now(auth.userAdd(EtcdKeys.bytes(name), EtcdKeys.bytes(name)));
                Fixtures.now(auth.roleAdd(EtcdKeys.bytes(name)));
                Fixtures.now(auth.userGrantRole(EtcdKeys.bytes(name), EtcdKeys.bytes(name)));
            }
            Fixtures.now(auth.roleGrantPermission(
                    EtcdKeys.bytes("foreshard"),
                    EtcdKeys.bytes("/foreshard/"),
                    EtcdKeys.bytes("/foreshard0"),
                    Permission.Type.READWRITE));
            Fixtures.now(auth.authEnable());
        }
    }

    private static EtcdOptions.Credentials login(String user) {
        return new EtcdOptions.Credentials(user, new Secret(user));
    }

    private static MemberComparison compare(EtcdOptions options) {
        try (EtcdClient client = connect(options)) {
            return MemberComparison.of(client);
        }
    }

    private static EtcdClient connect(EtcdOptions options) {
        return EtcdClient.connect(options.withCallTimeout(PATIENCE));
    }

    private static void put(EtcdClient client, String value) {
        client.change("a write", List.of(), Ops.put("/foreshard/x", EtcdKeys.bytes(value)));
    }
}
