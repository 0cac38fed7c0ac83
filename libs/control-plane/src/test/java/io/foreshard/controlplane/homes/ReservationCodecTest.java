package io.foreshard.controlplane.homes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.homes.CustomerView;
import io.foreshard.core.homes.HomeEffect;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** During an upgrade, released processes complete the reservations that this code writes. */
class ReservationCodecTest {

    @Test
    void an_assignment_is_written_in_its_released_form() {
        assertEquals("{\"v\":1,\"home\":\"eu-1\",\"base\":1000}", encoded(Optional.empty()));
    }

    @Test
    void a_handover_is_written_in_its_released_form() {
        assertEquals(
                "{\"v\":1,\"handover\":\"move\",\"from\":\"us-1\",\"fromEpoch\":2,\"to\":\"eu-1\",\"base\":1000}",
                encoded(Optional.of("move")));
    }

    private static String encoded(Optional<String> handover) {
        Home present = new Home(new PartitionId("us-1"), 2);
        var view = new CustomerView(
                "anna", present, 0, false, new CustomerView.EpochOffset(1_000, 1), 0, Optional.empty());
        return EtcdKeys.text(ReservationCodec.encode(new HomeEffect.Reserve(view, new PartitionId("eu-1"), handover)));
    }
}
