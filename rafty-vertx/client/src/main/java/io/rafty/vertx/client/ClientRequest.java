package io.rafty.vertx.client;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.rafty.vertx.http.MachineName;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.transport.wire.CommandNumber;
import io.rafty.vertx.internal.transport.wire.RouteRequest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.HashMap;
import java.util.Map;

/**
 * A request to a server. Its path and headers are only written out if it is sent on its own.
 *
 * @param maxAge  of a stale read, in milliseconds
 * @param machine the name of the state machine; empty for the one without a name
 * @param service the URL-encoded name of the service that the state machine must run; empty for any
 * @param cluster the id of the only cluster that may carry it out; empty for any
 * @param session the session of a command without a key, once it is numbered; otherwise empty
 * @param frame   the body and, of a command, its key or its numbers
 */
record ClientRequest(Kind kind, long maxAge, String machine, String service, String cluster, String session,
                     RouteRequest frame) {

  /** What is asked for. */
  enum Kind { COMMAND, READ, STALE_READ, LOCAL_READ, STATUS }

  private static final String BYTES = HttpHeaderValues.APPLICATION_OCTET_STREAM.toString();
  private static final String JSON = HttpHeaderValues.APPLICATION_JSON.toString();
  private static final long NO_INDEX = -1;

  private ClientRequest(Kind kind, long maxAge, String key, Buffer body) {
    this(kind, maxAge, "", "", "", "", new RouteRequest(key, 0, 0, kind == Kind.COMMAND ? NO_INDEX : 0, body));
  }

  /** A command that the client will identify by a number. */
  static ClientRequest command(Buffer command) {
    return new ClientRequest(Kind.COMMAND, 0, "", command);
  }

  /** A command that is applied once under this key, however often it is sent. */
  static ClientRequest command(String key, Buffer command) {
    if (!FixedLimits.isKey(key)) {
      throw new IllegalArgumentException("an idempotency key must have 1 to " + FixedLimits.MAX_KEY_CHARS
        + " printable ASCII characters without spaces: '" + key + "'");
    }
    return new ClientRequest(Kind.COMMAND, 0, key, command);
  }

  static ClientRequest read(Buffer query) {
    return new ClientRequest(Kind.READ, 0, "", query);
  }

  static ClientRequest readStale(Buffer query, long maxAgeMillis) {
    return new ClientRequest(Kind.STALE_READ, maxAgeMillis, "", query);
  }

  static ClientRequest readLocal(Buffer query) {
    return new ClientRequest(Kind.LOCAL_READ, 0, "", query);
  }

  /** Asks a server for its status, the members and the leader. */
  static ClientRequest status() {
    return new ClientRequest(Kind.STATUS, 0, "", Buffer.buffer());
  }

  /** This command with its number, and an index that was applied before the number was first used. */
  ClientRequest numbered(String inSession, long number, long lowest, long since) {
    return new ClientRequest(kind, maxAge, machine, service, cluster, inSession,
      new RouteRequest("", number, lowest, since, body()));
  }

  /** This command with its key, and an index that was applied before the key was first used. */
  ClientRequest since(long index) {
    if (index < 0) {
      throw new IllegalArgumentException("an index must not be negative: " + index);
    }
    return new ClientRequest(kind, maxAge, machine, service, cluster, session,
      new RouteRequest(key(), 0, 0, index, body()));
  }

  /** This request, for that cluster only: servers of other clusters refuse it. */
  ClientRequest to(String clusterId) {
    return new ClientRequest(kind, maxAge, machine, service, clusterId, session, frame);
  }

  /** This request, for the state machine of that name. */
  ClientRequest machine(String name) {
    return new ClientRequest(kind, maxAge, name, service, cluster, session, frame);
  }

  /** This request, for a state machine that runs the service with that URL-encoded name. */
  ClientRequest service(String name) {
    return new ClientRequest(kind, maxAge, machine, name, cluster, session, frame);
  }

  /** True for a command whose caller knows an index that was applied before the key was first used. */
  boolean hasSince() {
    return isCommand() && frame.since() != NO_INDEX;
  }

  /** The idempotency key; empty if there is none. */
  String key() {
    return frame.key();
  }

  Buffer body() {
    return frame.body();
  }

  boolean isCommand() {
    return kind == Kind.COMMAND;
  }

  boolean isStatus() {
    return kind == Kind.STATUS;
  }

  /** True if any server may answer; otherwise the leader is asked first. */
  boolean anyServer() {
    return kind != Kind.COMMAND && kind != Kind.READ;
  }

  /** True if the two differ in their frames only, so that they can share an exchange. */
  boolean goesWith(ClientRequest other) {
    return kind == other.kind && maxAge == other.maxAge && machine.equals(other.machine)
      && service.equals(other.service) && cluster.equals(other.cluster) && session.equals(other.session);
  }

  HttpMethod method() {
    return isStatus() ? HttpMethod.GET : HttpMethod.POST;
  }

  String path() {
    return switch (kind) {
      case COMMAND -> "/command";
      case READ -> "/query?consistency=linearizable&wait=false";
      case STALE_READ -> "/query?consistency=stale&wait=false&maxAge=" + maxAge;
      case LOCAL_READ -> "/query?consistency=local";
      case STATUS -> "/status";
    };
  }

  /** The headers of this request on its own. */
  Map<CharSequence, String> headers() {
    Map<CharSequence, String> all = sharedHeaders();
    if (!isStatus()) {
      all.put(HttpHeaderNames.CONTENT_TYPE, BYTES);
    }
    if (hasSince()) {
      all.put(CommandNumber.HEADER,
        CommandNumber.header(key().isEmpty() ? session : key(), frame.number(), frame.lowest(), frame.since()));
    }
    return all;
  }

  /** The headers of an exchange for requests like this one. */
  Map<CharSequence, String> sharedHeaders() {
    Map<CharSequence, String> all = new HashMap<>();
    if (!cluster.isEmpty()) {
      all.put(FixedLimits.CLUSTER_HEADER, cluster);
    }
    if (!machine.isEmpty()) {
      all.put(MachineName.HEADER, machine);
    }
    if (!service.isEmpty()) {
      all.put(MachineName.SERVICE_HEADER, service);
    }
    if (isCommand()) {
      // not valid for a single command, so an exchange whose content type is lost on the way is never taken for one
      all.put(CommandNumber.HEADER, session.isEmpty() ? "keys" : session);
    }
    return all;
  }

  /** The content type of a result. */
  String answerType() {
    return isStatus() ? JSON : BYTES;
  }
}
