package io.foreshard.executor.intake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.migration.Trigger;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.RequestPurpose;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class IncomingRequestTest {

    private static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");
    private static final TimeScale SCALE = new TimeScale(NOW, NOW, 1);
    private static final ItemId CART = new ItemId("anna", "cart");
    private static final Home HOME = new Home(new PartitionId("eu-1"), 3);
    private static final PartitionId TARGET = new PartitionId("us-1");

    private final MoveRequests requests = new MoveRequests(SCALE, () -> NOW, Duration.ofMinutes(1));

    private static IncomingRequest received(MigrationRequest request) {
        return new IncomingRequest(
                new TopicPartition("migration-requests", 0),
                0,
                CART,
                HOME.partition(),
                TARGET,
                request,
                NOW,
                Optional.empty());
    }

    /** The symbols are those under which release 0.3 requests these moves. */
    @ParameterizedTest
    @CsvSource({
        "POLICY, POLICY, true",
        "EVACUATION, POLICY, true",
        "SIGN_UP, POLICY, true",
        "CAPACITY, OPERATOR, false",
        "OPERATOR, OPERATOR, false"
    })
    void aMoveIsRecordedUnderItsTrueTriggerAndRequestedAsEarlierExecutorsExpect(
            Trigger trigger, RequestTrigger symbol, boolean waits) {
        MigrationRequest request = requests.of(trigger, CART, HOME, TARGET, "").build();

        assertEquals(symbol, request.getTrigger());
        assertEquals(
                trigger.name(),
                received(request).toRecord("executor-1.a", SCALE, NOW).origin().trigger());
        assertEquals(waits, received(request).isPatient());
    }

    @ParameterizedTest
    @EnumSource(Trigger.class)
    void everyTriggerCanBeRequested(Trigger trigger) {
        assertEquals(
                trigger,
                MoveRequests.triggerOf(
                        requests.of(trigger, CART, HOME, TARGET, "").build()));
    }

    @Test
    void aPurposeGivesNoPermission() {
        IncomingRequest incoming = received(requests.of(Trigger.SCORE, CART, HOME, TARGET, "")
                .setPurpose(RequestPurpose.EVACUATION)
                .build());

        assertEquals(
                "SCORE", incoming.toRecord("executor-1.a", SCALE, NOW).origin().trigger());
        assertFalse(incoming.isPatient());
    }
}
