package io.foreshard.console;

/** The status and the content of an answer. Immutable. */
record HttpReply(int status, String contentType, String body) {

    static HttpReply json(int status, String text) {
        return new HttpReply(status, "application/json; charset=utf-8", text + "\n");
    }
}
