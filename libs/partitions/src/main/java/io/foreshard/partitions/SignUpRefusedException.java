package io.foreshard.partitions;

/** A customer cannot sign up, and another attempt would not help. The message names no server, so it may be shown to clients. */
public final class SignUpRefusedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public SignUpRefusedException(String message) {
        super(message);
    }
}
