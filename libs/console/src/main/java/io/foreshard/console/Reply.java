package io.foreshard.console;

/** The status and the content of an answer. Immutable. */
record Reply(int status, String contentType, String body) {

    static Reply json(int status, String text) {
        return new Reply(status, "application/json; charset=utf-8", text + "\n");
    }
}
