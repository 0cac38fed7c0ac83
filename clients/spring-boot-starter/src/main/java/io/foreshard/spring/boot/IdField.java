package io.foreshard.spring.boot;

import io.foreshard.spring.CustomerId;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.util.ReflectionUtils;

/** The field of an entity that has {@link CustomerId}. Immutable. */
record IdField(Class<?> type, String sequence) {

    static List<Field> annotatedIn(Class<?> entity) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(entity, fields::add, field -> field.isAnnotationPresent(CustomerId.class));
        return fields;
    }

    static IdField of(Class<?> entity) {
        List<Field> fields = annotatedIn(entity);
        if (fields.size() != 1) {
            throw new IllegalStateException(
                    entity.getName() + ": expected @CustomerId in place of @GeneratedValue on the field of its id");
        }
        Field field = fields.get(0);
        IdField id = new IdField(
                field.getType(), field.getAnnotation(CustomerId.class).sequence());
        if (id.sequence.isEmpty() && id.type != UUID.class && id.type != String.class) {
            throw new IllegalStateException(field + " cannot hold a UUID: name its sequence in @CustomerId");
        }
        return id;
    }

    /** Other entities may share the sequence: each block of Hibernate's pooled optimizers contains the number that was drawn for it, and no other. */
    String draw(Connection connection) throws SQLException {
        if (sequence.isEmpty()) {
            return UUID.randomUUID().toString();
        }
        try (PreparedStatement next = connection.prepareStatement("SELECT nextval(?)")) {
            next.setString(1, sequence);
            try (ResultSet drawn = next.executeQuery()) {
                drawn.next();
                return drawn.getString(1);
            }
        }
    }

    Object valueOf(String customer) {
        return Objects.requireNonNull(
                DefaultConversionService.getSharedInstance().convert(customer, type));
    }
}
