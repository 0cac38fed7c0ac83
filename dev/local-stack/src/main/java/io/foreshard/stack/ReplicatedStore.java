package io.foreshard.stack;

import io.foreshard.servers.PostgresServer;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A PostgreSQL with a synchronous standby behind one address; its server is the primary. One thread at a time. */
final class ReplicatedStore extends Component {

    private final RegionPlan plan;
    private final UnaryOperator<PostgresServer> standbyStarter;
    private @Nullable PostgresServer standby;
    private volatile @Nullable PostgresServer substitute;

    /** @param standbyStarter gets the primary */
    ReplicatedStore(RegionPlan plan, Supplier<PostgresServer> starter, UnaryOperator<PostgresServer> standbyStarter) {
        super("store " + plan.partition(), "postgres", plan.region().name(), starter);
        this.plan = plan;
        this.standbyStarter = standbyStarter;
    }

    @Override
    void start() {
        super.start();
        standby = standbyStarter.apply((PostgresServer) server());
    }

    /** The standby receives nothing more until the next failover. The primary keeps a slot for it, and a substitute acknowledges the commits. */
    void letStandbyLag() {
        PostgresServer primary = (PostgresServer) server();
        PostgresServer lagging = Objects.requireNonNull(standby);
        primary.awaitSynchronousStandby();
        primary.execute("SELECT pg_create_physical_replication_slot('lagging', true);");
        substitute = primary.startStandbyIn(lagging.folder().resolveSibling(plan.partition() + "-substitute"));
        lagging.stop();
    }

    /** The primary dies, the standby takes its place and its address, and the old one comes back as standby. */
    void failOver(ProxyClient proxy) {
        PostgresServer old = (PostgresServer) server();
        PostgresServer next = Objects.requireNonNull(standby);
        old.awaitSynchronousStandby();
        old.kill();
        PostgresServer interim = substitute;
        if (interim != null) {
            substitute = null;
            interim.close();
            next.restart();
        }
        next.promote();
        replaceBy(next);
        standby = old;
        proxy.setTargetPort(plan.partition().name(), next.port());
        old.restartAsStandbyOf(next);
    }

    /** The primary first: it ends only when its standby has everything. */
    @Override
    public void close() {
        super.close();
        Optional.ofNullable(substitute).ifPresent(PostgresServer::close);
        if (standby != null) {
            standby.close();
        }
    }
}
