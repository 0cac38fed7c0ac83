package io.foreshard.spring.boot;

import io.foreshard.spring.NewCustomer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Passes an id from a method with {@link NewCustomer} to the generator, which Hibernate creates outside of Spring. It belongs to one thread. */
final class ReservedId implements AutoCloseable {

    private static final ThreadLocal<@Nullable ReservedId> CURRENT = new ThreadLocal<>();

    private final @Nullable ReservedId outer = CURRENT.get();
    private final @Nullable String customer;
    private boolean hasRefusedSave;

    private ReservedId(@Nullable String customer) {
        this.customer = customer;
    }

    /** @param customer null if the method runs for an existing customer whom it must not replace */
    static ReservedId open(@Nullable String customer) {
        ReservedId reserved = new ReservedId(customer);
        CURRENT.set(reserved);
        return reserved;
    }

    /** Returns nothing outside such a method. A transaction that is repeated inside it gets the same id again. */
    static Optional<String> current() {
        ReservedId reserved = CURRENT.get();
        if (reserved != null && reserved.customer == null) {
            reserved.hasRefusedSave = true;
            throw new IllegalStateException("a new customer is saved although @FindCustomer has found an existing one:"
                    + " refuse the duplicate, or set replacesFound in @NewCustomer if the method deletes it."
                    + " If the values belong to several customers, none can be replaced.");
        }
        return Optional.ofNullable(reserved).map(one -> one.customer);
    }

    boolean hasRefusedSave() {
        return hasRefusedSave;
    }

    @Override
    public void close() {
        if (outer == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(outer);
        }
    }
}
