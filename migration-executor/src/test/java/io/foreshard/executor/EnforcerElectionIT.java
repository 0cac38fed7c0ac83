package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.members.Election;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.executor.residency.Destinations;
import io.foreshard.executor.residency.MandatoryMigrations;
import io.foreshard.executor.residency.PolicyEnforcer;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import io.foreshard.servers.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** An executor that cannot read the policies must not keep their enforcement from one that can. */
class EnforcerElectionIT {

    private static final Await SOON = Await.atMost(Duration.ofSeconds(60));

    private final AtomicInteger looks = new AtomicInteger();
    private volatile boolean known;

    @Test
    void an_executor_is_the_enforcer_only_while_it_knows_the_policies() throws Exception {
        try (TestServers servers = new TestServers();
                Resources resources = new Resources()) {
            // The lease outlasts the test, so that only a resignation can free the election.
            var document = servers.document().set("executor.leaseTimeToLive", Duration.ofMinutes(1));
            Election election = startEnforcer(document.toConfiguration(Map.of()), resources);
            SOON.until("two rounds", () -> looks.get() > 2);
            assertEquals(Optional.empty(), election.leader());
            known = true;
            SOON.until("its election", () -> election.leader().isPresent());
            known = false;
            SOON.until("its resignation", () -> election.leader().isEmpty());
        }
    }

    private Election startEnforcer(ForeshardConfiguration configuration, Resources resources) {
        Supervisor supervisor = new Supervisor(resources, Ticker.SYSTEM, List.of());
        var session =
                new EtcdSession(configuration, ExecutorIdentity.ofThisStart("executor-1", TestServers.EU), resources);
        Outbox outbox = resources.add(
                new Outbox(configuration.kafka(), configuration.kafka().clientProperties(TestServers.EU), supervisor));
        var engine = new MigrationEngine(configuration, session, outbox, resources, supervisor);
        SOON.until("the lease", session.plane().lease().startInBackground()::isHeld);
        Election election = new Election(
                session.client(),
                session.plane().lease(),
                PolicyEnforcer.ELECTION,
                session.self().id());
        var policies = new PolicyEnforcer.Policies(this::policies, item -> Optional.empty());
        var enforcer = new PolicyEnforcer(
                new Destinations(configuration, engine.stores(), () -> session.controls(), policies),
                session.client(),
                EnforcerElectionIT::noMigrations,
                engine.sweeper(),
                engine.metrics(),
                election,
                Ticker.SYSTEM);
        supervisor.start(enforcer.task());
        return election;
    }

    private Optional<Set<OperatorPolicy>> policies() {
        looks.incrementAndGet();
        return known ? Optional.of(Set.of()) : Optional.empty();
    }

    private static MandatoryMigrations noMigrations() {
        throw new AssertionError("nothing has to move without a policy");
    }
}
