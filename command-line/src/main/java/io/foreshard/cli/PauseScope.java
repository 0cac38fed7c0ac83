package io.foreshard.cli;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.runtime.VisibleText;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** What a pause applies to: everything, unless a region or an item is named. */
final class PauseScope {

    @Option(names = "--region", paramLabel = "REGION", description = "Only migrations from or to this region")
    private String region = "";

    @Option(names = "--item", paramLabel = "CUSTOMER:ITEM", description = "Only this item")
    private String item = "";

    void apply(Deployment deployment, Consumer<Region> ofRegion, Consumer<ItemId> ofItem, Runnable ofEverything) {
        if (!region.isEmpty()) {
            ofRegion.accept(deployment.knownRegion(region));
        }
        if (!item.isEmpty()) {
            ofItem.accept(ItemId.parse(item));
        }
        if (region.isEmpty() && item.isEmpty()) {
            ofEverything.run();
        }
    }

    @Override
    public String toString() {
        String named = Stream.of(region, item)
                .filter(name -> !name.isEmpty())
                .map(VisibleText::of)
                .collect(Collectors.joining(" and "));
        return named.isEmpty() ? "everything" : named;
    }
}
