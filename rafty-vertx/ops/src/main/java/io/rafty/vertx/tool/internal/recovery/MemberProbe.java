package io.rafty.vertx.tool.internal.recovery;

import io.netty.channel.ChannelException;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.http.NameResolver;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.tool.internal.remote.Credentials;
import io.rafty.vertx.tool.internal.remote.Reply;
import io.rafty.vertx.tool.internal.remote.Server;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.net.HttpURLConnection;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Finds out which other members of a cluster are up, all at once and within seconds. Any answer counts, even one that
 * asks for a secret or a certificate, unless it clearly comes from another server.
 */
final class MemberProbe {

  /**
   * The members that answer.
   *
   * @param running those whose node runs, as far as their answers tell
   * @param stopped those whose node has stopped, because its disk has failed for example
   * @param logs    where their logs end, as far as their answers tell; the term is the current one, which may be later
   *                than that of the last entry
   * @param unknown those that could not be asked, and so may or may not be up
   */
  record Present(List<Member> running, List<Member> stopped, List<Survivor> logs, List<Unasked> unknown) {

    /** The members that may have entries which this server lacks: all but those whose answers rule it out. */
    List<Member> ahead(Survivor self) {
      return Stream.concat(running.stream(), stopped.stream()).filter(member -> logs.stream().noneMatch(log ->
        log.id().equals(member.id()) && !log.endsAfter(self))).toList();
    }
  }

  /** A member that could not be asked, because of a problem on this machine. */
  record Unasked(Member member, String reason) {
  }

  private enum Presence { NONE, STOPPED, RUNNING }

  private record Answer(Presence presence, Optional<Survivor> log) {

    private static Answer without(Presence presence) {
      return new Answer(presence, Optional.empty());
    }
  }

  /** For the connection, and again for the answer. */
  private static final int STEP_MILLIS = 2_000;

  private static final int LOOKUP_MILLIS = 60_000;


  /** The answers of a gateway whose server is down. A server that is up may answer 503, too, but says why. */
  private static final Set<Integer> GATEWAY_ERRORS = Set.of(502, 503, 504);

  private final Configuration configuration;
  private final boolean tls;
  private final Optional<Consumer<HttpURLConnection>> credentials;
  private final Set<Member> connected = ConcurrentHashMap.newKeySet();

  MemberProbe(Configuration configuration, Credentials credentials) {
    this.tls = credentials.tls();
    this.credentials = Optional.of(credentials).filter(Credentials::given).map(Credentials::load);
    this.configuration = configuration;
  }

  /** Asks all members except for {@code self}. */
  Present others(String self) {
    List<Member> others = configuration.everybody().stream().filter(member -> !member.id().equals(self)).toList();
    Vertx vertx = Vertx.vertx(new VertxOptions().setUseDaemonThread(true));
    try {
      // on the event loop: on this thread, a fast answer could end before the handler for its body is set
      List<Future<Answer>> asked = others.stream()
        .map(member -> vertx.timer(1).compose(started -> answer(vertx, member))).toList();
      Future.any(Future.join(asked).otherwiseEmpty(), vertx.timer(5 * STEP_MILLIS)).await();
      Present present = new Present(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
      for (int i = 0; i < others.size(); i++) {
        add(present, others.get(i), asked.get(i));
      }
      return present;
    } finally {
      vertx.close().await();
    }
  }

  private void add(Present present, Member member, Future<Answer> asked) {
    if (asked.succeeded()) {
      asked.result().log().ifPresent(present.logs()::add);
      if (asked.result().presence() != Presence.NONE) {
        (asked.result().presence() == Presence.RUNNING ? present.running() : present.stopped()).add(member);
      }
    } else if (asked.failed()) {
      present.unknown().add(new Unasked(member, reason(asked.cause())));
    } else if (connected.contains(member)) {
      // the timeouts of a request end with the head of its answer: a member that takes longer has begun to answer
      present.running().add(member);
    } else {
      present.unknown().add(new Unasked(member, "looking up its name and connecting took more than "
        + 5 * STEP_MILLIS / 1000 + " s"));
    }
  }

  private static String reason(Throwable failure) {
    return failure instanceof LinkageError ? "this program lacks a library (" + failure + "); use the script 'rafty'"
      + " with rafty-vertx-ops-VERSION-cli.jar, which contains all libraries" : failure.toString();
  }

  /** Fails if the member could not be asked. */
  private Future<Answer> answer(Vertx vertx, Member member) {
    // Accepts any certificate: no secret is sent, and a server that shows one is up.
    AtomicBoolean certified = new AtomicBoolean();
    WebClient client = WebClient.wrap(vertx.httpClientBuilder()
      .with(new HttpClientOptions().setTrustAll(true).setVerifyHost(false))
      .withConnectHandler(connection -> {
        connected.add(member);
        certified.compareAndSet(false, connection.isSsl());
        // Without a handler, Vert.x logs each answer that is not HTTP as an error.
        connection.exceptionHandler(ignored -> { });
      }).build(), new WebClientOptions().setFollowRedirects(false));
    NameResolver names = NameResolver.create(vertx);
    Future<Answer> plain = ask(client, names, "http://", member);
    return plain.recover(noHttp -> isLocal(noHttp) ? plain : ask(client, names, "https://", member))
      .recover(failure -> isLocal(failure) ? Future.failedFuture(failure)
        : Future.succeededFuture(
          Answer.without(certified.get() || isAlert(failure) ? Presence.RUNNING : Presence.NONE)))
      .compose(anonymous -> anonymous.equals(Answer.without(Presence.RUNNING)) && credentials.isPresent()
        ? askWithCredentials(member, tls || plain.failed(), anonymous) : Future.succeededFuture(anonymous));
  }

  /** Checks the certificate, as all commands do. Wrong credentials must not make a member look absent. */
  private Future<Answer> askWithCredentials(Member member, boolean secure, Answer anonymous) {
    return Future.fromCompletionStage(Server.parse(member.address(), secure, credentials.orElseThrow())
        .get("/status", Duration.ofMillis(2 * STEP_MILLIS)))
      .map(reply -> reply.as(status -> answer(member, 200, status)).orElse(anonymous));
  }

  private Future<Answer> ask(WebClient client, NameResolver names, String scheme, Member member) {
    try {
      // a member must not look absent because DNS is slow
      return names.direct(new RequestOptions().setAbsoluteURI(scheme + member.address() + "/status")
          .setConnectTimeout(LOOKUP_MILLIS))
        .compose(request -> client.request(request.setConnectTimeout(STEP_MILLIS).setTimeout(STEP_MILLIS)).send())
        .map(response -> answer(member, response.statusCode(),
          Reply.object(Objects.requireNonNullElse(response.bodyAsString("UTF-8"), ""))));
    } catch (RuntimeException e) {
      return Future.failedFuture(e);
    }
  }

  /** True if this process has failed, or could not open a socket. That says nothing about the member. */
  static boolean isLocal(Throwable failure) {
    return Failures.causes(failure).anyMatch(cause -> cause instanceof Error || cause instanceof ChannelException);
  }

  /** True for a TLS alert, which is an answer. If a connection is closed without one, a gateway may have closed it. */
  private static boolean isAlert(Throwable failure) {
    return failure instanceof SSLException && !(failure.getCause() instanceof ClosedChannelException);
  }

  private Answer answer(Member member, int code, JsonObject status) {
    boolean otherServer = status.containsKey("id") && status.containsKey("clusterId")
      && !(member.id().equals(status.getValue("id")) && configuration.clusterId().equals(status.getValue("clusterId")));
    boolean gateway = GATEWAY_ERRORS.contains(code) && !"OVERLOADED".equals(status.getValue("error"));
    if (otherServer || gateway || "NO_SUCH_GROUP".equals(status.getValue("error"))) {
      return Answer.without(Presence.NONE);
    }
    // a node that still reads its log will run soon, and does not know yet where the log ends
    boolean starting = NodeState.NOT_STARTED.equals(status.getValue("note"));
    boolean stopped = Boolean.FALSE.equals(status.getValue("running")) && !starting;
    Optional<Survivor> log = !starting && status.getValue("term") instanceof Number term
      && status.getValue("lastIndex") instanceof Number index
      ? Optional.of(new Survivor(member.id(), member.address(), term.longValue(), index.longValue()))
      : Optional.empty();
    return new Answer(stopped ? Presence.STOPPED : Presence.RUNNING, log);
  }
}
