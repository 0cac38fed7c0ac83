package io.foreshard.operations;

import io.foreshard.schemas.topics.MissingRight;
import java.util.Objects;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** A question that cannot be answered, or an action that cannot be taken. The message is meant for the operator. */
public final class OperationException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Why it has failed. */
    public enum Kind {
        /** The deployment's state does not allow it, so repeating it does not help. */
        REFUSED,
        /** A server or process did not answer. */
        UNAVAILABLE
    }

    private final Kind kind;

    public OperationException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public static OperationException refused(String message) {
        return new OperationException(Kind.REFUSED, message, null);
    }

    public static OperationException unavailable(String message, @Nullable Throwable cause) {
        return new OperationException(Kind.UNAVAILABLE, message, cause);
    }

    /** Returns the message of any failure. Kafka's own does not name Kafka, nor the right that is missing. */
    public static String describe(RuntimeException failure) {
        if (failure instanceof org.apache.kafka.common.errors.TimeoutException) {
            return "Kafka does not answer (" + failure.getMessage() + ")";
        }
        return failure instanceof KafkaException
                ? MissingRight.explain(failure, "Read")
                : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    public Kind kind() {
        return kind;
    }
}
