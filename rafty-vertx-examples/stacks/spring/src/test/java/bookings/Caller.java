package bookings;

import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpHeaders;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;

/**
 * Sends HTTP requests as one user.
 *
 * @param user empty for an anonymous caller
 */
record Caller(int port, String user) {

  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /** Lets every name log in, with that name as its password. */
  @TestConfiguration
  static class Users {

    @Bean
    UserDetailsService users() {
      return name -> User.withUsername(name).password("{noop}" + name).build();
    }
  }

  static JsonObject json(HttpResponse<String> response) {
    return new JsonObject(response.body());
  }

  HttpResponse<String> get(String path) {
    return send(request(path));
  }

  /** The body may have single quotes in place of double quotes. */
  HttpResponse<String> post(String path, String body, String... headers) {
    HttpRequest.Builder request = request(path).header("Content-Type", "application/json")
      .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    return send(headers.length == 0 ? request : request.headers(headers));
  }

  private HttpRequest.Builder request(String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://localhost:" + port + path));
    return user.isEmpty() ? request
      : request.header("Authorization", "Basic " + HttpHeaders.encodeBasicAuth(user, user, StandardCharsets.UTF_8));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) {
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
  }
}
