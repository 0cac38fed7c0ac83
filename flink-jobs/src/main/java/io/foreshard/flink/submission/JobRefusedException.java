package io.foreshard.flink.submission;

/** A job that was not submitted; its message names what to change and needs no stack trace. */
public final class JobRefusedException extends RuntimeException {

    public JobRefusedException(String message) {
        super(message, null, false, false);
    }

    public JobRefusedException(String message, Throwable cause) {
        super(message, cause, false, false);
    }
}
