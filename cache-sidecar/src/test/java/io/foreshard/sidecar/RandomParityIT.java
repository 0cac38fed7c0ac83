package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Random commands and transactions get the same bytes from the sidecar as from a real Redis 7.0. */
@Tag("random")
class RandomParityIT {

    @RegisterExtension
    static final RedisAndSidecar SERVERS = new RedisAndSidecar();

    @Test
    void thousands_of_random_sequences_get_the_same_bytes_in_both_protocols() throws IOException {
        long seed = Long.getLong("foreshard.test.seed", 1);
        Random random = new Random(seed);
        int rounds = Integer.getInteger("foreshard.test.sequences", 4000);
        for (int round = 0; round < rounds; round += 100) {
            try (RawConnection ours = SERVERS.toSidecar();
                    RawConnection theirs = SERVERS.toRedis()) {
                if (random.nextBoolean()) {
                    theirs.call("HELLO", "3");
                    ours.call("HELLO", "3");
                }
                for (int i = 0; i < 100; i++) {
                    comparePipelined(random, "r" + seed, ours, theirs);
                }
            }
        }
    }

    private static void comparePipelined(Random random, String customer, RawConnection ours, RawConnection theirs)
            throws IOException {
        int depth = 1 + random.nextInt(20);
        String[][] calls = new String[depth][];
        ByteArrayOutputStream requests = new ByteArrayOutputStream();
        for (int i = 0; i < depth; i++) {
            calls[i] = RandomCommands.next(random, customer);
            requests.writeBytes(RawConnection.encode(List.of(calls[i])));
        }
        ours.send(requests.toByteArray());
        theirs.send(requests.toByteArray());
        for (String[] call : calls) {
            String expected = theirs.reply();
            String actual = ours.reply();
            if (!ReplyComparison.same(call, actual, expected)) {
                assertEquals(expected, actual, "customer " + customer + ": " + String.join(" ", call));
            }
        }
    }

    @Test
    void random_transactions_get_the_same_bytes() throws IOException {
        long seed = Long.getLong("foreshard.test.seed", 1);
        Random random = new Random(seed);
        try (RawConnection ours = SERVERS.toSidecar();
                RawConnection theirs = SERVERS.toRedis()) {
            for (int round = 0; round < 500; round++) {
                List<String[]> calls = new ArrayList<>();
                calls.add(new String[] {"MULTI"});
                for (int i = random.nextInt(6); i > 0; i--) {
                    calls.add(RandomCommands.definite(random, "t" + seed));
                }
                calls.add(new String[] {"EXEC"});
                calls.add(new String[] {"TTL", "t" + seed + ":k0"});
                for (String[] call : calls) {
                    String expected = theirs.call(call);
                    String actual = ours.call(call);
                    assertTrue(
                            ReplyComparison.same(call, actual, expected),
                            () -> "seed " + seed + ": " + Arrays.deepToString(calls.toArray()) + ": " + expected
                                    + actual);
                }
            }
        }
    }
}
