package io.foreshard.simulation;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.RemovalContractTest;
import java.time.Duration;
import java.time.InstantSource;

/** The model forgets as the real stores do. */
class ModelForgettingTest extends RemovalContractTest {

    private final PartitionStore here = open(HERE);
    private final PartitionStore there = open(THERE);

    private static PartitionStore open(PartitionId id) {
        PartitionStore store = new ModelPartitionStore(id, InstantSource.system(), Duration.ofMinutes(1));
        store.initialize(RULE);
        return store;
    }

    @Override
    public PartitionStore here() {
        return here;
    }

    @Override
    public PartitionStore there() {
        return there;
    }
}
