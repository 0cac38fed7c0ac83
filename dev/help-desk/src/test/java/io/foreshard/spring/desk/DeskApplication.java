package io.foreshard.spring.desk;

import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.slf4j.MDC;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;

/** Keeps Spring Boot's defaults, so a request has one connection for all of its transactions. */
@SpringBootApplication
@EnableAsync
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10s")
@SuppressWarnings("try") // a log context only has to be open
public class DeskApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(DeskApplication.class, arguments);
    }

    @Bean
    SecurityFilterChain logins(HttpSecurity http) throws Exception {
        return http.csrf(csrf -> csrf.disable())
                .formLogin(Customizer.withDefaults())
                .authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                .build();
    }

    @Bean
    UserDetailsService users() {
        return name -> User.withUsername(name).password("{noop}secret").build();
    }

    @Bean
    Filter namesTheTenant() {
        return (request, response, chain) -> {
            try (var context =
                    MDC.putCloseable(TenantDataSource.TENANT, ((HttpServletRequest) request).getRemoteUser())) {
                chain.doFilter(request, response);
            }
        };
    }

    @Bean
    TaskDecorator keepsTheTenant() {
        return task -> {
            String tenant = TenantDataSource.currentTenant();
            return () -> {
                try (var context = MDC.putCloseable(TenantDataSource.TENANT, tenant)) {
                    task.run();
                }
            };
        };
    }

    @Bean
    LockProvider locks(DataSource source) {
        return new JdbcTemplateLockProvider(source);
    }

    @Bean
    static BeanPostProcessor rowLevelSecurity() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof DataSource source ? new TenantDataSource(source) : bean;
            }
        };
    }
}
