package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.members.Election;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.servers.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** An executor that cannot do the leader's work must not keep it from one that can. */
class LeaderElectionIT {

    private static final Await SOON = Await.atMost(Duration.ofSeconds(60));

    private final Set<String> fit = ConcurrentHashMap.newKeySet();
    private volatile String lastWorker = "";

    @Test
    void the_leaders_work_goes_to_the_executor_that_can_do_it() throws Exception {
        try (TestServers servers = new TestServers();
                Resources resources = new Resources()) {
            // The lease outlasts the test, so that only a resignation can free the election.
            var document = servers.document().set("executor.leaseTimeToLive", Duration.ofMinutes(5));
            ForeshardConfiguration configuration = document.toConfiguration(Map.of());
            fit.add("executor-1");
            Election election = start("executor-1", configuration, resources);
            SOON.until("the first leader's work", () -> lastWorker.equals("executor-1"));
            fit.add("executor-2");
            var _ = start("executor-2", configuration, resources);

            fit.remove("executor-1");

            SOON.until("the successor's work", () -> lastWorker.equals("executor-2"));
            assertEquals(Optional.of("executor-2"), election.leader());
            assertEquals(OptionalLong.empty(), election.term());
        }
    }

    private Election start(String id, ForeshardConfiguration configuration, Resources resources) {
        var session = new EtcdSession(configuration, ExecutorIdentity.ofThisStart(id, TestServers.EU), resources);
        SOON.until("the lease", resources.add(session.plane().lease()).startInBackground()::isHeld);
        Supervisor supervisor = new Supervisor(resources, Ticker.SYSTEM, List.of());
        supervisor.start(new Candidacy(() -> fit.contains(id), () -> 2, Ticker.SYSTEM).task(session.election()));
        supervisor.start(
                Task.every("work", Duration.ofMillis(50), () -> lastWorker = id).whileLeading(session.election()));
        return session.election();
    }
}
