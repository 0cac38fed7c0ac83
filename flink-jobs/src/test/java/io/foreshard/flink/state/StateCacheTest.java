package io.foreshard.flink.state;

import static org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo.INT_PRIMITIVE_ARRAY_TYPE_INFO;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.foreshard.flink.StateTraffic;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.checkpoint.CheckpointOptions;
import org.apache.flink.runtime.state.StateBackend;
import org.apache.flink.runtime.state.hashmap.HashMapStateBackend;
import org.apache.flink.runtime.state.memory.MemCheckpointStreamFactory;
import org.apache.flink.state.rocksdb.EmbeddedRocksDBStateBackend;
import org.apache.flink.streaming.api.operators.OperatorSnapshotFutures;
import org.apache.flink.streaming.api.operators.StreamMap;
import org.apache.flink.streaming.util.KeyedOneInputStreamOperatorTestHarness;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StateCacheTest {

    private static final int CAPACITY = 8;

    private final StreamMap<String, String> operator = new StreamMap<>(value -> value);
    private KeyedOneInputStreamOperatorTestHarness<String, String, String> harness;
    private StateCache cache;
    private CachedMapState<Integer, int[]> map;
    private CachedValueState<int[]> single;

    private void open(StateBackend backend) throws Exception {
        harness = new KeyedOneInputStreamOperatorTestHarness<>(operator, value -> value, Types.STRING);
        harness.setStateBackend(backend);
        harness.open();
        cache = new StateCache(operator.getRuntimeContext(), CAPACITY);
        map = cache.mapState(new MapStateDescriptor<>("map", Types.INT, INT_PRIMITIVE_ARRAY_TYPE_INFO));
        single = cache.valueState(new ValueStateDescriptor<>("single", INT_PRIMITIVE_ARRAY_TYPE_INFO));
        select("ann");
    }

    private void select(String customer) {
        operator.setCurrentKey(customer);
        cache.setCurrentKey(customer);
    }

    @AfterEach
    void close() throws Exception {
        harness.close();
    }

    @Test
    void aMapAnswersAsAPlainMapPerCustomerWould() throws Exception {
        open(new EmbeddedRocksDBStateBackend());
        Map<String, Map<Integer, int[]>> expected = new HashMap<>();
        SplittableRandom random = new SplittableRandom(78);
        for (int step = 0; step < 2_000; step++) {
            String customer = "customer" + random.nextInt(3);
            select(customer);
            Map<Integer, int[]> plain = expected.computeIfAbsent(customer, _ -> new HashMap<>());
            changeBoth(plain, random);
            int key = random.nextInt(CAPACITY);
            assertArrayEquals(plain.get(key), map.get(key), "step " + step);
        }
    }

    private void changeBoth(Map<Integer, int[]> plain, SplittableRandom random) throws Exception {
        int key = random.nextInt(CAPACITY);
        int choice = random.nextInt(20);
        if (choice == 0) {
            plain.clear();
            map.clear();
        } else if (choice < 5) {
            plain.remove(key);
            map.remove(key);
        } else {
            int[] value = {random.nextInt()};
            plain.put(key, value);
            map.put(key, value.clone());
        }
    }

    @Test
    void aRepeatedReadDoesNotReachRocksDb() throws Exception {
        StateTraffic traffic = new StateTraffic();
        open(traffic.backend());
        single.update(new int[] {1});
        assertArrayEquals(new int[] {1}, single.value());
        single.update(new int[] {2});

        long before = traffic.bytes();
        assertArrayEquals(new int[] {2}, single.value());
        assertEquals(before, traffic.bytes());
        single.clear();
        assertNull(single.value());
    }

    @Test
    void onTheHeapAReadDuringACheckpointGetsACopy() throws Exception {
        open(new HashMapStateBackend());
        single.update(new int[] {1});
        int[] inCheckpoint = single.value();

        OperatorSnapshotFutures unfinished = operator.snapshotState(
                1, 1, CheckpointOptions.forCheckpointWithDefaultLocation(), new MemCheckpointStreamFactory(1 << 20));

        assertNotSame(inCheckpoint, single.value());
        unfinished.cancel();
    }
}
