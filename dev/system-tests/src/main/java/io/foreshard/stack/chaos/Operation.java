package io.foreshard.stack.chaos;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * One operation as its client saw it: one line of the history. Immutable.
 *
 * @param client the client, which does one operation after the other
 * @param connection unique in the run; a client has another one after a failure
 * @param value written or read; of a log the last token
 * @param version how many writes the value shows; 0 where none is known
 * @param start microseconds since the start of the run, when the client sent it
 * @param end microseconds since the start of the run, when it had the answer or gave up
 * @param error the error that it got instead of an answer, or empty
 */
record Operation(
        String client,
        long connection,
        Kind kind,
        String key,
        String value,
        long version,
        long start,
        long end,
        Result result,
        String error) {

    /** What was asked for. */
    enum Kind {
        @JsonProperty("incr")
        INCR,
        @JsonProperty("append")
        APPEND,
        /** {@code SET} with {@code NX} and a time to live; version 1 if it was set, 0 if something was there. */
        @JsonProperty("set-if-absent")
        SET_IF_ABSENT,
        /** {@code SET} with {@code NX} of a register; version 1 if it was set. */
        @JsonProperty("create")
        CREATE,
        /** {@code SET} with {@code XX} of a register; version 1 if it was set. */
        @JsonProperty("replace")
        REPLACE,
        /** {@code DEL} of a register; version 1 if something was there. */
        @JsonProperty("delete")
        DELETE,
        /** On a READWRITE connection. */
        @JsonProperty("read-strict")
        READ_STRICT,
        /** On a READONLY connection. */
        @JsonProperty("read-bounded")
        READ_BOUNDED,
        /** The whole value, read strictly after everything else. */
        @JsonProperty("final")
        FINAL;

        boolean isWrite() {
            return this == INCR || this == APPEND || this == CREATE || this == REPLACE || this == DELETE;
        }

        boolean isRead() {
            return this == READ_STRICT || this == READ_BOUNDED;
        }
    }

    /** How it ended. */
    enum Result {
        @JsonProperty("ok")
        OK,
        /** Refused, so it was not done: TRYAGAIN, UNAVAILABLE, OVERLOADED. */
        @JsonProperty("refused")
        REFUSED,
        /** Unknown: no answer, or an error that leaves it open. */
        @JsonProperty("unknown")
        UNKNOWN,
        /** There was no connection to send it on. */
        @JsonProperty("unsent")
        UNSENT
    }

    boolean isAcknowledged() {
        return result == Result.OK;
    }
}
