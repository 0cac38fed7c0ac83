package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands over several keys of one customer, when the keys are apart, move, or are in demand. */
class SeveralKeysIT {
    private static final ItemId CHECKING = new ItemId("a", "checking");
    private static final ItemId SAVINGS = new ItemId("a", "savings");
    private static final String TRANSFER = "redis.call('decrby', KEYS[1], 10) return redis.call('incrby', KEYS[2], 10)";

    private static ModelSidecar sidecar(String freezeWait, int distanceMillis) {
        return new ModelSidecar(
                List.of(ModelSidecar.EU_1),
                Map.of(
                        "sidecar.freezeWaitBound",
                        freezeWait,
                        "sidecar.requestTimeout",
                        "30s",
                        "sidecar.boundedKeys",
                        List.of()),
                distanceMillis);
    }

    private static List<List<String>> commands(String text) {
        return Arrays.stream(text.split(";", -1))
                .map(command -> Arrays.stream(command.split(" ", -1))
                        .map(word -> word.equals("TRANSFER") ? TRANSFER : word)
                        .toList())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MSET a:checking 90 a:savings 10",
                "MULTI;DECRBY a:checking 10;INCRBY a:savings 10;EXEC",
                "WATCH a:checking a:savings;MULTI;SET a:checking 90;SET a:savings 10;EXEC",
                "EVAL TRANSFER 2 a:checking a:savings"
            })
    void keys_that_are_apart_are_written_only_once_they_are_gathered(String transfer) throws IOException {
        try (ModelSidecar sidecar = sidecar("500ms", 0);
                RawConnection client = new RawConnection(sidecar.port())) {
            client.call("MSET", "a:checking", "100", "a:savings", "0");
            sidecar.move(SAVINGS, 2);

            String refusal = client.pipeline(commands(transfer)).getLast();
            assertTrue(refusal.startsWith("-TRYAGAIN"), refusal);
            assertEquals("*2\r\n$3\r\n100\r\n$1\r\n0\r\n", client.call("MGET", "a:checking", "a:savings"));

            AtomicBoolean isGathered = new AtomicBoolean();
            sidecar.homes.jointHomes().gatherBy((_, _) -> {
                if (!isGathered.getAndSet(true)) {
                    sidecar.move(SAVINGS, 3);
                }
                return true;
            });
            client.pipeline(commands(transfer));
            assertEquals("*2\r\n$2\r\n90\r\n$2\r\n10\r\n", client.call("MGET", "a:checking", "a:savings"));
        }
    }

    @Test
    void a_command_writes_no_key_while_one_of_them_is_frozen() throws IOException {
        try (ModelSidecar sidecar = sidecar("100ms", 0);
                RawConnection client = new RawConnection(sidecar.port())) {
            client.call("MSET", "a:checking", "100", "a:savings", "0");
            sidecar.freeze(CHECKING);

            for (String text : List.of(
                    "MSET a:savings 1 a:checking 1", "DEL a:savings a:checking", "RENAME a:savings a:checking")) {
                String reply = client.pipeline(commands(text)).getFirst();
                assertTrue(reply.startsWith("-TRYAGAIN"), reply);
                assertEquals("$1\r\n0\r\n", client.call("GET", "a:savings"));
            }
        }
    }

    @Test
    void a_distant_region_gets_its_turn_at_a_key_that_its_home_keeps_changing() throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        try (ModelSidecar distant = sidecar("30s", 40);
                ModelSidecar home =
                        distant.with(Map.of("sidecar.freezeWaitBound", "30s", "sidecar.requestTimeout", "30s"));
                RawConnection far = new RawConnection(distant.port());
                RawConnection near = new RawConnection(home.port());
                ExecutorService thread = Executors.newSingleThreadExecutor()) {
            near.call("RPUSH", "a:queue", "first");
            Future<Integer> pushed = thread.submit(() -> {
                int count = 1;
                for (; !isOver.get(); count++) {
                    assertTrue(near.call("RPUSH", "a:queue", "near").startsWith(":"));
                    TimeUnit.MILLISECONDS.sleep(1);
                }
                return count;
            });
            try {
                for (int i = 0; i < 5; i++) {
                    String reply = far.call("RPUSH", "a:queue", "far");
                    assertTrue(reply.startsWith(":"), reply);
                }
            } finally {
                isOver.set(true);
            }
            assertEquals(":" + (pushed.get() + 5) + "\r\n", near.call("LLEN", "a:queue"));
        }
    }
}
