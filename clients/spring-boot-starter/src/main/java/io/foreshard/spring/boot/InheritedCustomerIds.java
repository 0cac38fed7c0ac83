package io.foreshard.spring.boot;

import static java.util.stream.Collectors.groupingBy;

import io.foreshard.spring.CustomerId;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.metamodel.EntityType;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.annotations.Immutable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Stops the start if several entities inherit one {@link CustomerId}. Each of them would get the customer's id as its own. */
record InheritedCustomerIds(ListableBeanFactory beans) implements SmartInitializingSingleton {

    @Override
    public void afterSingletonsInstantiated() {
        beans.getBeanProvider(EntityManagerFactory.class).forEach(InheritedCustomerIds::check);
    }

    private static void check(EntityManagerFactory factory) {
        factory.getMetamodel().getEntities().stream()
                .<Class<?>>map(EntityType::getJavaType)
                .filter(entity -> entity != null
                        && isRoot(entity)
                        && !entity.isAnnotationPresent(Immutable.class)
                        && !IdField.annotatedIn(entity).isEmpty())
                .collect(groupingBy(entity -> IdField.annotatedIn(entity).getFirst()))
                .forEach((field, entities) -> {
                    if (entities.size() > 1) {
                        throw new IllegalStateException(
                                "the entities "
                                        + entities.stream()
                                                .map(Class::getSimpleName)
                                                .sorted()
                                                .toList()
                                        + " inherit @CustomerId from "
                                        + field.getDeclaringClass().getName()
                                        + ". Restore @GeneratedValue there, and give the customers' entity an id field of its own");
                    }
                });
    }

    /** The subclasses of an entity share its ids, and so are customers too. */
    private static boolean isRoot(Class<?> entity) {
        return Stream.<Class<?>>iterate(entity.getSuperclass(), Objects::nonNull, Class::getSuperclass)
                .noneMatch(parent -> parent.isAnnotationPresent(Entity.class));
    }
}
