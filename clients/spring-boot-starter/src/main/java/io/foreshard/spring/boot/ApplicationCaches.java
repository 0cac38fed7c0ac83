package io.foreshard.spring.boot;

import jakarta.persistence.EntityManagerFactory;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.PatternMatchUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Stops the start, before the first request, if a cache is not declared safe. Each region runs an instance, and one that has cached a row does not learn
 * of another's write.
 */
final class ApplicationCaches implements SmartInitializingSingleton {

    private static final String REFUSAL = """
            %s. A cached row misses the writes of other regions, and saving it undoes them. %s. \
            If a cache holds no customers' rows, or all regions share it, add its name to foreshard.safe-caches""";

    private final ListableBeanFactory beans;
    private final String[] safeCaches;

    ApplicationCaches(ListableBeanFactory beans, List<String> safeCaches) {
        this.beans = beans;
        this.safeCaches = safeCaches.toArray(String[]::new);
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (ClassUtils.isPresent("org.hibernate.SessionFactory", getClass().getClassLoader())) {
            requireSafe(
                    SecondLevel.regions(beans),
                    "Hibernate's second-level cache has the regions ",
                    "Set hibernate.cache.use_second_level_cache and hibernate.cache.use_query_cache to false in spring.jpa.properties");
        }
        requireSafe(
                springCaches(),
                "Spring's caching is on for ",
                "Remove the caches of customers' rows with their annotations, or switch all off with spring.cache.type=none");
    }

    private void requireSafe(Stream<String> caches, String subject, String remedy) {
        List<String> undeclared = caches.filter(name -> !PatternMatchUtils.simpleMatch(safeCaches, name))
                .distinct()
                .sorted()
                .toList();
        if (!undeclared.isEmpty()) {
            throw new IllegalStateException(REFUSAL.formatted(subject + undeclared, remedy));
        }
    }

    /** Most managers create a cache at its first use. If no annotation names one either, the name of the manager's bean stands for its caches. */
    private Stream<String> springCaches() {
        return beans.getBeansOfType(CacheManager.class).entrySet().stream()
                .filter(manager -> !(manager.getValue() instanceof NoOpCacheManager))
                .flatMap(this::cachesOf);
    }

    private Stream<String> cachesOf(Map.Entry<String, CacheManager> manager) {
        List<String> names = Stream.concat(manager.getValue().getCacheNames().stream(), annotatedCaches())
                .toList();
        return names.isEmpty() ? Stream.of(manager.getKey()) : names.stream();
    }

    private Stream<String> annotatedCaches() {
        return beans.getBeanProvider(CacheOperationSource.class).stream()
                .flatMap(annotations -> Stream.of(beans.getBeanDefinitionNames())
                        .map(name -> beans.getType(name, false))
                        .filter(Objects::nonNull)
                        .map(ClassUtils::getUserClass)
                        .filter(annotations::isCandidateClass)
                        .flatMap(type -> cachesOf(type, annotations)));
    }

    private static Stream<String> cachesOf(Class<?> type, CacheOperationSource annotations) {
        return Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                .map(method -> annotations.getCacheOperations(method, type))
                .filter(Objects::nonNull)
                .flatMap(Collection::stream)
                .flatMap(operation -> operation.getCacheNames().stream());
    }

    /** This class is loaded only if the application has Hibernate. */
    private static final class SecondLevel {

        /** The properties would not do, because Hibernate also switches the cache on when it finds a provider on the class path. */
        static Stream<String> regions(ListableBeanFactory beans) {
            return beans.getBeanProvider(EntityManagerFactory.class).stream()
                    .filter(SessionFactory.class::isInstance)
                    .map(factory -> factory.unwrap(SessionFactoryImplementor.class)
                            .getCache()
                            .getCacheRegionNames())
                    .filter(Objects::nonNull)
                    .flatMap(Collection::stream)
                    .filter(name -> !name.equals(RegionFactory.DEFAULT_UPDATE_TIMESTAMPS_REGION_UNQUALIFIED_NAME));
        }
    }
}
