package io.foreshard.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.runtime.Resources;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The real library for the IAM login of Amazon MSK, which brings an older Netty, in the folders that the manual names. No broker here knows that login, so
 * its refusal of the mechanism is the proof that the library has asked for it.
 */
@Tag("stack")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExtraJarsIT {

    private static final Path LIBRARY = Tool.THIRD_PARTY.resolve("aws-msk-iam-auth-all.jar");
    private static final String REFUSAL = "'AWS_MSK_IAM' not enabled in the server";
    private static final Duration SOON = Duration.ofMinutes(3);

    /** With these, the library looks for no credentials and no region outside the process. */
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "AWS_ACCESS_KEY_ID", "none",
            "AWS_SECRET_ACCESS_KEY", "none",
            "AWS_REGION", "us-east-1",
            "AWS_EC2_METADATA_DISABLED", "true",
            "JAVA_HOME", System.getProperty("java.home"));

    @AutoClose
    private final Resources resources = new Resources();

    private final Path folder =
            resources.add(TemporaryFolder.create("extra-jars")).path();
    private final Path configuration = folder.resolve("foreshard.yaml");

    @BeforeAll
    void startServers() throws IOException {
        Map<String, String> login = resources
                .add(KafkaServer.start(
                        folder.resolve("kafka"), KafkaOptions.single().withLogin()))
                .loginProperties("nobody", "");
        int etcd = resources.add(EtcdServer.start(folder.resolve("etcd"))).port();
        int store = resources
                .add(RedisServer.start(folder.resolve("store"), RedisOptions.store()))
                .port();
        Files.writeString(configuration, """
                regions: [us-east]
                partitions:
                  us-east-1: {region: us-east, kind: redis, host: 127.0.0.1, port: %d}
                etcd: {endpoints: ["127.0.0.1:%d"]}
                kafka:
                  bootstrapServers: ["%s"]
                  securityProtocol: sasl-ssl
                  truststoreFile: %s
                  truststorePassword: %s
                  properties:
                    sasl.mechanism: AWS_MSK_IAM
                    sasl.jaas.config: software.amazon.msk.auth.iam.IAMLoginModule required;
                    sasl.client.callback.handler.class: software.amazon.msk.auth.iam.IAMClientCallbackHandler
                """.formatted(
                        store,
                        etcd,
                        login.get("bootstrap.servers"),
                        login.get("ssl.truststore.location"),
                        login.get("ssl.truststore.password")));
    }

    @Test
    void aCommandReachesEtcdAndAsksForTheLogin() throws Exception {
        Path home = folder.resolve("installed");
        Tool.run("cp", "-r", Tool.ARCHIVE, home);
        Files.copy(LIBRARY, home.resolve("extra").resolve(LIBRARY.getFileName()));

        ChildProcess check = resources.add(ChildProcess.start(ChildProcess.Spec.of(
                        "check",
                        Tool.command(home.resolve("bin/foreshard"), "check", "--config", configuration),
                        folder,
                        folder.resolve("check.log"))
                .withEnvironment(ENVIRONMENT)));

        assertTrue(check.awaitExit(SOON));
        String output = Files.readString(check.log());
        assertEquals(1, check.exitCode(), output);
        assertTrue(output.contains(REFUSAL), output);
        assertTrue(output.contains("etcd: holds no default rule"), output);
    }

    /** As in the image, the jobs' jar is named, and Flink adds those of usrlib behind it. */
    @Test
    void aJobAsksForTheLogin() throws Exception {
        Path home = folder.resolve("flink");
        try (FlinkApplication flink =
                new FlinkApplication(home, Map.of("user.artifacts.base-dir", folder.toString()), ENVIRONMENT)) {
            Path jobs = Files.move(home.resolve("usrlib/jobs.jar"), home.resolve("jobs.jar"));
            Files.copy(LIBRARY, home.resolve("usrlib").resolve(LIBRARY.getFileName()));

            ChildProcess jobManager = flink.startJobManager(Tool.command(
                    "--jars",
                    "local://" + jobs,
                    "--job-classname",
                    "io.foreshard.flink.AccessPatternAnalyzer",
                    "--config",
                    configuration));

            Await.atMost(SOON)
                    .everyMillis(500)
                    .until(
                            "the refusal",
                            () -> Files.readString(jobManager.log()).contains(REFUSAL));
        }
    }
}
