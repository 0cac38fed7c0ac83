package io.foreshard.flink.topics;

import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import java.io.Serializable;
import java.util.Optional;

/** Tries a record out before it gets into a job's state: what cannot be used there would stop the job for ever. */
@FunctionalInterface
public interface RecordCheck<T> extends Serializable {

    /**
     * What is wrong with the ids of the record's customer or item, or empty.
     *
     * @throws IllegalArgumentException if another field cannot be used
     */
    Optional<String> violation(T record);

    /** The same record, or its rejection. */
    default Decoded<T> checked(Decoded<T> decoded) {
        if (!(decoded instanceof Decoded.Value<T> given)) {
            return decoded;
        }
        try {
            Optional<String> violation = violation(given.value());
            return violation.isEmpty() ? decoded : Decoded.rejected(RejectionReason.INVALID_IDENTITY, violation.get());
        } catch (IllegalArgumentException e) {
            return Decoded.rejected(RejectionReason.INVALID_FIELD, String.valueOf(e.getMessage()));
        }
    }
}
