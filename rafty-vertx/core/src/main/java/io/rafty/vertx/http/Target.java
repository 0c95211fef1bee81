package io.rafty.vertx.http;

import io.rafty.vertx.internal.transport.exchange.BodyReservations;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The route that a request will reach, for a gate that must decide ahead of it. What is not recognized counts as a
 * route of the application, which no role but the operator's may use, and on which no secret skips a login.
 *
 * @param group empty for a node that is no group
 * @param key   the key of the key-value store, or empty
 */
record Target(Kind kind, String group, String key) {

  enum Kind { STATUS, QUERY, COMMAND, OTHER_OF_LIBRARY, READ_KEY, WRITE_KEY, OF_APPLICATION }

  /** Marks a router that has the routes of {@link RaftRouter#mountClients}. */
  static final String SERVES_NODE = "io.rafty.vertx.node.clients";
  /** Marks a router that has the routes of {@link GroupRouter#mountClients}. */
  static final String SERVES_GROUPS = "io.rafty.vertx.groups.clients";
  /** The key of the group's name, in a request that has reached the router of a group. */
  static final String GROUP = "io.rafty.vertx.group";

  private static final Pattern IN_GROUP = Pattern.compile(GroupName.ROOT + "/([^/]+)(/.*)");
  private static final Pattern KEY = Pattern.compile("(?:(GET|HEAD)|PUT|DELETE) /kv/([^/]+)");
  private static final Pattern OTHER_OF_NODE = Pattern.compile("(GET|HEAD) /(status/cluster|members|periodic-jobs)"
    + "|GET /backup|DELETE /members/[^/]+"
    + "|POST /(members|leader|skip|repair|snapshot|periodic-jobs/(pause|resume|run))");

  /** Finds the target of a request that a router is handling. Without that router, only keys are recognized. */
  static Target of(@Nullable Router router, RoutingContext context) {
    try {
      String whole = context.normalizedPath();
      String path = whole.substring(Math.min(whole.length(), BodyReservations.mountPointLength(context)));
      String method = context.request().method().name();
      if (router != null && router.getMetadata(SERVES_GROUPS) != null) {
        Matcher inGroup = IN_GROUP.matcher(path);
        if (inGroup.matches()) {
          return below(inGroup.group(1), method + " " + inGroup.group(2), true, context);
        } else if (path.equals(GroupName.ROOT) && (method.equals("GET") || method.equals("HEAD"))) {
          return new Target(Kind.OTHER_OF_LIBRARY, "", "");
        }
      }
      return below(groupOf(context), method + " " + path, router != null && router.getMetadata(SERVES_NODE) != null,
        context);
    } catch (IllegalArgumentException invalidEscape) {
      return new Target(Kind.OF_APPLICATION, "", "");
    }
  }

  private static Target below(String group, String request, boolean hasNode, RoutingContext context) {
    Matcher key = KEY.matcher(request);
    if (key.matches()) {
      return new Target(key.group(1) != null ? Kind.READ_KEY : Kind.WRITE_KEY, group, decode(key.group(2)));
    }
    return new Target(hasNode ? ofNode(request, context) : Kind.OF_APPLICATION, group, "");
  }

  private static Kind ofNode(String request, RoutingContext context) {
    return switch (request) {
      case "GET /status", "HEAD /status" -> Kind.STATUS;
      case "POST /query" -> Kind.QUERY;
      // the routes for clients pass the command of a server on to later routes
      case "POST /command" -> RaftRouter.isOfServer(context.request()) ? Kind.OF_APPLICATION : Kind.COMMAND;
      default -> OTHER_OF_NODE.matcher(request).matches() ? Kind.OTHER_OF_LIBRARY : Kind.OF_APPLICATION;
    };
  }

  static String groupOf(RoutingContext context) {
    return context.get(GROUP, "");
  }

  /** Decodes a part of a path, in which a plus sign is not a space. Throws if an escape is invalid. */
  static String decode(String escaped) {
    return URLDecoder.decode(escaped.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  /** The key-value routes do not count, because an application mounts them, perhaps behind handlers of its own. */
  boolean isOfLibrary() {
    return switch (kind) {
      case STATUS, QUERY, COMMAND, OTHER_OF_LIBRARY -> true;
      case READ_KEY, WRITE_KEY, OF_APPLICATION -> false;
    };
  }
}
