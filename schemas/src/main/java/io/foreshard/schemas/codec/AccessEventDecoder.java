package io.foreshard.schemas.codec;

import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the mixed topic of accesses: Avro single-object records, JSON objects and records of a
 * schema registry, distinguished by their first byte. Bad data is a value, never an exception. Thread-safe.
 */
public final class AccessEventDecoder {

    /** What an access may take by default: identity, region and a dozen numbers fit many times. */
    public static final int MAX_BYTES = 16 * 1024;

    private final RecordCodec<AccessEvent> avro;
    private final RegistryAccessEvents registered;
    private final int maxBytes;

    public AccessEventDecoder(SchemaSource source) {
        this(source, null);
    }

    /** @param maxBytes longer records are rejected as {@link RejectionReason#OVERSIZE} */
    public AccessEventDecoder(SchemaSource source, int maxBytes) {
        this(source, null, maxBytes);
    }

    /** @param registry null if there is none */
    public AccessEventDecoder(SchemaSource source, @Nullable SchemaRegistry registry) {
        this(source, registry, MAX_BYTES);
    }

    private AccessEventDecoder(SchemaSource source, @Nullable SchemaRegistry registry, int maxBytes) {
        this.maxBytes = maxBytes;
        this.avro = RecordCodec.of(AccessEvent.class, source);
        this.registered = new RegistryAccessEvents(registry);
    }

    /** @throws SchemaUnavailableException if another writer's schema is needed and cannot be looked up now */
    public Decoded<AccessEvent> decode(byte @Nullable [] bytes) {
        if (bytes == null || bytes.length == 0) {
            return Decoded.rejected(RejectionReason.EMPTY, "no value; expected an access");
        }
        if (bytes.length > maxBytes) {
            return Decoded.rejected(
                    RejectionReason.OVERSIZE, bytes.length + " bytes; an access has at most " + maxBytes);
        }
        if (RegistryAccessEvents.hasHeader(bytes)) {
            return registered.decode(bytes);
        }
        return SingleObject.hasHeader(bytes) ? avro.tryDecode(bytes) : JsonAccessEvents.decode(bytes);
    }

    /** Read or write, also by the names that Redis and HTTP have for them; empty for another word. */
    public static Optional<Operation> operation(String name) {
        return switch (name.strip().toUpperCase(Locale.ROOT)) {
            case "READ", "R", "GET" -> Optional.of(Operation.READ);
            case "WRITE", "W", "SET", "PUT", "POST", "PATCH", "DELETE" -> Optional.of(Operation.WRITE);
            default -> Optional.empty();
        };
    }
}
