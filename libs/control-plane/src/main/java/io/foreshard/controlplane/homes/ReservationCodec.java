package io.foreshard.controlplane.homes;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.foreshard.controlplane.client.Json;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.homes.HomeEffect;
import io.foreshard.core.homes.Reservation;
import java.util.Optional;

/** The two forms in which etcd holds a {@link Reservation}. Released processes read and write them too, so neither may change. */
final class ReservationCodec {

    private ReservationCodec() {}

    static ByteSequence encode(HomeEffect.Reserve wanted) {
        long base = wanted.view().offset().value();
        return wanted.handover()
                .map(name -> encodeHandover(wanted.view().present(), wanted.next(), base, name))
                .orElseGet(() -> encodeAssignment(wanted.next(), base));
    }

    /** The value for a customer without items. */
    private static ByteSequence encodeAssignment(PartitionId next, long base) {
        return Json.bytes(Json.object().put("home", next.name()).put("base", base));
    }

    /** The value for a handover has no field {@code home}. It keeps the home that it began with. */
    private static ByteSequence encodeHandover(Home present, PartitionId next, long base, String name) {
        return Json.bytes(Json.object()
                .put("handover", name)
                .put("from", present.partition().name())
                .put("fromEpoch", present.epoch())
                .put("to", next.name())
                .put("base", base));
    }

    /** @param inMap the customer's home by the map; a handover keeps the one it began with, since its items stay at that epoch */
    static Reservation decode(String customerId, Home inMap, long presentRevision, KeyValue stored) {
        return Json.read(stored, node -> {
            Optional<String> handover = Json.optionalText(node, "handover");
            Home present = handover.isPresent()
                    ? new Home(new PartitionId(Json.text(node, "from")), Json.number(node, "fromEpoch"))
                    : inMap;
            Home next = new Home(
                    new PartitionId(Json.text(node, handover.isPresent() ? "to" : "home")),
                    stored.getCreateRevision() + Json.number(node, "base"));
            return new Reservation(customerId, present, presentRevision, next, stored.getModRevision(), handover);
        });
    }
}
