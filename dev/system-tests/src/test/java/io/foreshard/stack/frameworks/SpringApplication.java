package io.foreshard.stack.frameworks;

import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.MockServletContext;
import org.springframework.security.config.annotation.web.configuration.EnableWebSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisHttpSession;
import org.springframework.web.context.support.GenericWebApplicationContext;

/** Spring Session, Security and Cache with their defaults, on one sidecar. Requests pass the real filters without a web server. */
final class SpringApplication implements AutoCloseable {

    private final GenericWebApplicationContext context = new GenericWebApplicationContext(new MockServletContext());

    @Configuration(proxyBeanMethods = false)
    @EnableWebSecurity
    @EnableRedisHttpSession
    static class Beans {
        @Bean
        UserDetailsService users() {
            return new InMemoryUserDetailsManager(
                    User.withUsername("ann").password("{noop}secret").build());
        }
    }

    private static final class Greeting extends HttpServlet {
        private static final long serialVersionUID = 1L;

        @Override
        protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
            response.getWriter().print("hello " + request.getRemoteUser());
        }
    }

    /** What Spring Boot does for an application that has the starter on its class path. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Starter {}

    SpringApplication(int port) {
        this(port, Map.of(), Beans.class);
    }

    SpringApplication(int port, Map<String, Object> properties, Class<?>... configurations) {
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        context.registerBean(LettuceConnectionFactory.class, () -> new LettuceConnectionFactory("127.0.0.1", port));
        new AnnotatedBeanDefinitionReader(context).register(configurations);
        context.refresh();
    }

    MockHttpServletResponse send(String method, String path, Map<String, String> form, Cookie... cookies)
            throws IOException, ServletException {
        MockHttpServletRequest request = new MockHttpServletRequest(context.getServletContext(), method, path);
        request.addHeader("Accept", "text/html");
        request.setParameters(form);
        request.setCookies(cookies);
        MockHttpServletResponse response = new MockHttpServletResponse();
        new MockFilterChain(
                        new Greeting(),
                        context.getBean("springSessionRepositoryFilter", Filter.class),
                        context.getBean("springSecurityFilterChain", Filter.class))
                .doFilter(request, response);
        return response;
    }

    Cache cache(String name) {
        return Objects.requireNonNull(RedisCacheManager.create(context.getBean(RedisConnectionFactory.class))
                .getCache(name));
    }

    @Override
    public void close() {
        context.close();
    }
}
