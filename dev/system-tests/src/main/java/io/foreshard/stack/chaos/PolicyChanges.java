package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.chaos.Violation.Kind;
import io.foreshard.stack.shop.ShopCustomer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that a policy is obeyed once {@code foreshard policy set} has succeeded. Each round restricts customers that do not exist yet, and immediately creates
 * them from all regions. A sidecar may refuse such a write, but no value may appear in a forbidden store or cache. For one thread.
 */
final class PolicyChanges implements AutoCloseable {

    private static final String POLICY = "travellers";
    private static final int CUSTOMERS_PER_REGION = 2;

    private final Operator operator;
    private final OpenRegions regions;
    private final List<ForeshardDataSource> shops;
    private final List<SidecarConnection> sidecars;
    private final Map<Region, ForbiddenPlaces> forbiddenByAllowed = new HashMap<>();
    private int round;
    private int checked;
    private boolean blocksEvacuation;

    /** @param shops one per region, or none in a run without tables */
    PolicyChanges(LocalStack stack, Operator operator, OpenRegions regions, List<ForeshardDataSource> shops) {
        this.operator = operator;
        this.regions = regions;
        this.shops = shops;
        this.sidecars = operator.connect("traveller", false);
        for (Region allowed : stack.configuration().regions()) {
            forbiddenByAllowed.put(allowed, ForbiddenPlaces.outside(stack.configuration(), allowed));
        }
    }

    void changeOnce() throws InterruptedException {
        String prefix = "traveller." + round + ".";
        regions.change(round, allowed -> {
            blocksEvacuation = allowed.equals(regions.leaving());
            String lifted = "--exempt-from=" + POLICY + "," + Residency.POLICY;
            if (operator.run(
                    "policy", "set", POLICY, "--customers", prefix + "*", "--regions", allowed.name(), lifted)) {
                createAndCheck(prefix, allowed);
            }
        });
        round++;
    }

    private void createAndCheck(String prefix, Region allowed) throws InterruptedException {
        List<ItemId> items = new ArrayList<>();
        boolean anyStored = false;
        for (int number = 0; number < CUSTOMERS_PER_REGION * sidecars.size(); number++) {
            ItemId item = new ItemId(prefix + number, "profile");
            items.add(item);
            if (sidecars.get(number % sidecars.size()).append(item, "personal;").isPresent()) {
                anyStored = true;
                // A read fills the caches of a sidecar that does not know the policy.
                sidecars.forEach(sidecar -> sidecar.read(item));
            }
        }
        for (int number = 0; number < shops.size(); number++) {
            ShopCustomer customer = new ShopCustomer(prefix + number, shops.get(number));
            items.add(customer.item());
            // Without a sign-up, only the fence keeps the row out of a forbidden partition.
            boolean signsUp = (round / 2 + number) % 2 == 0;
            anyStored |= customer.open(signsUp).isPresent();
        }
        Objects.requireNonNull(forbiddenByAllowed.get(allowed))
                .findInAll(items, ForbiddenPlaces.ANY_CONTENT)
                .forEach((item, place) -> operator.note(
                        Kind.MISPLACED, item.key(), "created after a policy allowed only " + allowed + ": " + place));
        checked += anyStored ? 1 : 0;
    }

    /** Whether a change was checked, and the policy can stay as it is without holding up the evacuation. */
    boolean mayEnd() {
        return checked > 0 && !blocksEvacuation;
    }

    /** The number of changes after which a write was acknowledged and looked for. */
    int checked() {
        return checked;
    }

    @Override
    public void close() {
        sidecars.forEach(SidecarConnection::close);
        forbiddenByAllowed.values().forEach(ForbiddenPlaces::close);
    }
}
