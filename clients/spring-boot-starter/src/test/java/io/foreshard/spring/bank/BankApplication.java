package io.foreshard.spring.bank;

import com.nimbusds.jose.jwk.source.ImmutableSecret;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.oauth2.jwt.JwtEncoder;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.security.oauth2.jwt.NimbusJwtEncoder;
import org.springframework.security.web.SecurityFilterChain;

@SpringBootApplication(proxyBeanMethods = false)
@EnableAsync
public class BankApplication {

    private static final SecretKey KEY = new SecretKeySpec(new byte[32], "HmacSHA256");

    public static void main(String[] arguments) {
        new SpringApplicationBuilder(BankApplication.class)
                .properties("spring.config.name=bank")
                .run(arguments);
    }

    @Bean
    SecurityFilterChain security(HttpSecurity http) throws Exception {
        return http.csrf(csrf -> csrf.disable())
                .authorizeHttpRequests(rules -> rules.requestMatchers("/my/**")
                        .authenticated()
                        .anyRequest()
                        .permitAll())
                .httpBasic(Customizer.withDefaults())
                .oauth2ResourceServer(server -> server.jwt(
                        jwt -> jwt.decoder(NimbusJwtDecoder.withSecretKey(KEY).build())))
                .build();
    }

    @Bean
    JwtEncoder tokens() {
        return new NimbusJwtEncoder(new ImmutableSecret<>(KEY));
    }
}
