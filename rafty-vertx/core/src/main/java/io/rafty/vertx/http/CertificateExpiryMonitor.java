package io.rafty.vertx.http;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.SSLOptions;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/**
 * Warns when the certificate in use, or one of its CAs, is about to expire. Open connections outlive a certificate, so
 * without a warning, the first symptom would be a server that cannot reconnect after a restart. May be called from any
 * thread; the listener is called on one context.
 */
final class CertificateExpiryMonitor {

  private static final long MAX_WARNING_MILLIS = Duration.ofDays(30).toMillis();
  /** The warning period is at most a certificate's lifetime divided by this: tools renew when a third is left. */
  private static final int WARNING_LIFETIME_DIVISOR = 4;
  /** Timers do not follow the wall clock when it is set, or when the machine is suspended. */
  private static final long MAX_CHECK_INTERVAL_MILLIS = Duration.ofMinutes(1).toMillis();

  /** The validity period of the server's own certificate, or of a CA certificate, in epoch milliseconds. */
  record Dates(String name, boolean own, long from, long until) {

    long warnsFrom() {
      return until - Math.min(MAX_WARNING_MILLIS, (until - from) / WARNING_LIFETIME_DIVISOR);
    }

    String warning(long now) {
      return (own ? "this server's certificate '" : "the certificate of this server's CA '") + name
        + (now > until ? "' has expired at " : "' expires at ") + Instant.ofEpochMilli(until)
        + (now > until ? ", so new connections may be rejected" : "")
        + (own ? ": renew it, then reload the keys or restart the server"
          : ": renew it, or replace the CA as described under 'Rotate keys and secrets' in the manual");
    }
  }

  /**
   * The expiry state of the certificate chain.
   *
   * @param expiry  the earliest expiry time in the chain
   * @param warning empty if no certificate is close to expiry
   */
  record ExpiryStatus(Instant expiry, boolean expired, String warning) {
  }

  private final Context context;
  private final LongSupplier clock;
  private final Consumer<ExpiryStatus> listener;
  private List<Dates> chain = List.of();
  private Optional<ExpiryStatus> lastReported = Optional.empty();
  private volatile long timer = -1;
  private volatile boolean closed;

  /** Creates a watch that notifies the listener of each change. */
  CertificateExpiryMonitor(Context context, LongSupplier wallClock, Consumer<ExpiryStatus> listener) {
    this.context = context;
    this.clock = wallClock;
    this.listener = listener;
  }

  /** Watches these keys from now on. Never fails: an application's own key managers may not expose certificates. */
  Future<?> use(SSLOptions tls) {
    return context.executeBlocking(() -> read(context.owner(), tls), false).otherwise(List.of()).andThen(read -> {
      chain = read.result();
      check();
    });
  }

  private void check() {
    context.owner().cancelTimer(timer);
    if (closed || chain.isEmpty()) {
      return;
    }
    long now = clock.getAsLong();
    ExpiryStatus status = outlook(chain, now);
    if (!lastReported.equals(Optional.of(status))) {
      lastReported = Optional.of(status);
      listener.accept(status);
    }
    long wait = chain.stream().flatMapToLong(each -> LongStream.of(each.warnsFrom() - now, each.until() + 1 - now))
      .filter(left -> left > 0).reduce(MAX_CHECK_INTERVAL_MILLIS, Math::min);
    timer = context.owner().setTimer(wait, over -> check());
  }

  /** Sends the latest status to a listener that was added later. */
  void repeat(Consumer<ExpiryStatus> to) {
    context.runOnContext(hop -> lastReported.ifPresent(to));
  }

  void close() {
    closed = true;
    context.owner().cancelTimer(timer);
  }

  static ExpiryStatus outlook(List<Dates> chain, long now) {
    return new ExpiryStatus(Instant.ofEpochMilli(end(chain)), now > end(chain),
      chain.stream().filter(each -> now >= each.warnsFrom()).min(Comparator.comparingLong(Dates::until))
        .map(first -> first.warning(now)).orElse(""));
  }

  private static long end(List<Dates> chain) {
    return chain.stream().mapToLong(Dates::until).min().orElseThrow();
  }

  /** The server's certificate and its CAs. If a store has several keys, uses the chain that expires last. Blocks. */
  static List<Dates> read(Vertx vertx, SSLOptions tls) throws Exception {
    List<X509Certificate> trusted = Stream.ofNullable(tls.getTrustOptions().getTrustManagerFactory(vertx))
      .flatMap(factory -> Stream.of(factory.getTrustManagers()))
      .flatMap(manager -> manager instanceof X509TrustManager known ? Stream.of(known.getAcceptedIssuers())
        : Stream.empty()).toList();
    return Stream.ofNullable(tls.getKeyCertOptions().getKeyManagerFactory(vertx))
      .flatMap(OwnCertificateCheck::chains)
      .map(shown -> upToAuthority(shown, trusted)).max(Comparator.comparingLong(CertificateExpiryMonitor::end))
      .orElse(List.of());
  }

  /** Ignores CAs outside the chain: during a CA rotation, the old CA may well expire. */
  private static List<Dates> upToAuthority(X509Certificate[] shown, List<X509Certificate> trusted) {
    List<Dates> path = new ArrayList<>();
    for (X509Certificate each : shown) {
      path.add(dates(each, path.isEmpty()));
      Optional<X509Certificate> authority = trusted.stream().filter(issuer -> hasSigned(issuer, each))
        .max(Comparator.comparing(X509Certificate::getNotAfter));
      if (authority.isPresent()) {
        path.add(dates(authority.get(), authority.get().equals(shown[0])));
        break;
      }
    }
    return path;
  }

  private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException anotherKey) {
      return false;
    }
  }

  private static Dates dates(X509Certificate certificate, boolean own) {
    return new Dates(certificate.getSubjectX500Principal().getName(), own,
      certificate.getNotBefore().toInstant().toEpochMilli(), certificate.getNotAfter().toInstant().toEpochMilli());
  }
}
