package io.foreshard.whatif;

import io.foreshard.core.Home;
import io.foreshard.core.mobility.RunSamples;
import io.foreshard.core.placement.CustomerKeys;
import io.foreshard.core.placement.CustomerPlacement;
import io.foreshard.core.placement.ItemPlacement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What analyzer and planner know of one customer in a {@link Replay}. Its first home is that of its first item. Not thread-safe. */
final class ReplayedCustomer implements CustomerKeys {

    final List<ItemPlacement> keys = new ArrayList<>();
    final RunSamples samples = new RunSamples(0);
    Home home;

    @Nullable
    CustomerPlacement placement;

    ReplayedCustomer(Home home) {
        this.home = home;
    }

    boolean mayMoveAsWhole() {
        return keys.size() >= MIN_COUNT;
    }

    @Override
    public int count() {
        return keys.size();
    }

    @Override
    public List<ItemPlacement> sample() {
        return keys.subList(0, Math.min(keys.size(), MAX_SAMPLE));
    }
}
