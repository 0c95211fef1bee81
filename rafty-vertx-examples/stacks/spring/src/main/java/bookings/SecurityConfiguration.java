package bookings;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.web.SecurityFilterChain;

/**
 * Identifies the caller with HTTP Basic. Replace this with your own authentication. Until then, Spring Boot provides
 * the single user of {@code spring.security.user}, and logs a generated password unless you set a password.
 */
@Configuration
class SecurityConfiguration {

  @Bean
  SecurityFilterChain securityFilterChain(HttpSecurity http) throws Exception {
    return http
      .authorizeHttpRequests(requests -> requests
        .requestMatchers("/actuator/health/**", "/error").permitAll()
        .anyRequest().authenticated())
      .httpBasic(Customizer.withDefaults())
      // without a session, a retry can go to any server
      .sessionManagement(sessions -> sessions.sessionCreationPolicy(SessionCreationPolicy.STATELESS))
      // each command needs a JSON body, which the page of another site cannot send without a preflight
      .csrf(csrf -> csrf.disable())
      .build();
  }
}
