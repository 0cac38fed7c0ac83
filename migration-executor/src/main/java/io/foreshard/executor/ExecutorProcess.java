package io.foreshard.executor;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.console.ConsoleServer;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.core.Region;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.http.MigrationsJson;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.runtime.ProbeResult;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Service;
import io.foreshard.runtime.StatusServer;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running executor. What it needs and is not there is waited for in the background. Thread-safe. */
final class ExecutorProcess implements Service {

    private static final Logger LOG = LoggerFactory.getLogger(ExecutorProcess.class);
    private static final Duration DRAIN = Duration.ofSeconds(5);

    private final Resources resources = new Resources();
    private final Supervisor supervisor = new Supervisor(
            resources,
            Ticker.SYSTEM,
            List.of(
                    ControlPlaneException.class,
                    StoreException.class,
                    KafkaException.class,
                    CompletionException.class));

    /** Closed after the rest, so that the console does not delay handing the migrations over. */
    private final Resources console = new Resources();

    private final ExecutorIdentity self;
    private final EtcdSession session;
    private final MigrationEngine engine;
    private final StatusServer api;
    private final StartUp startUp;

    /**
     * Starts one.
     *
     * @param id unique among the executors
     * @throws IllegalStateException if the port is taken
     */
    static ExecutorProcess start(ForeshardConfiguration configuration, String id, Region region) {
        ExecutorProcess process = new ExecutorProcess(configuration, id, region);
        process.supervisor.startOnce("startup", () -> process.startUp.run("http:/" + process.api.address()));
        if (configuration.console().enabled()) {
            process.console.add(ConsoleServer.start(configuration, id, region));
        }
        return process;
    }

    private ExecutorProcess(ForeshardConfiguration configuration, String id, Region region) {
        this.self = ExecutorIdentity.ofThisStart(id, region);
        this.session = new EtcdSession(configuration, self, resources);
        Outbox outbox = resources.add(
                new Outbox(configuration.kafka(), configuration.kafka().clientProperties(region), supervisor));
        this.engine = new MigrationEngine(configuration, session, outbox, resources, supervisor);
        engine.metrics().watch(session.plane().lease());
        this.startUp = new StartUp(configuration, session, engine, outbox, resources, supervisor);
        try {
            this.api = resources.add(new StatusServer(
                            configuration.executor().bindAddress(),
                            configuration.executor().port(),
                            "executor.port (FORESHARD_EXECUTOR_PORT)",
                            engine.metrics()::scrape,
                            supervisor,
                            this::readiness)
                    .withJson(
                            "/migrations",
                            () -> MigrationsJson.of(
                                    id, engine.runner().list(), engine.runner().obstacles(), Instant.now())));
        } catch (IllegalStateException e) {
            resources.close();
            throw e;
        }
        LOG.info("executor {} listens on {}", self.incarnation(), api.address());
    }

    /** Port of the HTTP API. */
    int port() {
        return api.address().getPort();
    }

    /** Whether it takes requests, and may act on them. */
    boolean isReady() {
        return readiness().passes();
    }

    private ProbeResult readiness() {
        return supervisor
                .readiness()
                .require(startUp.takesRequests(), "it is waiting for etcd and Kafka, or is stopping")
                .require(session.plane().lease().isHeld(), "it has no lease in etcd")
                .require(startUp.knowsPolicies(), "the placement policies are not known")
                .require(engine.stores().areProbed(), "the partitions have not been probed yet")
                .expect(!session.controls().inDoubt(), "pauses, holds and drains may be outdated");
    }

    /** Takes no more requests and freezes nothing more, and lets what is being decided come to its end. */
    @Override
    public void drain() throws InterruptedException {
        LOG.info("executor {} stops", self.id());
        engine.throttle().stop();
        startUp.stopTakingWork();
        if (!engine.runner().drain(DRAIN)) {
            LOG.warn("some items are still frozen after {}; another executor continues with them", DRAIN);
        }
    }

    @Override
    public void close() {
        resources.close();
        console.close();
    }
}
