package io.rafty.vertx.examples.roles;

import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.http.MachineName;
import io.vertx.ext.web.RoutingContext;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;

/**
 * Lists what a caller may do. The parameter {@code base} is the path of a node: empty, or {@code /groups/NAME}, or the
 * path in its address with {@code mountOn}.
 */
@FunctionalInterface
interface Role {

  /** The methods of the key-value routes that a role may use. */
  Set<String> READ = Set.of("GET", "HEAD");
  Set<String> READ_WRITE = Set.of("GET", "HEAD", "PUT", "DELETE");

  boolean allows(RoutingContext context);

  /** May use every route for clients and operators, in every group. */
  static Role operator() {
    return context -> true;
  }

  /** May send every query to one state machine. The name of the unnamed state machine is empty. */
  static Role reader(String base, String machine) {
    // RaftClient needs the status to find the servers
    return context -> is(context, "GET", base + "/status") || posts(context, base + "/query", machine);
  }

  /** May also send every command to that state machine. */
  static Role writer(String base, String machine) {
    Role reader = reader(base, machine);
    return context -> reader.allows(context) || posts(context, base + "/command", machine);
  }

  /** May use the key-value routes for keys with a prefix. It gets no commands or queries, which can name any key. */
  static Role keys(String base, String prefix, Set<String> methods) {
    String routes = base + "/kv/";
    return context -> {
      // the router uses the normalized path, in which "/kv/.." has become "/"
      String path = context.normalizedPath();
      if (!methods.contains(context.request().method().name()) || !isChild(routes, path)
        || !isChild(routes, context.request().path())) {
        return false;
      }
      // otherwise, a caller could use up the idempotency keys of callers with another prefix
      IdempotencyKey.scope(context, prefix);
      // in a path, a plus sign is not a space
      String encodedKey = path.substring(routes.length()).replace("+", "%2B");
      return URLDecoder.decode(encodedKey, StandardCharsets.UTF_8).startsWith(prefix);
    };
  }

  /**
   * True for a POST to this path and state machine. This also covers a stream, which stays bound to the path and the
   * state machine of the request that opens it.
   */
  private static boolean posts(RoutingContext context, String path, String machine) {
    return is(context, "POST", path)
      && machine.equals(Objects.requireNonNullElse(context.request().getHeader(MachineName.HEADER), ""));
  }

  /** Compares the path as it was sent, so that every other spelling is denied. */
  private static boolean is(RoutingContext context, String method, String path) {
    return method.equals(context.request().method().name()) && path.equals(context.request().path());
  }

  private static boolean isChild(String parent, String path) {
    return path.startsWith(parent) && path.length() > parent.length() && path.indexOf('/', parent.length()) < 0;
  }
}
