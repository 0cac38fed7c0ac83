package io.foreshard.flink.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.flink.TestCustomers;
import io.foreshard.schemas.ItemStanding;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.QueryKind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A poller in America asks for a path without an item, while the customer lives in Europe. */
class NamedItemsHarnessTest {

    private static final Map<String, Object> WITH_ITEMS =
            Map.of("accessLogs.customer", "user", "accessLogs.item", "sku");
    private static final ItemId CART = new ItemId(TestCustomers.treated("team"), "cart");
    private static final ItemId WHOLE = new ItemId(CART.customerId(), ItemId.WHOLE_CUSTOMER);

    private static List<String> movedByPoller(PlacementHarness harness) throws Exception {
        harness.reach(PlacementHarness.MIDNIGHT.plusSeconds(601))
                .give(QueriesHarnessTest.run(WHOLE, "us-east", PlacementHarness.MIDNIGHT.plusSeconds(600), 64));
        return harness.requests().stream().map(MigrationRequest::getItemId).toList();
    }

    @Test
    void anItemWithAccessesOfItsOwnKeepsItsCustomerInPlace() throws Exception {
        try (PlacementHarness harness = QueriesHarnessTest.usedAtHome(WITH_ITEMS, CART)) {
            assertEquals(List.of(), movedByPoller(harness));
            ItemStanding whole = harness.ask(QueryKind.EXPLAIN, CART.customerId())
                    .getPlacements()
                    .get(0);
            assertEquals("NAMED_ITEMS", whole.getCause());
        }
    }

    @Test
    void aCustomerWithoutSuchItemsMoves() throws Exception {
        try (PlacementHarness harness = QueriesHarnessTest.usedAtHome(WITH_ITEMS, WHOLE)) {
            assertEquals(List.of("*"), movedByPoller(harness));
        }
    }

    @Test
    void aMappingThatNamesNoItemMovesTheWholeCustomer() throws Exception {
        try (PlacementHarness harness = QueriesHarnessTest.usedAtHome(Map.of("accessLogs.customer", "user"), CART)) {
            assertEquals(List.of("*"), movedByPoller(harness));
        }
    }
}
