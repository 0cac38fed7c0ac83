package io.foreshard.spring.boot;

import jakarta.persistence.EntityManagerFactory;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.cache.CacheManager;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.ApplicationListener;
import org.springframework.util.ClassUtils;

/** Warns of caches at start-up. Each region runs an instance, and one that has cached a row does not learn of another's write. */
final class CacheWarnings implements ApplicationListener<ApplicationStartedEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(CacheWarnings.class);
    private static final String WARNING =
            "{}. A cached row misses the writes of other regions, and saving it undoes them. {}."
                    + " If all regions share the cache, or it holds no customers' rows, set foreshard.cache-warnings=false.";

    @Override
    public void onApplicationEvent(ApplicationStartedEvent event) {
        ListableBeanFactory beans = event.getApplicationContext();
        if (ClassUtils.isPresent("org.hibernate.SessionFactory", getClass().getClassLoader())
                && SecondLevel.isOn(beans)) {
            LOG.warn(
                    WARNING,
                    "Hibernate's second-level cache is on",
                    "Set hibernate.cache.use_second_level_cache and hibernate.cache.use_query_cache to false in spring.jpa.properties");
        }
        if (beans.getBeanProvider(CacheManager.class).stream()
                .anyMatch(caches -> !(caches instanceof NoOpCacheManager))) {
            LOG.warn(
                    WARNING,
                    "Spring's caching is on",
                    "Remove @Cacheable from the methods that return customers' rows");
        }
    }

    /** This class is loaded only if the application has Hibernate. */
    private static final class SecondLevel {

        /** The properties would not do, because Hibernate also switches the cache on when it finds a provider on the class path. */
        static boolean isOn(ListableBeanFactory beans) {
            return beans.getBeanProvider(EntityManagerFactory.class).stream()
                    .filter(SessionFactory.class::isInstance)
                    .map(factory ->
                            factory.unwrap(SessionFactoryImplementor.class).getSessionFactoryOptions())
                    .anyMatch(options -> options.isSecondLevelCacheEnabled() || options.isQueryCacheEnabled());
        }
    }
}
