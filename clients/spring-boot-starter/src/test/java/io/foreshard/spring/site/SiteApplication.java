package io.foreshard.spring.site;

import io.foreshard.spring.CustomerResolver;
import java.util.Optional;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

@SpringBootApplication(proxyBeanMethods = false)
public class SiteApplication {

    public static void main(String[] arguments) {
        new SpringApplicationBuilder(SiteApplication.class)
                .properties("spring.config.name=site", "foreshard.enabled=" + (System.getenv("PLAIN") == null))
                .run(arguments);
    }

    @Bean
    CustomerResolver customers() {
        return request -> Optional.ofNullable(request.getHeader("X-User"));
    }

    /** Spring Security writes its headers while a streamed body may already be writing, which Tomcat's headers do not survive. */
    @Bean
    SecurityFilterChain security(HttpSecurity http) throws Exception {
        return http.csrf(csrf -> csrf.disable())
                .headers(headers -> headers.disable())
                .build();
    }
}
