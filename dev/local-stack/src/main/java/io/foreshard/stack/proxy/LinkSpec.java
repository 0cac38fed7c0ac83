package io.foreshard.stack.proxy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

/**
 * One directed way from a region to one server in another region. Immutable.
 *
 * @param name unique, e.g. {@code us-east>eu-west-1}
 * @param from the region of the clients
 * @param to the region of the server
 * @param listenPort clients connect to this loopback port
 * @param targetPort the server's loopback port at the start
 * @param roundTripMillis zero or more
 * @param senderHeader if several links share a port, the HTTP header that selects this one; empty for the link that takes all other connections
 */
public record LinkSpec(
        String name,
        String from,
        String to,
        int listenPort,
        int targetPort,
        double roundTripMillis,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        String senderHeader) {

    public LinkSpec(String name, String from, String to, int listenPort, int targetPort, double roundTripMillis) {
        this(name, from, to, listenPort, targetPort, roundTripMillis, "");
    }

    /** Whether it is the address of a server for all regions, rather than a way between two. */
    @JsonIgnore
    public boolean isLocal() {
        return from.equals(to);
    }

    public LinkSpec {
        if (!(roundTripMillis >= 0 && roundTripMillis <= 60_000)) {
            throw new IllegalArgumentException(
                    "link " + name + ": round trip " + roundTripMillis + " ms; expected 0 to 60000");
        }
    }
}
