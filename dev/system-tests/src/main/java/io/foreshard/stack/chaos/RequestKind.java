package io.foreshard.stack.chaos;

import com.fasterxml.jackson.annotation.JsonValue;
import io.foreshard.core.Region;
import java.util.Locale;

/**
 * The rows of the game day's table. "Seen" and "unseen" customers have all their data in the client's region. No sidecar has been asked about an unseen one
 * since its start.
 */
enum RequestKind {
    SEEN_READ,
    SEEN_WRITE,
    SEEN_NEW_ITEM,
    SEEN_TABLE_HOME,
    UNSEEN_READ,
    UNSEEN_WRITE,
    UNSEEN_NEW_ITEM,
    UNSEEN_TABLE_HOME,
    /** A local read on a connection that carries nothing else. */
    OWN_CONNECTION,
    /** A local read on a connection that also carries reads for a lost region. */
    SHARED_CONNECTION,
    NEW_CUSTOMER,
    /** A strict read of a session that began in this region, and whose hash chose its home. */
    SESSION,
    NEW_SESSION,
    /** The same for a session whose id was chosen with {@code FORESHARD.NEAR}. */
    LOCAL_SESSION,
    NEW_LOCAL_SESSION,
    /** A bounded read of a key that does not change, and that this region has read before. */
    COPY_OF_LOST_HOME,
    /** The same for a key whose rule has {@code staleIfError}. */
    STALE_IF_ERROR,
    /** A bounded read of a key that another region keeps changing. These reads test the staleness bound. */
    DISTANT_CHANGING_KEY;

    /** Whether every such request must be served. */
    boolean isPromised() {
        return switch (this) {
            case NEW_CUSTOMER, SESSION, NEW_SESSION, COPY_OF_LOST_HOME, DISTANT_CHANGING_KEY -> false;
            default -> true;
        };
    }

    boolean isUnseen() {
        return this == UNSEEN_READ || this == UNSEEN_WRITE || this == UNSEEN_NEW_ITEM || this == UNSEEN_TABLE_HOME;
    }

    boolean isPipelined() {
        return this == OWN_CONNECTION || this == SHARED_CONNECTION;
    }

    /** Whether the clients of a region send it during this outage. */
    boolean occursIn(RegionalOutage outage, Region region) {
        boolean needsLostHome = isPipelined() || this == COPY_OF_LOST_HOME || this == STALE_IF_ERROR;
        return !needsLostHome || !outage.lostFrom(region).isEmpty();
    }

    @JsonValue
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
