package io.rafty.vertx.http;

import io.vertx.core.http.HttpMethod;
import java.util.List;

/** The routes that {@link RandomRoutesTest} calls. {@link RouteApplication} mounts them. */
enum RouteKind {

  /** {@code serve} with a command. */
  SERVE(Machine.SERVICE, Methods.ALL),
  /** The same with a command that has no result. */
  SERVE_VOID(Machine.SERVICE, Methods.ALL),
  SERVE_BODY(Machine.SERVICE, Methods.ALL),
  /** A function that reads the body, and then sends a command. */
  BODY_THEN_COMMAND(Machine.SERVICE, Methods.ALL),
  /** A function that sends a command before it reads the body, as a route that counts its callers does. */
  COMMAND_THEN_BODY(Machine.SERVICE, Methods.ALL),
  COMMAND_THEN_QUERY(Machine.SERVICE, Methods.ALL),
  TWO_COMMANDS(Machine.SERVICE, Methods.ALL),
  /** A function that sends a command without the routing context, so only its method shows that it writes. */
  UNTRACKED(Machine.SERVICE, Methods.WRITING),
  /** A route that sends a command and a query, and responds with {@link Bodies} and {@link Statuses}. */
  OWN_RESPONSE(Machine.SERVICE, Methods.ALL),
  /** A route that sends a command without the routing context, and responds with {@link Bodies}. */
  OWN_UNTRACKED(Machine.SERVICE, Methods.WRITING),
  /** {@code serve} with a query. */
  SERVE_QUERY(Machine.SERVICE, Methods.ALL),
  /** A function that sends a query. */
  FUNCTION_QUERY(Machine.SERVICE, Methods.ALL),
  KV_PUT(Machine.KV, List.of(HttpMethod.PUT)),
  KV_DELETE(Machine.KV, List.of(HttpMethod.DELETE)),
  KV_GET(Machine.KV, List.of(HttpMethod.GET, HttpMethod.HEAD)),
  COMMAND(Machine.PLAIN, List.of(HttpMethod.POST)),
  QUERY(Machine.PLAIN, List.of(HttpMethod.POST)),
  /** A command of a {@code RaftClient}, which numbers it, repeats it, and sends it in a stream if it can. */
  CLIENT_COMMAND(Machine.PLAIN, List.of(HttpMethod.POST)),
  CLIENT_QUERY(Machine.PLAIN, List.of(HttpMethod.POST));

  /** The state machine behind a route. */
  enum Machine {
    SERVICE, KV, PLAIN
  }

  /** The methods for which a route is mounted. */
  static final class Methods {
    static final List<HttpMethod> ALL = List.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.POST, HttpMethod.PUT,
      HttpMethod.PATCH, HttpMethod.DELETE);
    static final List<HttpMethod> WRITING = ALL.subList(2, ALL.size());

    private Methods() {
    }
  }

  final Machine machine;
  final List<HttpMethod> methods;

  RouteKind(Machine machine, List<HttpMethod> methods) {
    this.machine = machine;
    this.methods = methods;
  }

  boolean isRead() {
    return List.of(SERVE_QUERY, FUNCTION_QUERY, KV_GET, QUERY, CLIENT_QUERY).contains(this);
  }

  boolean hasBody() {
    return machine == Machine.PLAIN
      || List.of(SERVE_BODY, BODY_THEN_COMMAND, COMMAND_THEN_BODY, KV_PUT).contains(this);
  }

  boolean takesKey() {
    return !isRead() && !List.of(TWO_COMMANDS, UNTRACKED, OWN_UNTRACKED).contains(this);
  }

  boolean usesClient() {
    return this == CLIENT_COMMAND || this == CLIENT_QUERY;
  }
}
