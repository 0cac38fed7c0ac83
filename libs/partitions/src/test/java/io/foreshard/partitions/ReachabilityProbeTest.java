package io.foreshard.partitions;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import io.foreshard.servers.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReachabilityProbeTest {

    private static final PartitionId PARTITION = new PartitionId("eu-1");

    private long nanos;
    private final Reachability reachability = new Reachability(PARTITION);
    private final ReachabilityProbe probe = new ReachabilityProbe(PARTITION, reachability, () -> nanos);

    private void failPings(int count, int secondsEach, Code code) {
        for (int i = 0; i < count; i++) {
            probe.ping(() -> {
                nanos += TimeUnit.SECONDS.toNanos(secondsEach);
                throw new StoreException(code, "caused by the test", null);
            });
        }
    }

    @Test
    void two_timeouts_end_the_waiting_reads_and_one_answer_ends_the_outage() {
        CompletableFuture<String> waiting = reachability.whileUp(CompletableFuture::new);
        failPings(2, 3, Code.UNREACHABLE);
        assertTrue(waiting.isCompletedExceptionally());
        assertThrows(StoreException.class, reachability::requireUp);

        probe.ping(() -> {});
        assertFalse(reachability.isDown());
    }

    @Test
    void a_quick_restart_is_no_outage() {
        failPings(4, 1, Code.UNREACHABLE);
        assertFalse(reachability.isDown());
    }

    @Test
    void the_pause_of_an_idle_probe_does_not_make_a_quick_restart_an_outage() {
        probe.ping(() -> {});
        nanos += TimeUnit.SECONDS.toNanos(2);
        failPings(4, 1, Code.UNREACHABLE);

        assertFalse(reachability.isDown());
    }

    @Test
    void a_request_is_late_at_the_second_look_unless_the_partition_has_answered() {
        var _ = reachability.whileUp(CompletableFuture::new);
        assertFalse(reachability.lookForLateRequest());
        assertTrue(reachability.lookForLateRequest());
        assertFalse(reachability.lookForLateRequest());

        assertFalse(reachability.request(reachability::lookForLateRequest));
        assertFalse(reachability.lookForLateRequest());
    }

    @Test
    void late_requests_bring_the_pings_of_an_idle_probe_forward() {
        List<Long> pingNanos = new CopyOnWriteArrayList<>();
        Await soon = Await.atMost(Duration.ofSeconds(30));
        try (Resources resources = new Resources()) {
            var supervisor = new Supervisor(resources, Ticker.SYSTEM, List.of());
            probe.startTasks(supervisor, () -> pingNanos.add(System.nanoTime()), () -> {});
            soon.until("the pause has grown to 1.6 s", () -> pingNanos.size() >= 4);

            soon.until("a shorter pause", () -> {
                var _ = reachability.whileUp(CompletableFuture::new);
                int last = pingNanos.size() - 1;
                return pingNanos.get(last) - pingNanos.get(last - 1) < TimeUnit.SECONDS.toNanos(1);
            });
        }
    }

    @Test
    void one_failure_after_a_long_pause_is_no_outage() {
        failPings(1, 60, Code.UNREACHABLE);
        assertFalse(reachability.isDown());
    }

    @Test
    void a_server_that_refuses_work_is_not_down() {
        failPings(10, 3, Code.OVERLOADED);
        assertFalse(reachability.isDown());
    }

    @Test
    void a_refused_ping_is_not_repeated_at_once() {
        failPings(1, 3, Code.BROKEN);
        probe.ping(() -> fail("it was repeated"));
    }

    @Test
    void a_store_that_answers_only_its_pool_is_up() {
        failPings(2, 3, Code.UNREACHABLE);
        probe.crossCheck(reachability::requireUp);
        assertFalse(reachability.isDown());
    }
}
