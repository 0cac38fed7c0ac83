package io.foreshard.spring.boot;

import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.hibernate.cfg.Environment;
import org.hibernate.tool.schema.spi.SchemaFilterProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;

/** Installs {@link SeparatedSequences}. It does so with {@code foreshard.enabled=false} too, because the sequences keep their steps then. */
@AutoConfiguration
@ConditionalOnClass({SchemaFilterProvider.class, AbstractEntityManagerFactoryBean.class})
public class SchemaValidationAutoConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaValidationAutoConfiguration.class);

    private static final String ACTION = "hibernate.hbm2ddl.auto";
    private static final String FILTER = "hibernate.hbm2ddl.schema_filter_provider";
    private static final String DEFAULT_SCHEMA = "hibernate.default_schema";

    @Bean
    static BeanPostProcessor foreshardSchemaValidation() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (bean instanceof AbstractEntityManagerFactoryBean factory) {
                    addFilter(factory);
                }
                return bean;
            }
        };
    }

    /** A filter of the application's own stays. */
    private static void addFilter(AbstractEntityManagerFactoryBean factory) {
        DataSource source = factory.getDataSource();
        Map<String, Object> properties = factory.getJpaPropertyMap();
        boolean hasFilter =
                properties.containsKey(FILTER) || Environment.getProperties().containsKey(FILTER);
        if (source == null
                || hasFilter
                || !String.valueOf(properties.get(ACTION)).equalsIgnoreCase("validate")) {
            return;
        }
        try {
            String schema = properties.get(DEFAULT_SCHEMA) instanceof String name ? name : null;
            properties.put(FILTER, SeparatedSequences.read(source, schema));
        } catch (SQLException | RuntimeException e) {
            LOG.warn(
                    "the steps of the sequences could not be read, so Hibernate validates them as usual: {}",
                    e.toString());
        }
    }
}
