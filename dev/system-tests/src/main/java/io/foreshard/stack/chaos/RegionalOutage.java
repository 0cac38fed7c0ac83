package io.foreshard.stack.chaos;

import com.fasterxml.jackson.annotation.JsonValue;
import io.foreshard.core.Region;
import io.foreshard.stack.proxy.LinkSpec;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** An outage of the game day. Its links lose every packet, so nothing but a timeout reveals it. Kafka and etcd's leader are in us-east when it begins. */
enum RegionalOutage {
    REGION("ap-northeast is cut off"),
    LINK("ap-northeast and us-east do not reach each other"),
    KAFKA_REGION("us-east is cut off, with Kafka and the executor"),
    ETCD_QUORUM("no member of etcd reaches another");

    static final Region US = new Region("us-east");
    static final Region EU = new Region("eu-west");
    static final Region AP = new Region("ap-northeast");
    static final List<Region> REGIONS = List.of(US, EU, AP);

    private final String description;

    RegionalOutage(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }

    /** Returns the region whose sidecar is killed and started again during the outage. */
    Region restarted() {
        return this == REGION || this == LINK ? AP : EU;
    }

    /** Returns a region whose etcd member is left without a leader. */
    Region leaderless() {
        return this == KAFKA_REGION ? US : restarted();
    }

    /** Returns the regions whose stores cannot be reached from this one. */
    List<Region> lostFrom(Region here) {
        return REGIONS.stream()
                .filter(other -> !other.equals(here) && separates(Set.of(here, other)))
                .toList();
    }

    private boolean separates(Set<Region> pair) {
        return switch (this) {
            case REGION -> pair.contains(AP);
            case LINK -> pair.equals(Set.of(US, AP));
            case KAFKA_REGION -> pair.contains(US);
            case ETCD_QUORUM -> false;
        };
    }

    boolean cuts(LinkSpec link) {
        boolean joinsEtcdPeers = !link.senderHeader().isEmpty();
        return this == ETCD_QUORUM
                ? joinsEtcdPeers
                : lostFrom(new Region(link.from())).contains(new Region(link.to()));
    }

    /** Returns its name in options and reports, such as {@code etcd-quorum}. */
    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
