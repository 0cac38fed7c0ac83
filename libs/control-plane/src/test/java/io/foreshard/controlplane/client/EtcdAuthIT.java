package io.foreshard.controlplane.client;

import static io.foreshard.controlplane.client.EtcdKeys.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.TlsConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.foreshard.controlplane.client.EtcdOptions.Credentials;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.servers.EtcdMember;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.SelfSigned;
import io.foreshard.servers.TemporaryFolder;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** An etcd with users, roles and TLS that asks for the certificates of clients. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdAuthIT {

    private static final ItemId ITEM = new ItemId("c1", "profile");

    private final TemporaryFolder folder = TemporaryFolder.create("etcd-auth-it");
    private final List<PortLease> ports = PortLease.take(3);
    private final Path pem = folder.resolve("it.pem");
    private final Path key = folder.resolve("it.key");
    private final EtcdServer etcd = start();
    private final EtcdOptions options = EtcdOptions.of(
                    List.of(URI.create("https://127.0.0.1:" + ports.get(2).port())))
            .withCallTimeout(Duration.ofSeconds(3))
            .withTls(new TlsConfiguration(true, pem.toString(), pem.toString(), key.toString()));

    /** Plain text for its health check and the administrator, TLS for others. */
    private EtcdServer start() {
        SelfSigned.create(folder.path(), "it", "EC").write(pem, key);
        EtcdMember member =
                new EtcdMember("one", ports.get(0).port(), ports.get(1).port());
        return EtcdServer.startMember(
                folder.resolve("etcd"),
                member,
                List.of(member),
                Map.of(
                        "listen-client-urls",
                        "http://127.0.0.1:" + member.port() + ",https://127.0.0.1:"
                                + ports.get(2).port(),
                        "cert-file",
                        pem.toString(),
                        "key-file",
                        key.toString(),
                        "trusted-ca-file",
                        pem.toString(),
                        "client-cert-auth",
                        "true"));
    }

    /** The role of the manual. */
    @BeforeAll
    void addUsers() throws Exception {
        try (Client admin = Client.builder().endpoints(etcd.endpoint()).build()) {
            Auth auth = admin.getAuthClient();
            for (String name : List.of("root", "foreshard")) {
                done(auth.userAdd(bytes(name), bytes("correct horse")));
                done(auth.roleAdd(bytes(name)));
                done(auth.userGrantRole(bytes(name), bytes(name)));
            }
            done(auth.roleGrantPermission(
                    bytes("foreshard"), bytes("/foreshard/"), bytes("/foreshard0"), Permission.Type.READWRITE));
            done(auth.authEnable());
        }
    }

    @AfterAll
    void stop() {
        etcd.close();
        ports.forEach(PortLease::close);
        folder.close();
    }

    private static void done(CompletableFuture<?> call) throws Exception {
        var _ = call.get(10, TimeUnit.SECONDS);
    }

    private static Credentials user(String name, Secret password) {
        return new Credentials(name, password);
    }

    @Test
    void aRoleForThePrefixIsEnoughAndAChangedPasswordIsUsedAtOnce() throws Exception {
        Path password = Files.writeString(folder.resolve("password"), "correct horse\n");
        try (EtcdClient client =
                        EtcdClient.connect(options.withCredentials(user("foreshard", Secret.inFile(password))));
                ShardMapReader reader = new ShardMapReader(client, 10_000)) {
            ShardMap map = new ShardMap(client);
            assertEquals(map.initializeRule(Fixtures.PARTITIONS), map.rule().orElseThrow());
            assertEquals(Optional.empty(), reader.peek(ITEM));
            var _ = Fixtures.now(reader.locate(ITEM));
            Home moved = Fixtures.move(client, ITEM);
            Fixtures.await(
                    "the move is seen",
                    Duration.ofSeconds(10),
                    () -> Fixtures.now(reader.locate(ITEM)).home().equals(moved));
            EtcdCheck check = new EtcdCheck(client);
            assertEquals(List.of(), check.alarms());
            assertEquals(List.of(), check.warnings());

            Files.writeString(password, "battery staple\n");
            try (Client admin = Client.builder()
                    .endpoints(etcd.endpoint())
                    .user(bytes("root"))
                    .password(bytes("correct horse"))
                    .build()) {
                done(admin.getAuthClient().userChangePassword(bytes("foreshard"), bytes("battery staple")));
            }
            Home back = Fixtures.move(client, ITEM);
            Fixtures.await(
                    "the watch goes on",
                    Duration.ofSeconds(10),
                    () -> Fixtures.now(reader.locate(ITEM)).home().equals(back));
        }
    }

    @Test
    void whatIsWrongIsOneClearMessage() {
        String wrong = "check user, password";
        assertDenied(options.withCredentials(user("root", new Secret("wrong"))), wrong);
        assertDenied(options, wrong);
        Path expired = folder.resolve("expired.pem");
        Path expiredKey = folder.resolve("expired.key");
        SelfSigned.create(folder.path(), "expired", "EC", -3).write(expired, expiredKey);
        assertDenied(
                options.withTls(new TlsConfiguration(true, pem.toString(), expired.toString(), expiredKey.toString())),
                "the certificate in " + expired + " is valid from");
    }

    private static void assertDenied(EtcdOptions options, String message) {
        ControlPlaneException failure = assertThrows(ControlPlaneException.class, () -> EtcdClient.connect(options));
        assertEquals(Code.DENIED, failure.code(), failure.getMessage());
        assertFalse(failure.isRetryable());
        assertTrue(String.valueOf(failure.getMessage()).contains(message), failure.getMessage());
    }
}
