package io.rafty.vertx.verticle;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.PubSecKeyOptions;
import io.vertx.ext.auth.User;
import io.vertx.ext.auth.authentication.UsernamePasswordCredentials;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import io.vertx.ext.auth.oauth2.OAuth2Auth;
import io.vertx.ext.auth.oauth2.OAuth2Options;
import io.vertx.ext.web.handler.AuthenticationHandler;
import io.vertx.ext.web.handler.BasicAuthHandler;
import io.vertx.ext.web.handler.JWTAuthHandler;
import io.vertx.ext.web.handler.OAuth2AuthHandler;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** The authentication handlers of Vert.x, and the headers of their users. None of them contacts a server. */
final class TestLogins {

  private static final String CLIENT_ID = "shop";
  private static final PubSecKeyOptions KEY = new PubSecKeyOptions().setAlgorithm("HS256").setBuffer("k".repeat(32));

  private final Vertx vertx;
  private final JWTAuth tokens;

  TestLogins(Vertx vertx) {
    this.vertx = vertx;
    this.tokens = JWTAuth.create(vertx, new JWTAuthOptions().addPubSecKey(KEY));
  }

  AuthenticationHandler jwt() {
    return JWTAuthHandler.create(tokens);
  }

  AuthenticationHandler oauth2() {
    return OAuth2AuthHandler.create(vertx, OAuth2Auth.create(vertx, oauth2Options()));
  }

  /** Redirects a caller without a token to the provider, which sends it back to the callback. */
  OAuth2AuthHandler oauth2(String callbackUrl) {
    return OAuth2AuthHandler.create(vertx, OAuth2Auth.create(vertx, oauth2Options().setSite("http://127.0.0.1:1")),
      callbackUrl);
  }

  private static OAuth2Options oauth2Options() {
    return new OAuth2Options().setClientId(CLIENT_ID).setClientSecret("unused").addPubSecKey(KEY);
  }

  AuthenticationHandler basic() {
    return BasicAuthHandler.create(credentials -> credentials instanceof UsernamePasswordCredentials given
      && given.getPassword().equals("password of " + given.getUsername())
      ? Future.succeededFuture(User.fromName(given.getUsername())) : Future.failedFuture("wrong password"));
  }

  /** The header {@code Authorization} for JWT and OAuth2. */
  String bearer(String user) {
    return "Bearer " + tokens.generateToken(JsonObject.of("sub", user, "aud", CLIENT_ID));
  }

  String password(String user) {
    return "Basic "
      + Base64.getEncoder().encodeToString((user + ":password of " + user).getBytes(StandardCharsets.UTF_8));
  }
}
