package io.foreshard.core;

/**
 * The texts and the parts of ids that carry a fact in a stored record. The schema of a released record never changes, so a fact for which it has no field
 * travels in one that it has.
 *
 * <p>A release may reword any other message, but none of these: it would then misread what earlier releases have stored. {@code StoredTextsTest} freezes
 * them. Give a new fact a header of its own instead. This class is not in the module of the schemas, because the pure protocols write these texts, and
 * must not depend on Avro and Kafka.
 */
public final class StoredTexts {

    /** The name of a partition in a score begins with this if there is no shard map, and the home is only assumed. */
    public static final String ASSUMED_HOME_PREFIX = "first-used-in-";

    private StoredTexts() {}
}
