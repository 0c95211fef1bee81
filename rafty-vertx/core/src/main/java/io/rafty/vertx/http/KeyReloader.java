package io.rafty.vertx.http;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.util.ShellWord;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Reloads the keys and secrets of a {@link Security}, and reports their problems as conditions of the nodes that use
 * them. Its timers belong to the context on which the files were loaded. May be called from any thread.
 */
final class KeyReloader {

  private final Vertx vertx;
  private final Security security;
  private final CertificateExpiryMonitor certificates;
  private final Set<LocalNode> nodes = ConcurrentHashMap.newKeySet();
  private final AtomicReference<Future<?>> reloading = new AtomicReference<>(Future.succeededFuture());
  /** The server id for log lines; empty until routes are created. */
  private final AtomicReference<String> serverId = new AtomicReference<>("");
  private final Set<String> warned = ConcurrentHashMap.newKeySet();
  private volatile String failure = "";
  private volatile long timer = -1;

  KeyReloader(Vertx vertx, Security security) {
    this.vertx = vertx;
    this.security = security;
    this.certificates = new CertificateExpiryMonitor(Env.withoutRequest(vertx.getOrCreateContext()),
      Env.of(vertx)::wallClock, status -> nodes.forEach(node -> reportExpiry(node, status)));
  }

  /** Starts the periodic reload and the expiry check. Called once the files are loaded. */
  Future<?> begin() {
    long interval = security.options().getReloadInterval();
    if (interval > 0) {
      timer = Env.outsideRequest(() -> vertx.setPeriodic(interval, tick -> {
        if (Objects.requireNonNull(reloading.get()).isComplete()) {
          reload();
        }
      }));
    }
    return watchCertificates();
  }

  private Future<?> watchCertificates() {
    return security.server(false).<Future<?>>map(certificates::use).orElse(Future.succeededFuture());
  }

  private static void reportExpiry(LocalNode node, CertificateExpiryMonitor.ExpiryStatus status) {
    node.certificate(status.expiry().getEpochSecond(), status.expired(), status.warning());
  }

  /** Called when routes are created for a server. The first call logs any problems with the files. */
  void serves(String id) {
    if (serverId.compareAndSet("", id)) {
      security.objection().ifPresent(this::warnOnce);
      security.exposed().onSuccess(files -> {
        if (!files.isEmpty()) {
          warnOnce("other users of this machine can read secrets: run chmod 600 "
            + String.join(" ", files.stream().map(file -> ShellWord.of(Path.of(file).toAbsolutePath())).toList()));
        }
      });
    }
  }

  /** Makes the node report problems with the keys and secrets, until it stops. */
  void register(RaftNode served) {
    if (served instanceof LocalNode node && nodes.add(node)) {
      node.hasRoutes();
      if (security.options().isInsecure()) {
        node.tell(HealthConditionKind.INSECURE, "", "option 'security.insecure' is set, so this server accepts callers"
          + " without the secret: remove the option once all servers and clients have the secret");
      }
      certificates.repeat(status -> reportExpiry(node, status));
      if (!failure.isEmpty()) {
        node.tell(HealthConditionKind.KEYS_FAILING, "", failure);
      }
      node.ended().onComplete(end -> nodes.remove(node));
    }
  }

  void warnOnce(String what) {
    String id = Objects.requireNonNull(serverId.get());
    if (!id.isEmpty() && !warned.contains(what) && warned.add(what)) {
      LogLines.advise(Env.of(vertx), id, what);
    }
  }

  /** Reloads run one at a time. Otherwise, files that were read earlier could replace newer files. */
  Future<Boolean> reload() {
    Promise<Boolean> done = Promise.promise();
    Future<?> before = reloading.getAndSet(done.future());
    return before.isComplete() ? reloadNow().onComplete(done)
      : before.transform(over -> reloadNow()).onComplete(done);
  }

  private Future<Boolean> reloadNow() {
    return security.readAgain()
      .compose(changed -> changed ? watchCertificates().map(true) : Future.succeededFuture(false)).onComplete(end -> {
        String why = end.failed() ? String.valueOf(end.cause().getMessage()) : "";
        failure = why;
        nodes.forEach(node -> node.tell(HealthConditionKind.KEYS_FAILING, "", why));
      });
  }

  void close() {
    vertx.cancelTimer(timer);
    certificates.close();
  }
}
