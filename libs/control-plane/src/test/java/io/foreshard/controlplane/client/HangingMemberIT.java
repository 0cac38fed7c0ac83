package io.foreshard.controlplane.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three members, one of which is stopped by SIGSTOP: its connections stay open and nothing answers. */
@Tag("release")
class HangingMemberIT {

    private static final int CALLS = 60;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(8);

    @Test
    void delays_only_changes_that_were_sent_to_it() throws Exception {
        try (ThreeMembers cluster = new ThreeMembers()) {
            EtcdOptions options = cluster.options().withCallTimeout(CALL_TIMEOUT);
            try (EtcdClient client = EtcdClient.connect(options)) {
                for (int i = 0; i < 10; i++) {
                    Fixtures.now(change(client, i)); // connected to all
                }
                cluster.member(2).pause();
                TimeUnit.SECONDS.sleep(3); // if it led, another one does now
                List<CompletableFuture<?>> changes = new ArrayList<>();
                List<CompletableFuture<?>> reads = new ArrayList<>();
                for (int i = 0; i < CALLS; i++) {
                    changes.add(change(client, i));
                    reads.add(client.get("/foreshard/" + i, GetOption.DEFAULT));
                }
                TimeUnit.SECONDS.sleep(4);
                long changed = answered(changes);
                assertTrue(changed >= CALLS / 2, changed + " of " + CALLS + " changes are answered");
                long open = changes.stream().filter(change -> !change.isDone()).count();
                assertEquals(0, open, "changes that still wait for the member that hangs");
                long read = answered(reads);
                assertTrue(read >= CALLS * 9 / 10, read + " of " + CALLS + " reads are answered");
                cluster.member(2).resume();
            }
        }
    }

    private static CompletableFuture<?> change(EtcdClient client, int i) {
        return client.transact(
                "a change",
                List.of(),
                List.of(Op.put(EtcdKeys.bytes("/foreshard/" + i), EtcdKeys.bytes("x"), PutOption.DEFAULT)),
                List.of());
    }

    private static long answered(List<CompletableFuture<?>> calls) {
        return calls.stream()
                .filter(call -> call.isDone() && !call.isCompletedExceptionally())
                .count();
    }
}
