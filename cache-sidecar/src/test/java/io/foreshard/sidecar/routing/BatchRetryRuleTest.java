package io.foreshard.sidecar.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.OperationId;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.simulation.ModelPartitionStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BatchRetryRuleTest {

    private static final PartitionId HOME = new PartitionId("eu-1");

    private static Bytes bytes(Random random) {
        return Bytes.utf8(List.of("1", "-7", "word", "9223372036854775800", "").get(random.nextInt(5)));
    }

    private static Mutation any(Random random) {
        Bytes field = Bytes.utf8("f" + random.nextInt(3));
        long delta = List.of(1L, -1L, 0L, 3L << 61, -(3L << 61)).get(random.nextInt(5));
        Condition condition = List.of(Condition.ALWAYS, Condition.IF_ABSENT, Condition.IF_PRESENT)
                .get(random.nextInt(3));
        Expiry expiry = List.of(new Expiry.Never(), new Expiry.Keep(), new Expiry.At(1), new Expiry.After(100_000))
                .get(random.nextInt(4));
        return switch (random.nextInt(8)) {
            case 0 -> new Mutation.Put(new StringValue(bytes(random)), expiry, condition, random.nextBoolean());
            case 1 -> new Mutation.Delete(random.nextBoolean());
            case 2 -> new Mutation.Add(delta);
            case 3 -> new Mutation.Append(bytes(random));
            case 4 -> new Mutation.Expire(expiry, random.nextBoolean());
            case 5 -> new Mutation.HashPut(Map.of(field, bytes(random)), random.nextBoolean());
            case 6 -> new Mutation.HashRemove(Set.of(field));
            default -> new Mutation.HashAdd(field, delta);
        };
    }

    private static Write write(ItemId item, Mutation mutation) {
        return new Write(item, 1, OperationId.of(UUID.randomUUID()), mutation);
    }

    private static Optional<ItemValue> valueIn(ModelPartitionStore store, ItemId item) {
        return store.inspect(item).snapshot().flatMap(ItemSnapshot::value);
    }

    /** Its answer was lost, and it is sent again as it was. */
    @Test
    void a_batch_that_is_done_twice_leaves_what_it_left_the_first_time() {
        ModelPartitionStore store =
                new ModelPartitionStore(HOME, InstantSource.fixed(Instant.now()), Duration.ofMinutes(1));
        store.initialize(new DefaultRule(List.of(HOME), 1));
        int shared = 0;
        for (int seed = 0; seed < 30_000; seed++) {
            Random random = new Random(seed);
            ItemId item = new ItemId("c" + seed, "i");
            store.apply(List.of(write(item, any(random)), write(item, any(random))));
            List<Write> batch = new ArrayList<>(List.of(write(item, any(random))));
            for (int i = 0; i < 30; i++) {
                Mutation next = any(random);
                if (BatchRetryRule.isSafe(batch.getLast().mutation(), next)) {
                    batch.add(write(item, next));
                }
            }
            store.apply(batch);
            Optional<ItemValue> first = valueIn(store, item);
            store.apply(batch);
            assertEquals(first, valueIn(store, item), "seed " + seed + ": " + batch);
            shared += batch.size() > 1 ? 1 : 0;
        }
        assertTrue(shared > 10_000, shared + " batches of several writes");
    }

    @Test
    void a_condition_may_be_met_the_second_time() {
        Mutation setnx = new Mutation.Put(new StringValue(Bytes.EMPTY), new Expiry.Never(), Condition.IF_ABSENT, false);
        assertFalse(BatchRetryRule.isSafe(setnx, new Mutation.Delete(false)));
        assertFalse(BatchRetryRule.isSafe(setnx, setnx));
    }

    /** It may have waited in its store until its time was over, and had no effect. */
    @Test
    void a_short_time_to_live_may_begin_the_second_time() {
        StringValue value = new StringValue(Bytes.EMPTY);
        Mutation set = new Mutation.Put(value, new Expiry.Never(), Condition.ALWAYS, false);
        assertFalse(BatchRetryRule.isSafe(new Mutation.Put(value, new Expiry.After(20), Condition.ALWAYS, false), set));
        assertTrue(
                BatchRetryRule.isSafe(new Mutation.Put(value, new Expiry.After(60_000), Condition.ALWAYS, false), set));
    }
}
