package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.store.PartitionStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random commands, transactions and scripts get the replies of a real Redis 7.0, while their customer moves between PostgreSQL and Redis. */
@Tag("random")
class MovingParityIT {
    private static final String CUSTOMER = "traveller";
    /** It answers with what each command has answered. An argument is the number of words of the command that follows. */
    private static final String SCRIPT = """
            local replies, at = {}, 1
            while at <= #ARGV do
              replies[#replies + 1] = redis.pcall(unpack(ARGV, at + 1, at + ARGV[at]))
              at = at + ARGV[at] + 1
            end
            return replies""";

    @Test
    void all_replies_agree_while_the_customer_moves() throws Exception {
        long seed = Long.getLong("foreshard.test.seed", 1);
        Random random = new Random(seed);
        AtomicBoolean isOver = new AtomicBoolean();
        try (RealPartitions stores = new RealPartitions();
                ModelSidecar sidecar =
                        WireLane.sidecar(stores.partitions, "30s", PartitionStore::apply, store -> store);
                RawConnection ours = new RawConnection(sidecar.port());
                RawConnection theirs = new RawConnection(stores.plain.port());
                ExecutorService mover = Executors.newSingleThreadExecutor()) {
            ours.call("READWRITE");
            Future<Integer> moves = mover.submit(() -> {
                int done = 0;
                for (; !isOver.get(); done++) {
                    sidecar.moveCustomer(CUSTOMER, 1_000L + done);
                    TimeUnit.MILLISECONDS.sleep(300);
                }
                return done;
            });
            try {
                for (int round = 0; round < Integer.getInteger("foreshard.test.sequences", 3_000); round++) {
                    compare(next(random), ours, theirs, "seed " + seed + ", round " + round);
                }
            } finally {
                isOver.set(true);
            }
            assertTrue(moves.get() >= 4, "moves");
        }
    }

    private static List<List<String>> next(Random random) {
        List<List<String>> calls = new ArrayList<>();
        int kind = random.nextInt(20);
        for (int i = random.nextInt(5); i >= 0; i--) {
            calls.add(List.of(
                    kind < 8
                            ? RandomCommands.definite(random, CUSTOMER)
                            : RandomCommands.ofOneCustomer(random, CUSTOMER)));
        }
        if (kind < 3) {
            List<String> script = new ArrayList<>(List.of("EVAL", SCRIPT, "1", CUSTOMER + ":k0"));
            calls.forEach(call -> {
                script.add(Integer.toString(call.size()));
                script.addAll(call);
            });
            calls.clear();
            calls.add(script);
        } else if (kind < 8) {
            calls.addFirst(List.of("MULTI"));
            calls.add(List.of("EXEC"));
        }
        if (kind == 7) {
            calls.addFirst(List.of(RandomCommands.definite(random, CUSTOMER)));
        }
        if (kind == 19) {
            calls.add(RandomCommands.large(random, CUSTOMER));
        }
        return calls;
    }

    private static void compare(List<List<String>> calls, RawConnection ours, RawConnection theirs, String where)
            throws IOException {
        List<String> expected = theirs.pipeline(calls);
        List<String> actual = ours.pipeline(calls);
        for (int i = 0; i < calls.size(); i++) {
            if (!ReplyComparison.same(calls.get(i).toArray(String[]::new), actual.get(i), expected.get(i))) {
                assertEquals(expected.get(i), actual.get(i), where + ", command " + i + " of " + calls);
            }
        }
    }
}
