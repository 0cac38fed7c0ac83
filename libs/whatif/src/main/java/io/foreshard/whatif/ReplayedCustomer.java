package io.foreshard.whatif;

import io.foreshard.analysis.CustomerContext;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.mobility.RunSamples;
import io.foreshard.core.placement.CustomerKeys;
import io.foreshard.core.placement.CustomerPlacement;
import io.foreshard.core.placement.ItemPlacement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What analyzer and planner know of one customer in a {@link Replay}. Its first home is that of its first item. Not thread-safe. */
final class ReplayedCustomer implements CustomerKeys {

    final List<ReplayedItem> items = new ArrayList<>(1);

    /** The items that the planner remembers. */
    final Map<ItemId, ItemPlacement> keys = new LinkedHashMap<>(2);

    private final RunSamples samples = new RunSamples(0);
    Home home;

    @Nullable
    CustomerPlacement placement;

    ReplayedCustomer(Home home) {
        this.home = home;
    }

    /** Returns what the analyzer needs of a customer that may move as a whole, or empty if it has too few keys. */
    Optional<CustomerContext> context() {
        return keys.size() < MIN_COUNT ? Optional.empty() : Optional.of(new CustomerContext(home, samples));
    }

    @Override
    public int count() {
        return keys.size();
    }

    @Override
    public List<ItemPlacement> sample() {
        return keys.values().stream().limit(MAX_SAMPLE).toList();
    }
}
