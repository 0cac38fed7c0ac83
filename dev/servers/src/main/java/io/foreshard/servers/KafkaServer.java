package io.foreshard.servers;

import io.foreshard.servers.ServerException.Reason;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;

/**
 * One Kafka broker that is its own controller (KRaft), in a JVM of its own made from the jars of this JVM's class path
 * (or of the system property {@code foreshard.kafka.classpath}). Not thread-safe.
 */
public final class KafkaServer extends Server {

    private static final String CLUSTER_ID = "Zm9yZXNoYXJkLWxvY2FsMQ";

    private static final int LOGIN_PORT = 2;
    private static final int CERTIFICATE_PORT = 3;
    private static final ScramCredentialInfo CREDENTIAL = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
    private static final Duration FORMAT_TIMEOUT = Duration.ofMinutes(2);

    /** Benchmarks measure the compiler's share by its threads, so they must stay. */
    private static final List<String> OPTIMIZED = List.of("-XX:+UseSerialGC", "-XX:-UseDynamicNumberOfCompilerThreads");

    private final KafkaOptions options;

    private KafkaServer(Path folder, KafkaOptions options) {
        super(
                "kafka",
                folder,
                Duration.ofMinutes(2),
                options.login() ? List.of(options.port(), 0, 0, 0) : List.of(options.port(), 0));
        this.options = options;
    }

    /**
     * Starts it; formats its storage if the folder has none.
     *
     * @param folder gets its configuration, data and log; data of an earlier life is used again
     * @throws ServerException if its jars are not on the class path or it does not get healthy
     */
    public static KafkaServer start(Path folder, KafkaOptions options) {
        return launch(options.port(), () -> {
            KafkaServer created = new KafkaServer(folder, options);
            created.format();
            return created;
        });
    }

    /** As {@link #start(Path, KafkaOptions)} with {@link KafkaOptions#single()}. */
    public static KafkaServer start(Path folder) {
        return start(folder, KafkaOptions.single());
    }

    /** What clients take as {@code bootstrap.servers}. */
    public String bootstrapServers() {
        return endpoint();
    }

    /**
     * What a client needs that logs in with SCRAM-SHA-512 over TLS; {@link #bootstrapServers} asks for no user and grants everything.
     *
     * @throws IllegalStateException if it was started without {@link KafkaOptions#withLogin}
     */
    public Map<String, String> loginProperties(String user, String password) {
        return KafkaSecurity.ofClient("127.0.0.1:" + port(LOGIN_PORT), folder(), user, password);
    }

    /** {@code bootstrap.servers} for clients with the certificate of {@link KafkaSecurity#CERTIFIED}. */
    public String certificateBootstrapServers() {
        return "127.0.0.1:" + port(CERTIFICATE_PORT);
    }

    private int port(int index) {
        if (!options.login()) {
            throw new IllegalStateException("started without KafkaOptions.withLogin()");
        }
        return ports().get(index);
    }

    /** Lets this user log in, and with no other password than this. */
    public void putUser(String name, String password) {
        alter(new UserScramCredentialUpsertion(name, CREDENTIAL, password));
    }

    /** Refuses new logins of this user. Its open connections end only with {@link KafkaOptions#withReauthentication}. */
    public void removeUser(String name) {
        alter(new UserScramCredentialDeletion(name, CREDENTIAL.mechanism()));
    }

    /** Gives these rights; who has none on a resource that somebody has rights on cannot use it. */
    public void allow(List<AclBinding> rights) {
        administrate("rights " + rights, admin -> admin.createAcls(rights).all());
    }

    private void alter(UserScramCredentialAlteration change) {
        administrate(
                "user " + change.user(),
                admin -> admin.alterUserScramCredentials(List.of(change)).all());
    }

    private void administrate(String what, Function<Admin, KafkaFuture<Void>> change) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()))) {
            change.apply(admin).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ServerException(Reason.PROCESS, "kafka: interrupted while changing " + what, e);
        } catch (ExecutionException e) {
            throw new ServerException(Reason.PROCESS, "kafka: not changed: " + what + ": " + e.getMessage(), e);
        }
    }

    @Override
    protected ChildProcess.Spec spec() {
        List<String> command = java(options.heap(), options.optimized(), "kafka.Kafka", List.of(configuration()));
        return ChildProcess.Spec.of(name(), command, folder(), log());
    }

    @Override
    protected HealthCheck healthCheck() {
        return HealthChecks.kafka(port());
    }

    private Path configuration() {
        return folder().resolve("server.properties");
    }

    private Path data() {
        return folder().resolve("data");
    }

    private void format() {
        requireClassPath();
        writeConfiguration();
        Disk.copyResource(KafkaServer.class, "kafka-log4j2.xml", logConfiguration());
        if (Files.exists(data().resolve("meta.properties"))) {
            return;
        }
        List<?> arguments = List.of("format", "--standalone", "--cluster-id", CLUSTER_ID, "--config", configuration());
        List<String> command = java("128m", false, "kafka.tools.StorageTool", arguments);
        Path formatLog = folder().resolve("format.log");
        ChildProcess.run(ChildProcess.Spec.of("kafka format", command, folder(), formatLog), FORMAT_TIMEOUT);
    }

    /** Kafka reads the file as Latin-1, so other letters in the name of a folder need escapes. */
    private void writeConfiguration() {
        Properties file = new Properties();
        properties().forEach(file::setProperty);
        Disk.attempt("write " + configuration(), () -> {
            try (OutputStream out = Files.newOutputStream(configuration())) {
                file.store(out, null);
                return configuration();
            }
        });
    }

    private record Listener(String name, String protocol, int port, int advertisedPort) {}

    private Map<String, String> properties() {
        int controller = ports().get(1);
        List<Listener> listeners = new ArrayList<>();
        listeners.add(new Listener("CLIENTS", "PLAINTEXT", port(), port()));
        options.views().forEach((name, view) -> {
            String listener = name.toUpperCase(Locale.ROOT).replace('-', '_');
            String protocol = options.login() ? "SASL_SSL" : "PLAINTEXT";
            listeners.add(new Listener(listener, protocol, view.listenPort(), view.advertisedPort()));
        });
        Map<String, String> properties = new LinkedHashMap<>();
        if (options.login()) {
            listeners.add(new Listener("LOGIN", "SASL_SSL", port(LOGIN_PORT), port(LOGIN_PORT)));
            listeners.add(
                    new Listener(KafkaSecurity.CERTIFICATES, "SSL", port(CERTIFICATE_PORT), port(CERTIFICATE_PORT)));
            listeners.stream()
                    .filter(listener -> listener.protocol().equals("SASL_SSL"))
                    .forEach(listener -> properties.putAll(KafkaSecurity.ofListener(listener.name())));
            properties.putAll(KafkaSecurity.ofBroker(folder()));
        }
        listeners.add(new Listener("CONTROLLER", "PLAINTEXT", controller, controller));
        properties.put("process.roles", "broker,controller");
        properties.put("node.id", "1");
        properties.put("controller.quorum.bootstrap.servers", "127.0.0.1:" + controller);
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("inter.broker.listener.name", "CLIENTS");
        properties.put("listeners", join(listeners, one -> one.name() + "://127.0.0.1:" + one.port()));
        properties.put(
                "advertised.listeners", join(listeners, one -> one.name() + "://127.0.0.1:" + one.advertisedPort()));
        properties.put("listener.security.protocol.map", join(listeners, one -> one.name() + ":" + one.protocol()));
        properties.put("log.dirs", data().toString());
        properties.putAll(SINGLE_BROKER);
        properties.putAll(options.settings());
        return properties;
    }

    private static String join(List<Listener> listeners, Function<Listener, String> entry) {
        return listeners.stream().map(entry).collect(Collectors.joining(","));
    }

    /** One replica of everything, few partitions of the inner topics, small buffers. */
    private static final Map<String, String> SINGLE_BROKER = Map.ofEntries(
            Map.entry("offsets.topic.replication.factor", "1"),
            Map.entry("offsets.topic.num.partitions", "4"),
            Map.entry("transaction.state.log.replication.factor", "1"),
            Map.entry("transaction.state.log.min.isr", "1"),
            Map.entry("transaction.state.log.num.partitions", "4"),
            Map.entry("share.coordinator.state.topic.replication.factor", "1"),
            Map.entry("share.coordinator.state.topic.min.isr", "1"),
            Map.entry("share.coordinator.state.topic.num.partitions", "1"),
            Map.entry("group.initial.rebalance.delay.ms", "0"),
            Map.entry("auto.create.topics.enable", "false"),
            Map.entry("num.network.threads", "2"),
            Map.entry("num.io.threads", "4"),
            Map.entry("log.cleaner.dedupe.buffer.size", "8388608"));

    private List<String> java(String heap, boolean optimized, String mainClass, List<?> arguments) {
        List<String> jvm = new ArrayList<>(optimized ? OPTIMIZED : JavaProgram.SHORT_LIVED);
        jvm.addAll(List.of("-Xmx" + heap, "-Djava.awt.headless=true"));
        jvm.add("-Dlog4j2.configurationFile=" + logConfiguration().toUri());
        String classPath = System.getProperty("foreshard.kafka.classpath", JavaProgram.classPath());
        return JavaProgram.command(jvm, classPath, mainClass, arguments);
    }

    private static void requireClassPath() {
        boolean given = System.getProperty("foreshard.kafka.classpath") != null;
        if (!given && KafkaServer.class.getClassLoader().getResource("kafka/Kafka.class") == null) {
            throw new ServerException(
                    Reason.MISSING_BINARY,
                    "kafka: the class kafka.Kafka is not on the class path; add org.apache.kafka:kafka_2.13, or set the"
                            + " system property foreshard.kafka.classpath to the jars of a Kafka distribution");
        }
    }

    private Path logConfiguration() {
        return folder().resolve("kafka-log4j2.xml");
    }
}
