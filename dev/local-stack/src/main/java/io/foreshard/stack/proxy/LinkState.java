package io.foreshard.stack.proxy;

import java.util.Locale;

/** What a link does with traffic. */
public enum LinkState {
    /** Delays it. */
    OPEN,
    /** Holds it, as a network that loses every packet: clients notice only by their timeouts; it flows again when opened. */
    CUT,
    /** Ends every connection and refuses new ones, as a network that is known to be down. */
    RESET,
    /**
     * Resets each connection for its client in the middle of a request, and delivers that request afterwards, as a proxy with buffers can. A new connection
     * works for a moment, so that a repetition overtakes the request.
     */
    LATE;

    boolean delivers() {
        return this == OPEN || this == LATE;
    }

    /** @throws IllegalArgumentException naming what is allowed */
    public static LinkState parse(String text) {
        for (LinkState state : values()) {
            if (state.name().equals(text.toUpperCase(Locale.ROOT))) {
                return state;
            }
        }
        throw new IllegalArgumentException("link state '" + text + "': expected open, cut, reset or late");
    }
}
