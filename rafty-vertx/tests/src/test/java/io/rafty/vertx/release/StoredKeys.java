package io.rafty.vertx.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.http.IdempotencyKey;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.impl.UserContextInternal;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * Writes and checks the key-value store of a fixture, and remembers what was acknowledged: keys with their etags,
 * deletions, and idempotency keys.
 *
 * @param prefix   the path of the store's routes
 * @param contents the expected data, in the format of a fixture. Each write through this object updates it
 */
record StoredKeys(StoredCluster cluster, String prefix, JsonObject contents) {

  private static final String ETAG = "etag";
  private static final String ONCE = "Idempotency-Key";
  private static final String USER = "X-User";
  private static final String SCOPE = "X-Scope";
  private static final int SHOWN_BYTES = 100;

  static StoredKeys empty(StoredCluster cluster, String prefix) {
    return new StoredKeys(cluster, prefix,
      JsonObject.of("keys", new JsonObject(), "deleted", new JsonArray(), "idempotency", new JsonArray()));
  }

  /**
   * Checks all stored data. The commands with idempotency keys are repeated first, so that the values then show that no
   * command was applied twice.
   */
  void assertWhole() {
    contents.getJsonArray("idempotency").forEach(command -> assertRemembered((JsonObject) command));
    for (int server = 0; server < cluster.size(); server++) {
      for (String key : keys().fieldNames()) {
        HttpResponse<Buffer> found = get(server, key);
        String what = path(key) + " at server " + (server + 1);
        assertEquals(200, found.statusCode(), what);
        assertEquals(keys().getJsonObject(key),
          entry(found.getHeader(ETAG), found.body() == null ? Buffer.buffer() : found.body()), what);
      }
      for (Object key : contents.getJsonArray("deleted")) {
        assertEquals(404, get(server, (String) key).statusCode(), "the deleted " + path((String) key));
      }
    }
  }

  private void assertRemembered(JsonObject command) {
    Map<String, String> once = new HashMap<>(Map.of(ONCE, command.getString("idempotencyKey")));
    command.getJsonObject("caller", new JsonObject())
      .forEach(header -> once.put(header.getKey(), (String) header.getValue()));
    String path = path(command.getString("key"));
    HttpResponse<Buffer> again = cluster.ask(0, HttpMethod.PUT, path, Buffer.buffer(command.getString("value")), once);
    assertEquals(command.getInteger("status") + " " + command.getString(ETAG),
      again.statusCode() + " " + again.getHeader(ETAG), "the answer to a repetition with " + once);
    HttpResponse<Buffer> other = cluster.ask(cluster.size() - 1, HttpMethod.PUT, path, Buffer.buffer("another"), once);
    assertEquals(422, other.statusCode(), "the answer to another command with " + once);
    assertEquals("KEY_REUSED", other.bodyAsJsonObject().getString("error"));
  }

  void addAKey() {
    assertEquals(201, put("new-" + keys().size(), "new", Map.of()).statusCode());
  }

  /** Writes keys and values of every kind, with every kind of command. The keys begin with {@code part}. */
  void fill(String part) {
    for (int number = 0; number < 6; number++) {
      put(part + "-" + number, "value " + number + " of " + part + " in " + prefix + "/", Map.of());
    }
    put(part + " clé/日本+1", "grüße", Map.of());
    put(part + "-empty", "", Map.of());
    putBytes(part + "-bytes", 256);
    put("overwritten", part, Map.of());
    assertEquals(412, put(part + "-1", "refused", Map.of("If-None-Match", "*")).statusCode());
    put(part + "-2", "swapped", Map.of("If-Match", keys().getJsonObject(part + "-2").getString(ETAG)));
    delete(part + "-3");
    putOrder(part + "-order", "order-" + part + prefix.replace('/', '-'), Map.of());
  }

  /** Lets two users and a caller with an explicit scope send different commands with the same idempotency key. */
  void fillWithScopes(String part) {
    putOrder(part + "-ann", "scoped-" + part, Map.of(USER, "ann"));
    putOrder(part + "-bob", "scoped-" + part, Map.of(USER, "bob"));
    putOrder(part + "-tenant", "scoped-" + part, Map.of(SCOPE, "tenant 7"));
  }

  /** Gives a request the user or the scope that its headers name. */
  static void identifyCaller(RoutingContext http) {
    Optional.ofNullable(http.request().getHeader(SCOPE)).ifPresent(scope -> IdempotencyKey.scope(http, scope));
    Optional.ofNullable(http.request().getHeader(USER)).ifPresent(name ->
      ((UserContextInternal) http.userContext()).setUser(User.create(JsonObject.of("sub", name))));
    http.next();
  }

  /** Writes a value with an idempotency key, and then overwrites it, so that a repetition would show. */
  private void putOrder(String order, String once, Map<String, String> caller) {
    Map<String, String> headers = new HashMap<>(caller);
    headers.put(ONCE, once);
    put(order, "paid", headers);
    HttpResponse<Buffer> repeated = put(order, "paid", headers);
    contents.getJsonArray("idempotency").add(JsonObject.of("idempotencyKey", once, "key", order, "value", "paid",
      "status", repeated.statusCode(), ETAG, repeated.getHeader(ETAG),
      "caller", new JsonObject(Map.<String, Object>copyOf(caller))));
    put(order, "shipped", Map.of());
  }

  void putBytes(String key, int length) {
    Buffer value = Buffer.buffer();
    for (int i = 0; i < length; i++) {
      value.appendByte((byte) i);
    }
    put(key, value, Map.of());
  }

  void delete(String key) {
    assertEquals(204, cluster.ask(0, HttpMethod.DELETE, path(key), Buffer.buffer(), Map.of()).statusCode());
    keys().remove(key);
    contents.getJsonArray("deleted").add(key);
  }

  private HttpResponse<Buffer> put(String key, String value, Map<String, String> headers) {
    return put(key, Buffer.buffer(value), headers);
  }

  private HttpResponse<Buffer> put(String key, Buffer value, Map<String, String> headers) {
    HttpResponse<Buffer> answer = cluster.ask(keys().size() % cluster.size(), HttpMethod.PUT, path(key), value,
      headers);
    if (answer.statusCode() != 412) {
      assertTrue(answer.statusCode() < 300, () -> "PUT " + path(key) + ": " + answer.bodyAsString());
      keys().put(key, entry(answer.getHeader(ETAG), value));
    }
    return answer;
  }

  private HttpResponse<Buffer> get(int server, String key) {
    return cluster.ask(server, HttpMethod.GET, path(key), Buffer.buffer(), Map.of());
  }

  private JsonObject keys() {
    return contents.getJsonObject("keys");
  }

  private String path(String key) {
    return prefix + "/kv/" + URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private static JsonObject entry(String etag, Buffer value) {
    try {
      return value.length() < SHOWN_BYTES ? JsonObject.of(ETAG, etag, "text", value.toString()) : JsonObject.of(ETAG,
        etag, "sha256", HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(value.getBytes())));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
