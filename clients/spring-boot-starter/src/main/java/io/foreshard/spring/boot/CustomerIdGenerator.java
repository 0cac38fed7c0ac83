package io.foreshard.spring.boot;

import io.foreshard.spring.CustomerId;
import java.util.EnumSet;
import java.util.Optional;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.generator.BeforeExecutionGenerator;
import org.hibernate.generator.EventType;
import org.jspecify.annotations.Nullable;

/** Hibernate's generator for {@link CustomerId}. Thread-safe. */
public final class CustomerIdGenerator implements BeforeExecutionGenerator {

    @Override
    public Object generate(
            SharedSessionContractImplementor session, Object entity, @Nullable Object present, EventType event) {
        IdField field = IdField.of(entity.getClass());
        Optional<String> reserved = ReservedId.current();
        if (reserved.isEmpty() && usesForeshard(session)) {
            // The insert would succeed in the adopted partition only, so tests in one region would miss this.
            throw new IllegalStateException("a new " + entity.getClass().getName()
                    + " is saved without a sign-up: put @NewCustomer on the method that begins the transaction");
        }
        return field.valueOf(reserved.orElseGet(() -> session.doReturningWork(field::draw)));
    }

    private static boolean usesForeshard(SharedSessionContractImplementor session) {
        return session.getFactory().getProperties().values().stream()
                .anyMatch(property -> WrappedSources.unwrap(property).isPresent());
    }

    @Override
    public EnumSet<EventType> getEventTypes() {
        return EnumSet.of(EventType.INSERT);
    }
}
