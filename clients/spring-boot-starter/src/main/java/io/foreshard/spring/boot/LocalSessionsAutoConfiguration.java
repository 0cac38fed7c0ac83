package io.foreshard.spring.boot;

import java.util.List;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.session.data.redis.RedisSessionRepository;
import org.springframework.util.ClassUtils;

/** Lets the sessions of Spring Session start in the region of their login. It needs no table group. */
@AutoConfiguration
@ConditionalOnProperty(name = "foreshard.enabled", matchIfMissing = true)
@Conditional(LocalSessionsAutoConfiguration.Requested.class)
public class LocalSessionsAutoConfiguration {

    private static final String PROPERTY = "foreshard.local-sessions";
    private static final String REPOSITORY = "org.springframework.session.data.redis.RedisSessionRepository";

    /** It runs after all customizers of the repository, and before the web server takes requests. */
    @Bean
    SmartInitializingSingleton foreshardLocalSessions(ListableBeanFactory beans) {
        return () -> {
            if (!ClassUtils.isPresent(REPOSITORY, getClass().getClassLoader()) || !Repositories.prepare(beans)) {
                throw new IllegalStateException(PROPERTY + " is set, but Spring Session has no RedisSessionRepository:"
                        + " keep the sessions in Redis, without the indexed repository, or remove the property");
            }
        };
    }

    private static boolean isRequested(Environment environment) {
        return environment.getProperty(PROPERTY, Boolean.class, false);
    }

    /** This class is loaded only if the application has Spring Session for Redis. */
    private static final class Repositories {

        /** Returns whether there is one. */
        static boolean prepare(ListableBeanFactory beans) {
            List<RedisSessionRepository> all =
                    beans.getBeanProvider(RedisSessionRepository.class).stream().toList();
            all.forEach(LocalSessionIds::installIn);
            return !all.isEmpty();
        }
    }

    static final class Requested implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isRequested(context.getEnvironment());
        }
    }

    /** An application that asks for local sessions and names no sidecar or group for its tables keeps its own data source. */
    static final class NotOnlySessions implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment environment = context.getEnvironment();
            return !isRequested(environment)
                    || environment.containsProperty("foreshard.sidecar")
                    || environment.containsProperty("foreshard.group");
        }
    }
}
